package test

import (
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/test/harness"
)

// A demo is a running owr demo and what it has printed.
type demo struct {
	*harness.Process
	t     *testing.T
	nodes []*harness.Node
	pids  []int // of the nodes
}

// startDemo starts one and waits until its nodes are ready.
func startDemo(t *testing.T, args ...string) *demo {
	t.Helper()
	d := &demo{t: t, Process: harness.NewDemo(t, args...)}
	harness.WaitFor(t, "three nodes are named", 20*time.Second, func() bool {
		d.nodes, d.pids = nil, nil
		for _, m := range regexp.MustCompile(`node (n\d)\s+(http://[\d.:]+)/\s+admin (http://[\d.:]+)/.*\spid (\d+)\n`).FindAllStringSubmatch(d.Log(), -1) {
			pid, _ := strconv.Atoi(m[4])
			d.nodes, d.pids = append(d.nodes, &harness.Node{ID: m[1], URL: m[2], AdminURL: m[3]}), append(d.pids, pid)
		}
		return len(d.nodes) == 3
	})
	t.Cleanup(func() {
		for i, pid := range d.pids {
			if alive(pid) {
				t.Errorf("node %s, pid %d, is left behind", d.nodes[i].ID, pid)
				_ = syscall.Kill(pid, syscall.SIGKILL)
			}
		}
	})
	for _, n := range d.nodes {
		harness.WaitFor(t, n.ID+" is ready", 20*time.Second, n.Ready)
	}
	return d
}

// alive reports whether a process is there and is not a corpse that nobody has buried.
func alive(pid int) bool {
	if errors.Is(syscall.Kill(pid, 0), syscall.ESRCH) {
		return false
	}
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	_, state, _ := strings.Cut(string(stat), ") ")
	return err != nil || !strings.HasPrefix(state, "Z")
}

func (d *demo) allGone(limit time.Duration) {
	d.t.Helper()
	harness.WaitFor(d.t, "all nodes are gone", limit, func() bool { return !slices.ContainsFunc(d.pids, alive) })
}

// says waits until the demo has printed a text. A killed process is gone only when the disk has
// finished its last write.
func (d *demo) says(text string) {
	d.t.Helper()
	harness.WaitFor(d.t, text, time.Minute, func() bool { return strings.Contains(d.Log(), text) })
}

// TestDemo is the README's first command: a whole cluster with nothing around it.
func TestDemo(t *testing.T) {
	t.Parallel()
	demo := startDemo(t, "--port", strconv.Itoa(harness.Port(t)), "--max-active", "1")
	nodes := demo.nodes
	first, second := harness.NewBrowser(t, nil), harness.NewBrowser(t, nil)
	if e := first.Visit(nodes[0], "/"); e.Outcome != harness.Inside {
		t.Errorf("the first visitor: %v", e)
	}
	if e := second.Visit(nodes[1], "/"); e.Outcome != harness.Waiting || e.Position != 1 {
		t.Errorf("the second visitor: %v", e)
	}
	if err := first.Leave(nodes[2]); err != nil {
		t.Fatal(err)
	}
	harness.WaitFor(t, "the second visitor is inside", 5*time.Second, func() bool { return second.Enter(nodes[2]).Outcome == harness.Inside })
	if code := demo.Interrupt(20 * time.Second); code != 0 {
		t.Errorf("Ctrl-C: exit code %d", code)
	}
}

// However the demo ends, no node is left; where it can, it takes their data with it.
func TestNoNodeOutlivesTheDemo(t *testing.T) {
	t.Parallel()
	// Under nohup a child inherits that SIGHUP is ignored. It does not inherit a handler.
	if signal.Ignored(syscall.SIGHUP) {
		signal.Notify(make(chan os.Signal, 1), syscall.SIGHUP)
	}
	for _, c := range []struct {
		name   string
		before func(*demo) // something that stands in the way
		signal syscall.Signal
		tidy   bool
	}{
		{"Ctrl-C", nil, syscall.SIGINT, true},
		{"SIGTERM", nil, syscall.SIGTERM, true},
		{"the terminal is closed", nil, syscall.SIGHUP, true},
		{"SIGKILL", nil, syscall.SIGKILL, false},
		{"SIGTERM, and a node is paused", func(d *demo) { _ = syscall.Kill(d.pids[0], syscall.SIGSTOP) }, syscall.SIGTERM, true},
		{"SIGKILL, and a node is paused", func(d *demo) { _ = syscall.Kill(d.pids[1], syscall.SIGSTOP) }, syscall.SIGKILL, false},
		{"SIGTERM, and a node is dead", func(d *demo) { _ = syscall.Kill(d.pids[2], syscall.SIGKILL) }, syscall.SIGTERM, true},
		{"SIGKILL, and a visitor says nothing", func(d *demo) { d.silentVisitor() }, syscall.SIGKILL, false},
		{"SIGINT for all of them, as a terminal sends it", func(d *demo) {
			for _, pid := range d.pids {
				_ = syscall.Kill(pid, syscall.SIGINT)
			}
		}, syscall.SIGINT, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			d := startDemo(t, "--port", strconv.Itoa(harness.Port(t)))
			dir := d.Dir()
			if made, _ := filepath.Glob(filepath.Join(dir, "owr-demo-*")); len(made) != 1 {
				t.Fatalf("its data is elsewhere: %q", made)
			}
			if c.before != nil {
				c.before(d)
			}
			if err := syscall.Kill(d.Pid(), c.signal); err != nil {
				t.Fatal(err)
			}
			harness.WaitFor(t, "the demo has ended", 20*time.Second, func() bool { return !d.Alive() })
			d.allGone(10 * time.Second)
			if left, _ := filepath.Glob(filepath.Join(dir, "owr-demo-*")); c.tidy && len(left) != 0 {
				t.Errorf("its data is left: %q", left)
			}
			for _, n := range d.nodes {
				// The threads of a killed process end one after the other, and its files with the
				// last.
				harness.WaitFor(t, "nobody listens at "+n.URL, 10*time.Second, func() bool {
					conn, err := net.Dial("tcp", strings.TrimPrefix(n.URL, "http://"))
					if err == nil {
						conn.Close()
					}
					return err != nil
				})
			}
		})
	}
}

