package test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/test/harness"
)

// The reader of the output may end first, as tee does at Ctrl-C. Then a stop is as orderly as ever.
func TestOutputThatNobodyReads(t *testing.T) {
	t.Parallel()
	harness.DemoTurn(t)
	for name, signal := range map[string]syscall.Signal{"serve": syscall.SIGTERM, "demo": syscall.SIGINT} {
		dir, port := t.TempDir(), harness.Port(t)
		n := &harness.Node{ID: name, URL: "http://127.0.0.1:" + strconv.Itoa(port)}
		cmd := exec.Command(harness.Binary(t), name)
		cmd.Env = append(os.Environ(), "TMPDIR="+dir)
		if name == "demo" {
			cmd.Args = append(cmd.Args, "--port", strconv.Itoa(port))
		} else {
			cmd.Env = append(cmd.Env, "WR_LISTEN="+n.URL[len("http://"):], "WR_ADMIN_LISTEN=127.0.0.1:0", "WR_CLUSTER_LISTEN=127.0.0.1:"+strconv.Itoa(harness.Port(t)),
				"WR_BACKEND_URL=http://127.0.0.1:1", "WR_REDIS_HOST=off", "WR_DATA_DIR="+filepath.Join(dir, "data"))
		}
		reader, writer, err := os.Pipe()
		if err != nil {
			t.Fatal(err)
		}
		cmd.Stdout, cmd.Stderr = writer, writer
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		defer time.AfterFunc(time.Minute, func() { _ = cmd.Process.Kill() }).Stop()
		writer.Close()
		harness.WaitFor(t, name+" is ready", 20*time.Second, n.Ready)
		reader.Close()
		_ = cmd.Process.Signal(signal)
		if err := cmd.Wait(); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if left, _ := filepath.Glob(filepath.Join(dir, "owr-demo-*")); len(left) != 0 {
			t.Errorf("%s: its data is left: %q", name, left)
		}
	}
}

// SIGHUP asks a service to read its files again. A node that has none must not end by it.
func TestSIGHUPWithoutFiles(t *testing.T) {
	t.Parallel()
	if terminal, err := os.Open("/dev/tty"); err == nil {
		terminal.Close()
		t.Skip("in a terminal SIGHUP says that it is closed")
	}
	n := harness.NewNode(t, "n1", "http://127.0.0.1:1", nil)
	n.Start()
	n.WaitReady()
	if err := syscall.Kill(n.Pid(), syscall.SIGHUP); err != nil {
		t.Fatal(err)
	}
	harness.WaitFor(t, "the log tells of it", 20*time.Second, func() bool { return strings.Contains(n.Log(), "SIGHUP has no effect") })
	if !n.Ready() {
		t.Error("the node is not ready any more")
	}
	if code := n.Terminate(40 * time.Second); code != 0 {
		t.Errorf("it ended with exit code %d", code)
	}
}
