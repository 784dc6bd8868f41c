package cluster_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/cluster"
	"github.com/openwaitingroom/owr/queue"
)

// of is a document with so many slots in each of its rooms.
func of(slots int, text string, names ...string) cluster.DocumentChange {
	c := cluster.DocumentChange{If: -1, Hash: "h", Text: []byte(text)}
	for _, name := range append([]string{"default"}, names...) {
		c.Rooms = append(c.Rooms, cluster.RoomNumbers{Name: name, Set: queue.SetOf(queue.SettingMaxActive), Values: queue.Limits{MaxActive: slots}})
	}
	return c
}

// Any node takes a document, and all have it afterwards; so has a node that was away.
func TestConfigure(t *testing.T) {
	t.Parallel()
	c := withRooms(t, 3, limits(1))
	leader := c.Leader()
	follower, away := c.Nodes[(leader+1)%3], (leader+2)%3
	if d := follower.Document(); d.Serial != 0 || len(d.Rooms) != 1 || d.Rooms[0].Name != "default" {
		t.Errorf("before the first one it is %+v", d)
	}
	configured := follower.Configured()
	text := strings.Repeat("text\n", 40_000)
	d, err := follower.Configure(t.Context(), of(2, text, "sale"))
	if err != nil || d.Serial != 1 || string(d.Text) != text || len(d.Rooms) != 2 {
		t.Fatalf("serial %d, %d rooms, %v", d.Serial, len(d.Rooms), err)
	}
	<-configured
	c.Stop(away)
	for i := range 12 {
		if d, err = c.Nodes[leader].Configure(t.Context(), of(3+i, fmt.Sprint("text ", i), "sale")); err != nil {
			t.Fatal(err)
		}
	}
	n := c.Start(away)
	c.WaitReady()
	if err := n.WaitApplied(t.Context(), d.Index); err != nil {
		t.Fatal(err)
	}
	all := n.Documents()
	if len(all) != 10 || all[0].Serial != 13 || all[9].Serial != 4 || string(n.Document().Text) != "text 11" {
		t.Errorf("the node that was away has %d documents, the newest is %d", len(all), n.Document().Serial)
	}
	sale, known := n.RoomNamed("sale")
	if !known || sale.Limits().MaxActive != 14 {
		t.Fatalf("room sale is known: %v", known)
	}
	if got := n.Status().Rooms; len(got) != 2 || got[0].Name != "default" || got[1].Name != "sale" {
		t.Errorf("the status has %+v", got)
	}
	submit(t, sale, queue.KindArrive, token(1))
	refusals(t, c.Nodes[leader], follower)
	if _, err := follower.Configure(t.Context(), cluster.DocumentChange{If: 13, Text: []byte("forced"), Rooms: of(1, "").Rooms, Force: true}); err != nil {
		t.Error(err)
	}
	if _, known := follower.RoomNamed("sale"); known {
		t.Error("the room is still there")
	}
	_, _, err = sale.SetLimits(t.Context(), queue.LimitsChange{Set: queue.SetOf(queue.SettingMaxActive)})
	refused(t, err, "not there any more")
	sameTables(t, c)
}

// refusals checks that every node says why it does not take a document. Serial 13 is in force, and
// room sale holds a visitor.
func refusals(t *testing.T, nodes ...*cluster.Node) {
	t.Helper()
	stale, changed, busy := of(1, "x", "sale"), of(1, "x", "sale"), of(1, "x")
	stale.Serial, changed.If = 13, 12
	for _, n := range nodes {
		if _, err := n.Configure(t.Context(), stale); !errors.Is(err, cluster.ErrStale) {
			t.Errorf("the same serial: %v, want %v", err, cluster.ErrStale)
		}
		if _, err := n.Configure(t.Context(), changed); !errors.Is(err, cluster.ErrChanged) {
			t.Errorf("another one is in force: %v, want %v", err, cluster.ErrChanged)
		}
		_, err := n.Configure(t.Context(), busy)
		if holds, ok := errors.AsType[*cluster.BusyError](err); !ok || holds.Room != "sale" || holds.Visitors != 1 {
			t.Errorf("a room that holds a visitor: %v", err)
		}
		if _, err := n.Configure(t.Context(), cluster.DocumentChange{If: -1, Text: []byte("x")}); err == nil {
			t.Error("a document without rooms is taken")
		}
	}
}

// A document whose leader dies comes into force once, or the caller hears that it may not have.
func TestConfigureWhileLeadersDie(t *testing.T) {
	t.Parallel()
	c := withRooms(t, 3, limits(1))
	text := strings.Repeat("x", 200_000)
	for round := range 3 {
		leader := c.Leader()
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
		done := make(chan error, 1)
		go func() {
			change := of(2, fmt.Sprint(text, round), "sale")
			_, err := c.Nodes[(leader+1)%3].Configure(ctx, change)
			done <- err
		}()
		<-time.After(time.Duration(round) * 10 * time.Millisecond)
		c.Stop(leader)
		if err := <-done; err != nil {
			t.Errorf("round %d: %v", round, err)
		}
		cancel()
		c.Start(leader)
		c.WaitReady()
		if d := c.Nodes[(leader+1)%3].Document(); d.Serial != int64(round)+1 || string(d.Text) != fmt.Sprint(text, round) {
			t.Errorf("round %d: serial %d with %d bytes", round, d.Serial, len(d.Text))
		}
	}
	sameTables(t, c)
}

// As long as some node does not know documents, none is taken.
func TestDocumentsWaitForTheLevel(t *testing.T) {
	t.Parallel()
	c := beforeRooms(t)
	_, err := c.Nodes[0].Configure(t.Context(), of(1, "x"))
	refused(t, err, "needs feature level 5")
}
