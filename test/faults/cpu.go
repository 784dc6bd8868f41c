package faults

import (
	"os/exec"
	"strconv"
	"syscall"

	"github.com/openwaitingroom/owr/internal/testenv"
	"github.com/openwaitingroom/owr/test/harness"
)

// burners are the busy loops that starve has started.
var burners []*exec.Cmd

// starve leaves a node only one processor, which busy loops use as well. The loops end by
// themselves after ten seconds.
func starve(w *world, victims []*harness.Node) {
	testenv.Program(w.t, "taskset")
	pin(w, victims[0], "0")
	for range 6 {
		cmd := exec.Command("timeout", "10", "taskset", "-c", "0", "sh", "-c", "while :; do :; done")
		must(w.t, cmd.Start())
		burners = append(burners, cmd)
	}
}

func feed(w *world, victims []*harness.Node) {
	for _, cmd := range burners {
		_ = cmd.Process.Signal(syscall.SIGTERM) // the program timeout passes the signal on
		_ = cmd.Wait()
	}
	burners = nil
	pin(w, victims[0], "0-1023")
}

// pin sets the processors on which all threads of a node may run.
func pin(w *world, n *harness.Node, list string) {
	if out, err := exec.Command("taskset", "-a", "-c", "-p", list, strconv.Itoa(n.Pid())).CombinedOutput(); err != nil {
		w.t.Errorf("taskset: %v: %s", err, out)
	}
}
