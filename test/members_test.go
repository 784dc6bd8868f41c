package test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/test/harness"
)

// From three nodes to five and back, as a supervisor does it that gives each of them the same
// environment. Those that WR_PEERS does not name join through it, and leave when they are stopped.
func TestNodesComeAndGo(t *testing.T) {
	t.Parallel()
	w := harness.NewWorld(t, 2, nil)
	_, waiting := w.LineUp(3)
	members := func() string {
		s, err := w.Nodes[0].Status()
		if err != nil {
			return err.Error()
		}
		var ids []string
		for _, p := range s.Peers {
			ids = append(ids, p.ID)
		}
		slices.Sort(ids)
		return strings.Join(ids, " ")
	}
	var more []*harness.Node
	for _, id := range []string{"n4", "n5"} {
		n := harness.NewNode(t, id, w.Nodes[0].Settings["WR_BACKEND_URL"], harness.Settings{"WR_LEAVE_ON_STOP": "always"})
		n.Settings["WR_PEERS"] = w.Nodes[0].Settings["WR_PEERS"]
		more = append(more, n)
	}
	for range 2 { // the second time they come back
		for _, n := range more {
			n.Start()
		}
		for _, n := range more {
			n.WaitReady()
			for i, b := range waiting {
				if e := b.Check(n); e.Position != i+1 {
					t.Errorf("visitor %d, on %s: %v", i+1, n.ID, e)
				}
			}
		}
		if got := members(); got != "n1 n2 n3 n4 n5" {
			t.Errorf("the members are %s", got)
		}
		for _, n := range more {
			if code := n.Terminate(20 * time.Second); code != 0 {
				t.Errorf("%s ended with exit code %d", n.ID, code)
			}
		}
		harness.WaitFor(t, "both have left", 10*time.Second, func() bool { return members() == "n1 n2 n3" })
	}
}
