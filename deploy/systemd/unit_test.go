// Package systemd has the unit of owr.
package systemd

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/openwaitingroom/owr/deploy/internal/testenv"
)

// systemd-analyze finds what systemd would ignore, and rates what is left to a process that was
// taken over: 0 is nothing, and 100 everything.
func TestUnit(t *testing.T) {
	analyze := testenv.Program(t, "systemd-analyze")
	unit, err := os.ReadFile("owr.service")
	if err != nil {
		t.Fatal(err)
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	// The program of the unit need not be installed here; any other one will do.
	text := regexp.MustCompile(`(?m)^ExecStart=\S+`).ReplaceAllLiteral(unit, []byte("ExecStart="+self))
	path := filepath.Join(t.TempDir(), "owr.service")
	if err := os.WriteFile(path, text, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, args := range [][]string{{"verify", "--man=no"}, {"security", "--offline=yes", "--threshold=20"}} {
		out, err := exec.Command(analyze, append(args, path)...).CombinedOutput()
		if err != nil || args[0] == "verify" && len(out) > 0 {
			t.Errorf("systemd-analyze %s: %v\n%s", args[0], err, out)
		}
	}
}
