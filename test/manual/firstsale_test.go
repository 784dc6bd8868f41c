//go:build unix

package manual

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/internal/testenv"
	"github.com/openwaitingroom/owr/test/harness"
)

func TestMain(m *testing.M) { os.Exit(harness.Main(m)) }

// A step of the tutorial is a block of commands and a block with their output.
var step = regexp.MustCompile("```sh\n([^`]+)```\n\n```text\n([^`]+)```")

// TestFirstSale runs the steps of the tutorial in one shell. Only the ports differ from the page,
// and the harness builds owr.
func TestFirstSale(t *testing.T) {
	const endOfStep = "end-of-step\n"
	text, err := fs.ReadFile(repository, "docs/first-sale.md")
	if err != nil {
		t.Fatal(err)
	}
	free := map[string]string{}
	page := regexp.MustCompile(`127\.0\.0\.1:\d+`).ReplaceAllStringFunc(string(text), func(printed string) string {
		if free[printed] == "" {
			free[printed] = harness.Address(harness.Port(t))
		}
		return free[printed]
	})
	steps := step.FindAllStringSubmatch(page, -1)
	if blocks := strings.Count(page, "```sh"); blocks == 0 || len(steps) != blocks {
		t.Fatalf("%d of %d blocks of commands are followed by their output", len(steps), blocks)
	}
	var script strings.Builder
	for _, s := range steps {
		fmt.Fprintf(&script, "%secho %s", s[1], endOfStep)
	}

	rest := runScript(t, script.String())
	for _, s := range steps {
		got, after, finished := strings.Cut(rest, endOfStep)
		if !finished || !shows(got, s[2]) {
			t.Fatalf("%s\nfinished: %t, printed:\n%.2000s\nwant:\n%s", s[1], finished, got, s[2])
		}
		rest = after
	}
}

// shows reports whether output contains what the page prints. An ellipsis stands for any text, and
// the amount of white space does not matter.
func shows(output, printed string) bool {
	pattern := strings.Join(strings.Fields(regexp.QuoteMeta(printed)), `\s+`)
	return regexp.MustCompile("(?s)" + strings.ReplaceAll(pattern, "…", ".*")).MatchString(output)
}

// runScript returns what a script prints up to its first failing command. It runs in an empty
// directory with owr on its path, and none of its processes outlives it.
func runScript(t *testing.T, script string) string {
	t.Helper()
	testenv.Program(t, "curl")
	dir := t.TempDir()
	if err := os.Symlink(harness.Binary(t), filepath.Join(dir, "owr")); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	shell := exec.CommandContext(ctx, testenv.Program(t, "bash"), "-euo", "pipefail", "-c", script)
	shell.Dir, shell.Env = dir, []string{"HOME=" + dir, "PATH=" + dir + ":" + os.Getenv("PATH")}
	shell.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	shell.WaitDelay = 5 * time.Second // after a failure, owr still holds the output open
	output, err := shell.CombinedOutput()
	if err != nil {
		if shell.Process != nil {
			_ = syscall.Kill(-shell.Process.Pid, syscall.SIGKILL) // the group may be empty
		}
		log, _ := os.ReadFile(filepath.Join(dir, "owr.log"))
		t.Errorf("%v; owr.log:\n%s", err, log)
	}
	return string(output)
}
