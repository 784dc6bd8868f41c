package main

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/openwaitingroom/owr/internal/testenv"
	"github.com/openwaitingroom/owr/queue"
)

// The scripts for the whole command line can be read by their shells.
func TestCompletion(t *testing.T) {
	for _, shell := range []string{"bash", "zsh", "fish"} {
		code, script, complaint := command(t, nil, "completion", shell)
		if code != exitOK || !strings.Contains(script, "max-active") || !strings.Contains(script, "cluster") {
			t.Errorf("%s: exit code %d, %s", shell, code, complaint)
		}
		t.Run(shell, func(t *testing.T) {
			read := exec.CommandContext(t.Context(), testenv.Program(t, shell), "-n")
			read.Stdin = strings.NewReader(script)
			if out, err := read.CombinedOutput(); err != nil || len(out) > 0 {
				t.Errorf("%s: %v %s", shell, err, out)
			}
		})
	}
	if code, _, complaint := command(t, nil, "completion", "csh"); code != exitUsage || !strings.Contains(complaint, `"csh" is not one of bash, zsh, fish`) {
		t.Errorf("csh: exit code %d, %s", code, complaint)
	}
}

func TestCompletionKnowsTheModes(t *testing.T) {
	_, script, _ := command(t, nil, "completion", "bash")
	var modes []string
	for mode := queue.ModeNormal; mode <= queue.ModeShadow; mode++ {
		modes = append(modes, mode.String())
	}
	if want := strings.Join(modes, " ") + " null"; !strings.Contains(script, "'"+want+"'") {
		t.Errorf("no %q in the script", want)
	}
}

func TestManualPage(t *testing.T) {
	code, page, complaint := command(t, nil, "man")
	if code != exitOK {
		t.Fatalf("exit code %d: %s", code, complaint)
	}
	for _, want := range []string{".SS owr keys remove <id>", `\fB\-\-max\-active\fR`, "(WR_MAX_ACTIVE)", ".SH EXIT STATUS"} {
		if !strings.Contains(page, want) {
			t.Errorf("no %q in the manual page", want)
		}
	}
}
