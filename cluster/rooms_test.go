package cluster_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/cluster"
	"github.com/openwaitingroom/owr/cluster/clustertest"
	"github.com/openwaitingroom/owr/queue"
)

// withRooms is a cluster at the feature level that knows several rooms.
func withRooms(t *testing.T, size int, limits queue.Limits) *clustertest.Cluster {
	t.Helper()
	c := clustertest.New(t, size, limits)
	raiseRooms(t, c)
	return c
}

// raiseRooms starts a cluster, and waits until it knows several rooms.
func raiseRooms(t *testing.T, c *clustertest.Cluster) {
	t.Helper()
	for i := range c.Configs {
		c.Configs[i].FeatureLevel = cluster.NewestLevel
	}
	c.StartAll()
	clustertest.Eventually(t, "the level is raised", func() error {
		for _, n := range c.Nodes {
			if level := n.Status().FeatureLevel; level != cluster.NewestLevel {
				return fmt.Errorf("it is %d", level)
			}
		}
		return nil
	})
}

func submit(t *testing.T, r *cluster.Room, kind queue.Kind, token queue.Token) queue.Decision {
	t.Helper()
	d, err := r.Submit(t.Context(), queue.Command{Kind: kind, Token: token})
	if err != nil {
		t.Fatal(err)
	}
	return d
}

var rooms = []queue.RoomID{queue.DefaultRoom, 3, 7}

// In every room a slot ends, and goes to the next in line; a sign of life counts in the room where
// it was seen.
func TestEveryRoomExpiresAndPromotes(t *testing.T) {
	t.Parallel()
	l := limits(1)
	l.ActiveTTL, l.QueueAbsent = time.Second, time.Minute
	c := withRooms(t, 3, l)
	follower := c.Nodes[(c.Leader()+1)%3]
	for _, id := range rooms {
		r := follower.Room(id)
		if d := submit(t, r, queue.KindArrive, token(1)); d.State != queue.Active {
			t.Fatalf("room %d: the first is %s", id, d.State)
		}
		if d := submit(t, r, queue.KindArrive, token(2)); d.State != queue.Queued || d.Position != 1 {
			t.Fatalf("room %d with one slot: the second is %s at %d", id, d.State, d.Position)
		}
	}
	kept := follower.Room(3)
	clustertest.Eventually(t, "two rooms promote", func() error {
		kept.Touch(token(1))
		if s := kept.Lookup(token(1)).State; s != queue.Active {
			t.Fatalf("the visitor that is seen in room 3 is %s there (I4)", s)
		}
		for _, id := range []queue.RoomID{queue.DefaultRoom, 7} {
			if s := follower.Room(id).Lookup(token(2)).State; s != queue.Released {
				return fmt.Errorf("room %d: the second is %s", id, s)
			}
		}
		return nil
	})
	if s := kept.Lookup(token(2)).State; s != queue.Queued {
		t.Errorf("room 3: the second is %s while the slot is held (I1)", s)
	}
	sameTables(t, c)
}

// The time without a leader is taken out of everybody's account, in every room (I4).
func TestATermResumesEveryRoom(t *testing.T) {
	t.Parallel()
	c := withRooms(t, 1, limits(1))
	before := map[queue.RoomID]int64{}
	for _, id := range rooms {
		submit(t, c.Nodes[0].Room(id), queue.KindArrive, token(1))
		before[id] = c.Nodes[0].Room(id).Lookup(token(1)).Seen
	}
	c.Stop(0)
	const outage = 700 * time.Millisecond
	<-time.After(outage)
	n := c.Start(0)
	c.WaitReady()
	for _, id := range rooms {
		v := n.Room(id).Lookup(token(1))
		if moved := time.Duration(v.Seen-before[id]) * time.Millisecond; v.State != queue.Active || moved < outage-200*time.Millisecond || moved > 5*time.Second {
			t.Errorf("room %d: after an outage of %v the visitor is %s, its last sign of life has moved by %v", id, outage, v.State, moved)
		}
	}
}

// A limit belongs to its room, and a new room begins with the limits of the nodes' settings.
func TestLimitsOfRooms(t *testing.T) {
	t.Parallel()
	c := withRooms(t, 3, limits(2))
	follower := c.Nodes[(c.Leader()+1)%3]
	change := queue.LimitsChange{Set: queue.SetOf(queue.SettingMaxActive), Values: queue.Limits{MaxActive: 5}}
	got, _, err := follower.Room(3).SetLimits(t.Context(), change)
	if err != nil || got.MaxActive != 5 || got.ActiveTTL != limits(2).ActiveTTL {
		t.Errorf("room 3 has %+v, %v; want 5 slots and the rest as it is set", got, err)
	}
	if err := follower.WaitApplied(t.Context(), submit(t, follower.Room(7), queue.KindArrive, token(1)).Index); err != nil {
		t.Fatal(err)
	}
	for id, want := range map[queue.RoomID]int{queue.DefaultRoom: 2, 3: 5, 7: 2} {
		if got := follower.Room(id).Limits().MaxActive; got != want {
			t.Errorf("room %d has %d slots, want %d", id, got, want)
		}
	}
	if got := len(follower.Status().Rooms); got != 3 {
		t.Errorf("the status tells of %d rooms, want 3", got)
	}
}

// beforeRooms is a cluster of one node at the last feature level that does not know several rooms.
func beforeRooms(t *testing.T) *clustertest.Cluster {
	t.Helper()
	c := clustertest.New(t, 1, limits(1))
	c.Configs[0].FeatureLevel = 4
	return c.StartAll()
}

// A command that some node could not read is not written.
func TestOtherRoomsWaitForTheLevel(t *testing.T) {
	t.Parallel()
	c := beforeRooms(t)
	r := c.Nodes[0].Room(7)
	var refused *cluster.RefusedError
	if _, err := r.Submit(t.Context(), queue.Command{Kind: queue.KindArrive, Token: token(1)}); !errors.As(err, &refused) {
		t.Errorf("a command: %v, want a refusal", err)
	}
	if _, _, err := r.SetLimits(t.Context(), queue.LimitsChange{Set: queue.SetOf(queue.SettingMaxActive)}); !errors.As(err, &refused) {
		t.Errorf("a change of limits: %v, want a refusal", err)
	}
	if got := len(c.Nodes[0].Status().Rooms); got != 1 {
		t.Errorf("there are %d rooms all the same", got)
	}
}
