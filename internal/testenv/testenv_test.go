package testenv

import (
	"fmt"
	"os"
	"testing"
)

// A verdict records how a test was ended.
type verdict struct {
	testing.TB
	text string
}

func (v *verdict) Skipf(format string, args ...any) { v.text = "skip: " + fmt.Sprintf(format, args...) }

func (v *verdict) Fatalf(format string, args ...any) {
	v.text = "fail: " + fmt.Sprintf(format, args...)
}

func TestAMissingProgramFailsOnlyInCI(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	for ci, end := range map[string]string{"": "skip", "false": "skip", "true": "fail"} {
		t.Setenv("CI", ci)
		v := &verdict{TB: t}
		if got := Program(v, "nginx", os.Args[0]); got != os.Args[0] || v.text != "" {
			t.Errorf("CI=%s, installed under another name: got %q, %q", ci, got, v.text)
		}
		Program(v, "nginx")
		if want := end + ": nginx is not installed: scripts/need nginx"; v.text != want {
			t.Errorf("CI=%s: got %q, want %q", ci, v.text, want)
		}
	}
}
