package cluster_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/cluster/clustertest"
	"github.com/openwaitingroom/owr/queue"
)

// A mode that operators set until a time ends then, on every node, and one node that has lost its
// leader is no reason to wait.
func TestAModeEndsAtItsTime(t *testing.T) {
	t.Parallel()
	c := withRooms(t, 3, limits(1))
	leader := c.Leader()
	n := c.Nodes[(leader+1)%3]
	ends := time.Now().Add(2 * time.Second)
	mode := queue.LimitsChange{Set: queue.SetOf(queue.SettingMode, queue.SettingUntil), Values: queue.Limits{Mode: queue.ModeHold, Until: ends.Unix()}}
	change := queue.Control{LimitsChange: mode, Message: &queue.Message{Text: "soon", Until: ends.Unix()}}
	if l, _, err := n.Room(queue.DefaultRoom).Control(t.Context(), change); err != nil || l.Mode != queue.ModeHold {
		t.Fatalf("the mode is %v, %v", l.Mode, err)
	}
	if m := n.Room(queue.DefaultRoom).Message(); m.Text != "soon" {
		t.Errorf("the message is %+v", m)
	}
	c.Stop(leader)
	clustertest.Eventually(t, "the mode ends", func() error {
		r := n.Room(queue.DefaultRoom)
		if r.Mode() == queue.ModeNormal && r.Message().Text == "" {
			return nil
		}
		return fmt.Errorf("it is %v", r.Mode())
	})
	if early := time.Until(time.Unix(ends.Unix(), 0)); early > 50*time.Millisecond {
		t.Errorf("it ends %v too early", early)
	}
	c.Start(leader)
	c.WaitReady()
	sameTables(t, c)
}

// A room is shut when no node reaches its site, and opens when one does again.
func TestARoomWhoseSiteIsDown(t *testing.T) {
	t.Parallel()
	c := withRooms(t, 3, limits(1))
	say := func(down ...bool) func(want bool) {
		return func(want bool) {
			t.Helper()
			clustertest.Eventually(t, fmt.Sprintf("the site is down: %v", want), func() error {
				for i, n := range c.Nodes {
					n.Room(queue.DefaultRoom).SiteDown(down[i])
				}
				for _, n := range c.Nodes {
					if s := n.Room(queue.DefaultRoom).Stats(); s.SiteDown != want || s.HeldBySite != want {
						return fmt.Errorf("%+v", s)
					}
				}
				return nil
			})
		}
	}
	say(true, true, true)(true)
	if d := submit(t, c.Nodes[0].Room(queue.DefaultRoom), queue.KindArrive, token(1)); d.State != queue.Queued {
		t.Errorf("a visitor is %s while the site is down", d.State)
	}
	say(true, false, true)(false)
	clustertest.Eventually(t, "the visitor is called", func() error {
		if s := c.Nodes[1].Room(queue.DefaultRoom).Lookup(token(1)).State; s != queue.Released {
			return fmt.Errorf("it is %s", s)
		}
		return nil
	})
}
