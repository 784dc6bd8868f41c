package cluster_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/cluster"
	"github.com/openwaitingroom/owr/cluster/clustertest"
	"github.com/openwaitingroom/owr/queue"
)

// The message for all rooms is on every node, in rooms that are made later, and after a restart of
// all nodes. The message of a room goes before it.
func TestAMessageForAllRooms(t *testing.T) {
	t.Parallel()
	c := withRooms(t, 3, limits(1))
	say := func(room queue.RoomID, m queue.Message) {
		t.Helper()
		if _, _, err := c.Nodes[(c.Leader()+1)%3].Room(room).Control(t.Context(), queue.Control{Message: &m}); err != nil {
			t.Fatal(err)
		}
	}
	reads := func(want map[queue.RoomID]string) {
		t.Helper()
		for _, n := range c.Nodes {
			clustertest.Eventually(t, "the messages", func() error {
				for room, text := range want {
					if got := n.Room(room).Message().Text; got != text {
						return fmt.Errorf("room %d has %q, want %q", room, got, text)
					}
				}
				return nil
			})
		}
	}
	say(queue.AllRooms, queue.Message{Text: "all"})
	reads(map[queue.RoomID]string{queue.DefaultRoom: "all", 3: "all"})
	say(3, queue.Message{Text: "three"})
	reads(map[queue.RoomID]string{queue.DefaultRoom: "all", 3: "three"})
	document := cluster.DocumentChange{If: -1, Text: []byte("x"), Rooms: []cluster.RoomNumbers{{Name: "default"}, {Name: "new"}}}
	if _, err := c.Nodes[0].Configure(t.Context(), document); err != nil {
		t.Fatal(err)
	}
	added, _ := c.Nodes[0].RoomNamed("new")
	if got := added.Message().Text; got != "all" || added.OwnMessage().Text != "" {
		t.Errorf("a new room has %q", got)
	}
	if rooms := c.Nodes[0].Status().Rooms; len(rooms) != 3 {
		t.Errorf("the rooms are %+v, want 3", rooms)
	}
	for i := range c.Nodes {
		if err := c.Nodes[i].TakeSnapshot(); err != nil {
			t.Fatal(err)
		}
		c.Stop(i)
	}
	c.StartAll()
	reads(map[queue.RoomID]string{queue.DefaultRoom: "all", 3: "three"})
	say(3, queue.Message{})
	reads(map[queue.RoomID]string{queue.DefaultRoom: "all", 3: "all"})
	say(queue.AllRooms, queue.Message{Text: "soon over", Until: time.Now().Unix() + 2})
	reads(map[queue.RoomID]string{3: "soon over"})
	reads(map[queue.RoomID]string{queue.DefaultRoom: "", 3: ""})
	sameTables(t, c)
}