// silentVisitor is one whose request does not end.
func (d *demo) silentVisitor() {
	conn, err := net.Dial("tcp", strings.TrimPrefix(d.nodes[0].URL, "http://"))
	if err != nil {
		d.t.Fatal(err)
	}
	d.t.Cleanup(func() { conn.Close() })
	if _, err := fmt.Fprintf(conn, "POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 10\r\n\r\nx"); err != nil {
		d.t.Fatal(err)
	}
}

// The printed line ends a node, the demo says what that means, and those inside stay there.
func TestTheDemoGoesOnWithoutANode(t *testing.T) {
	t.Parallel()
	for _, crash := range []string{"", "-9 "} {
		t.Run("kill "+crash, func(t *testing.T) {
			d := startDemo(t, "--port", strconv.Itoa(harness.Port(t)))
			visitor := harness.NewBrowser(t, nil)
			if e := visitor.Visit(d.nodes[0], "/"); e.Outcome != harness.Inside {
				t.Fatalf("the first visitor: %v", e)
			}
			for i, says := range []string{"The line goes on at " + d.nodes[1].URL + "/ and " + d.nodes[2].URL + "/", "no majority"} {
				line := regexp.MustCompile(`(?m)^  kill (\d+) +# ` + d.nodes[i].ID + `$`).FindString(d.Log())
				if line == "" {
					t.Fatalf("no line that kills %s in\n%s", d.nodes[i].ID, d.Log())
				}
				if out, err := exec.Command("/bin/sh", "-c", strings.Replace(line, "kill ", "kill "+crash, 1)).CombinedOutput(); err != nil {
					t.Fatalf("%s: %v %s", line, err, out)
				}
				d.says(fmt.Sprintf("node %s, pid %d, is gone", d.nodes[i].ID, d.pids[i]))
				d.says(says)
				if !d.Alive() {
					t.Fatal("the demo has ended with its node")
				}
				if i > 0 {
					continue
				}
				if e := visitor.Get(d.nodes[2], "/"); e.Outcome != harness.Inside {
					t.Errorf("the visitor at another node: %v", e)
				}
				harness.WaitFor(t, "a newcomer is let in", 20*time.Second, func() bool { return harness.NewBrowser(t, nil).Visit(d.nodes[2], "/").Outcome == harness.Inside })
			}
			if err := syscall.Kill(d.pids[2], syscall.SIGKILL); err != nil {
				t.Fatal(err)
			}
			harness.WaitFor(t, "the demo ends with the last node", 20*time.Second, func() bool { return !d.Alive() })
			if !strings.Contains(d.Log(), "no node is left") {
				t.Errorf("it does not say why it ends:\n%s", d.Log())
			}
		})
	}
}

// A port that is taken moves to the next free one, which is printed, for whichever address it is
// taken.
func TestTheDemoStepsOverPortsThatAreTaken(t *testing.T) {
	t.Parallel()
	for _, host := range []string{"127.0.0.1", "::1"} {
		t.Run(host, func(t *testing.T) {
			port := harness.Port(t)
			l, err := net.Listen("tcp", net.JoinHostPort(host, strconv.Itoa(port+1)))
			if err != nil {
				t.Skip(err)
			}
			defer l.Close()
			d := startDemo(t, "--port", strconv.Itoa(port))
			for _, n := range d.nodes {
				if n.URL == harness.URL(port+1) {
					t.Errorf("%s is at %s, which is taken at %s", n.ID, n.URL, host)
				}
			}
			if code := d.Terminate(20 * time.Second); code != 0 {
				t.Errorf("SIGTERM: exit code %d", code)
			}
		})
	}
}
