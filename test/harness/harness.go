// Package harness starts real owr processes, a real redis-server and an origin on loopback, and
// sends visitors through them. It checks the guarantees from what the visitors and the origin have
// seen. It uses only the external interfaces of owr.
package harness

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

// Host is the address on which everything listens.
const Host = "127.0.0.1"

// pause is the time between two checks in a wait.
const pause = 50 * time.Millisecond

// patience is the least time after which a wait counts as stuck, so that a busy machine fails no
// test. It is below the default lifetime of a slot, so that no wait succeeds by an expiry.
const patience = 45 * time.Second

// binary is the path of the owr that Main built.
var binary string

// Main builds owr once, runs the tests of a package, and returns the exit code. With -short it
// builds nothing, and Start skips its test. OWR_TEST_BINARY names an owr that is built already.
func Main(m *testing.M) int {
	flag.Parse()
	if testing.Short() {
		return m.Run()
	}
	if binary = os.Getenv("OWR_TEST_BINARY"); binary != "" {
		return m.Run()
	}
	dir, err := os.MkdirTemp("", "owr-test-")
	if err != nil {
		fmt.Fprintln(os.Stderr, "harness:", err)
		return 1
	}
	defer os.RemoveAll(dir)
	binary = filepath.Join(dir, "owr")
	if err := build(binary); err != nil {
		fmt.Fprintln(os.Stderr, "harness: build owr:", err)
		return 1
	}
	return m.Run()
}

// build compiles owr in the same way as the tests: with the race detector if they have it.
func build(path string) error {
	args := []string{"build", "-buildvcs=false", "-o", path}
	if raceEnabled {
		args = append(args, "-race")
	}
	command := exec.Command("go", append(args, "github.com/openwaitingroom/owr/cmd/owr")...)
	command.Stdout, command.Stderr = os.Stderr, os.Stderr
	return command.Run()
}

// Binary returns the path of the owr under test. With -short it skips the test.
func Binary(t testing.TB) string {
	t.Helper()
	if binary == "" {
		t.Skip("-short: no processes are started")
	}
	return binary
}

// WaitFor polls until done reports true. It fails the test after limit or patience, whichever is
// longer.
func WaitFor(t testing.TB, what string, limit time.Duration, done func() bool) {
	t.Helper()
	limit = max(limit, patience)
	if !Poll(limit, done) {
		t.Fatalf("not within %v: %s", limit, what)
	}
}

// Poll calls done until it returns true or limit has passed, and returns its last result.
func Poll(limit time.Duration, done func() bool) bool {
	timeout := time.After(limit)
	tick := time.NewTicker(pause)
	defer tick.Stop()
	for {
		if done() {
			return true
		}
		select {
		case <-timeout:
			return done()
		case <-tick.C:
		}
	}
}
