package cluster_test

import (
	"testing"
	"time"

	"github.com/openwaitingroom/owr/cluster"
	"github.com/openwaitingroom/owr/cluster/clustertest"
	"github.com/openwaitingroom/owr/queue"
)

// From three nodes to five and back. Those that leave come back by themselves, with what the others
// hold, and the founders stay.
func TestNodesLeaveAndComeBack(t *testing.T) {
	t.Parallel()
	c := clustertest.New(t, 3, limits(1))
	timing(c, func(t *cluster.Timing) { t.Stable = 200 * time.Millisecond })
	c.StartAll()
	voter, edge := c.Joiner(0, false), c.Joiner(1, true)
	c.Configs[voter].Join = []string{clustertest.FreeAddress(t), c.Configs[voter].Listen, c.Configs[0].Listen} // the first is down, and the second is itself
	c.Start(voter)
	c.Start(edge)
	c.WaitReady()
	eventually(t, c.Nodes[0], "n1 n2 n3 n4", "n5")

	refused(t, c.Nodes[0].Leave(long(t)), "n1", "WR_PEERS")
	for range 2 {
		told := clustertest.Submit(t, c.Nodes[edge], queue.KindArrive, token(1)).Ticket
		for _, i := range []int{voter, edge} {
			if err := c.Nodes[i].Leave(long(t)); err != nil {
				t.Fatalf("%s: %v", c.Configs[i].NodeID, err)
			}
			c.Stop(i)
		}
		eventually(t, c.Nodes[0], "n1 n2 n3", "")
		c.Start(voter)
		c.Start(edge)
		c.WaitReady()
		eventually(t, c.Nodes[0], "n1 n2 n3 n4", "n5")
		if v := c.Nodes[voter].Room(queue.DefaultRoom).Lookup(token(1)); v.Ticket != told {
			t.Errorf("the visitor is %+v, was told ticket %d (I3)", v, told)
		}
	}
}

// A voter whose departure would leave too few stays a member, with its directory.
func TestALeavingVoterDoesNotTakeTheMajorityAway(t *testing.T) {
	t.Parallel()
	c := clustertest.Growing(t, clustertest.New(t, 1, limits(1)))
	timing(c, func(t *cluster.Timing) { t.Stable = 200 * time.Millisecond })
	c.StartAll()
	n2, n3 := c.Joiner(0, false), c.Joiner(0, false)
	c.Start(n2)
	c.Start(n3)
	eventually(t, c.Nodes[0], "n1 n2 n3", "")
	c.WaitReady()
	c.Stop(n2)
	refused(t, c.Nodes[n3].Leave(long(t)), "1 of them in reach", "majority of 2")
	c.Stop(n3)
	c.Start(n3)
	c.WaitReady()
	eventually(t, c.Nodes[0], "n1 n2 n3", "")
}
