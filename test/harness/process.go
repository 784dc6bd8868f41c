package harness

import (
	"errors"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

// A Process is one program that can be started again after it has ended. It ends with its test. If
// the test failed, the end of its log is shown.
type Process struct {
	Name string

	t    testing.TB
	log  string // path of the output of all runs, one after the other
	cmd  *exec.Cmd
	done chan struct{} // closed when cmd has ended
}

// newProcess prepares a process with its files in dir.
func newProcess(t testing.TB, name, dir string) *Process {
	p := &Process{Name: name, t: t, log: filepath.Join(dir, name+".log")}
	t.Cleanup(func() {
		p.Kill()
		if t.Failed() {
			t.Logf("the log of %s ends:\n%s", name, tail(p.Log(), 40))
		}
	})
	return p
}

// NewDemo starts owr demo, and returns when its nodes serve. Its temporary files are in Dir.
func NewDemo(t testing.TB, args ...string) *Process {
	t.Helper()
	path := Binary(t)
	DemoTurn(t)
	p := newProcess(t, "demo", t.TempDir())
	p.start([]string{"TMPDIR=" + p.Dir()}, path, append([]string{"demo"}, args...)...)
	Poll(patience, func() bool { return !p.Alive() || strings.Count(p.Log(), "msg=serving") == 3 })
	return p
}

// DemoTurn waits until no other test on this machine runs a demo, and keeps them waiting until the
// test ends. Demos take the first free ports from fixed numbers on. Two of them would take the same
// ones, or one would take over the port of a node that the other has lost.
func DemoTurn(t testing.TB) {
	t.Helper()
	// The lock is a socket and not a file, so that it holds for all users.
	WaitFor(t, "other tests end their demos", 10*time.Minute, func() bool {
		lock, err := net.ListenPacket("udp", Address(9999))
		if err == nil {
			t.Cleanup(func() { _ = lock.Close() })
		}
		return err == nil
	})
}

// Dir returns the working directory of the process.
func (p *Process) Dir() string { return filepath.Dir(p.log) }

// start runs the program with the environment variables of this process, without those of owr.
func (p *Process) start(env []string, path string, args ...string) {
	p.t.Helper()
	if p.Alive() {
		p.t.Fatalf("%s runs already", p.Name)
	}
	log, err := os.OpenFile(p.log, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		p.t.Fatal(err)
	}
	defer log.Close() // the child has its own descriptor
	cmd := exec.Command(path, args...)
	cmd.Dir = p.Dir()
	cmd.Stdout, cmd.Stderr = log, log
	for _, line := range os.Environ() {
		if !strings.HasPrefix(line, "WR_") {
			cmd.Env = append(cmd.Env, line)
		}
	}
	cmd.Env = append(cmd.Env, env...)
	if err := cmd.Start(); err != nil {
		p.t.Fatalf("start %s: %v", p.Name, err)
	}
	p.cmd, p.done = cmd, make(chan struct{})
	go func(done chan struct{}) {
		_ = cmd.Wait() // ExitCode has the result
		close(done)
	}(p.done)
}

// Alive reports whether the process has been started and has not ended.
func (p *Process) Alive() bool {
	if p.done == nil {
		return false
	}
	select {
	case <-p.done:
		return false
	default:
		return true
	}
}

// Pid returns the pid of the last started process.
func (p *Process) Pid() int { return p.cmd.Process.Pid }

// Kill ends the process without warning, as a power cut does, and waits for its end.
func (p *Process) Kill() {
	if p.Alive() {
		p.signal(syscall.SIGKILL)
		<-p.done
	}
}

// Pause stops the process. Continue lets it run again.
func (p *Process) Pause() { p.signal(syscall.SIGSTOP) }

// Continue lets a paused process run again.
func (p *Process) Continue() { p.signal(syscall.SIGCONT) }

// Terminate asks the process to end, as a service manager does, and returns its exit code. It fails
// the test if that takes longer than limit.
func (p *Process) Terminate(limit time.Duration) int {
	p.t.Helper()
	return p.end(syscall.SIGTERM, limit)
}

// Interrupt is Terminate with the signal of Ctrl-C.
func (p *Process) Interrupt(limit time.Duration) int {
	p.t.Helper()
	return p.end(syscall.SIGINT, limit)
}

func (p *Process) end(s syscall.Signal, limit time.Duration) int {
	p.t.Helper()
	p.signal(s)
	select {
	case <-p.done:
		return p.cmd.ProcessState.ExitCode()
	case <-time.After(limit):
		p.signal(syscall.SIGQUIT) // the process then prints its stack traces
		select {
		case <-p.done:
		case <-time.After(limit):
		}
		text := p.Log()
		p.t.Fatalf("%s has not ended %v after %v\n%s", p.Name, limit, s, text[max(0, strings.LastIndex(text, "SIGQUIT: quit")):])
		return -1
	}
}

func (p *Process) signal(s syscall.Signal) {
	if err := p.cmd.Process.Signal(s); err != nil && !errors.Is(err, os.ErrProcessDone) {
		p.t.Errorf("%v to %s: %v", s, p.Name, err)
	}
}

// Log returns everything that the process has written so far.
func (p *Process) Log() string {
	text, err := os.ReadFile(p.log)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		p.t.Errorf("log of %s: %v", p.Name, err)
	}
	return string(text)
}

// tail returns the last lines of a text.
func tail(text string, lines int) string {
	all := strings.Split(strings.TrimSpace(text), "\n")
	return strings.Join(all[max(0, len(all)-lines):], "\n")
}
