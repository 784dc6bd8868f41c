// Package testenv tells tests what the machine has and how much work the run asks for.
package testenv

import (
	"flag"
	"os"
	"os/exec"
	"strconv"
	"testing"
)

// Program returns the path of a program, which may go by other names. If the program is not
// installed, the test ends as with Missing.
func Program(t testing.TB, name string, otherNames ...string) string {
	t.Helper()
	for _, candidate := range append([]string{name}, otherNames...) {
		if path, err := exec.LookPath(candidate); err == nil {
			return path
		}
	}
	Missing(t, name)
	return ""
}

// Missing skips a test that lacks a program. With CI=true the test fails, so that a forgotten
// installation cannot switch a check off.
func Missing(t testing.TB, name string) {
	t.Helper()
	end := t.Skipf
	if os.Getenv("CI") == "true" {
		end = t.Fatalf
	}
	end("%s is not installed: scripts/need %[1]s", name)
}

// Full reports whether OWR_TEST_FULL=1 asks for the long form of the tests, as make test-full does.
func Full() bool { return os.Getenv("OWR_TEST_FULL") == "1" }

// Size returns the count or the size for this run: full in the long form, quick otherwise.
func Size[T any](quick, full T) T {
	if Full() {
		return full
	}
	return quick
}

// Parallel lets n tests run at a time, unless -parallel is given. The default of go test, one for
// each processor, is too low for tests that mostly wait. TestMain calls it before flags are parsed.
func Parallel(n int) {
	if err := flag.Set("test.parallel", strconv.Itoa(n)); err != nil {
		panic(err)
	}
}
