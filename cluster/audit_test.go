package cluster_test

import (
	"errors"
	"fmt"
	"reflect"
	"sync"
	"testing"

	"github.com/openwaitingroom/owr/cluster"
	"github.com/openwaitingroom/owr/cluster/clustertest"
	"github.com/openwaitingroom/owr/internal/audit"
	"github.com/openwaitingroom/owr/queue"
)

// Operators at several nodes change the cluster. All nodes have the same records, also after
// restarts from the log, from a snapshot and from what the leader sends.
func TestAllNodesHaveTheSameRecords(t *testing.T) {
	t.Parallel()
	c := clustertest.New(t, 3, limits(1))
	c.StartAll()
	clustertest.Eventually(t, "the level", func() error {
		for _, n := range c.Nodes {
			if level := n.Status().FeatureLevel; level < 6 {
				return fmt.Errorf("%d", level)
			}
		}
		return nil
	})
	ctx := audit.With(t.Context(), audit.Author{Actor: "ann", Role: "operate", By: "token", Address: "192.0.2.1"})
	slots := func(n *cluster.Node, tag string, count int) error {
		room, err := n.Room(queue.DefaultRoom).IfTag(tag)
		if err != nil {
			return err
		}
		_, _, err = room.Control(ctx, queue.Control{LimitsChange: queue.LimitsChange{Set: queue.SetOf(queue.SettingMaxActive), Values: queue.Limits{MaxActive: count}}})
		return err
	}
	for round := range 4 {
		var tag string
		clustertest.Eventually(t, "all nodes tell the same tag", func() error {
			tag = c.Nodes[0].Room(queue.DefaultRoom).Tag()
			for _, n := range c.Nodes {
				if other := n.Room(queue.DefaultRoom).Tag(); other != tag {
					return fmt.Errorf("%s and %s", tag, other)
				}
			}
			return nil
		})
		errs := make([]error, 2)
		var wg sync.WaitGroup
		for i := range errs {
			wg.Go(func() { errs[i] = slots(c.Nodes[(round+i)%3], tag, 10*round+i+1) })
		}
		wg.Wait()
		refused, ok := errors.AsType[*cluster.RefusedError](errors.Join(errs...))
		if (errs[0] == nil) == (errs[1] == nil) || !ok || refused.Code != cluster.CodeChanged || refused.Current == tag {
			t.Fatalf("two at once with one tag: %v and %v", errs[0], errs[1])
		}
	}
	if err := errors.Join(c.Nodes[0].RotateKey(ctx), c.Nodes[1].PauseMirror(ctx, true), c.Nodes[2].Transfer(ctx, "")); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Nodes[0].Room(queue.DefaultRoom).Evict(ctx, queue.MakeToken([16]byte{1})); !isUnknown(err) {
		t.Errorf("nobody was removed: %v", err)
	}
	want := []string{"limits", "limits", "limits", "limits", "rotate_key", "mirror", "transfer"}
	same := func(what string) {
		t.Helper()
		clustertest.Eventually(t, what, func() error {
			first := c.Nodes[0].Audit()
			var actions []string
			for _, r := range first {
				actions = append(actions, r.Action)
			}
			if !reflect.DeepEqual(actions, want) || first[0].Actor != "ann" {
				return fmt.Errorf("records %+v, want %v", first, want)
			}
			for _, n := range c.Nodes[1:] {
				if other := n.Audit(); !reflect.DeepEqual(other, first) || !n.MirrorPaused() {
					return fmt.Errorf("one node has %+v, another one %+v", first, other)
				}
			}
			return nil
		})
	}
	same("after the changes")
	if err := c.Nodes[1].TakeSnapshot(); err != nil {
		t.Fatal(err)
	}
	for i := range c.Nodes {
		c.Stop(i)
	}
	c.StartAll()
	same("after a restart")
}

func isUnknown(err error) bool {
	refused, ok := errors.AsType[*cluster.RefusedError](err)
	return ok && refused.Unknown
}

// A rehearsal of a change of the members finds what the change would find, and changes nothing.
func TestMembersAreRehearsed(t *testing.T) {
	t.Parallel()
	c := clustertest.New(t, 3, limits(1))
	c.StartAll()
	ctx := t.Context()
	clustertest.Eventually(t, "a removal", func() error { return c.Nodes[0].RehearseChange(ctx, "remove", "n2", "", false) })
	if err := c.Nodes[1].RehearseChange(ctx, "remove", "n9", "", false); !isUnknown(err) {
		t.Errorf("a member that there is not: %v", err)
	}
	if members := c.Nodes[0].Members(ctx).Members; len(members) != 3 {
		t.Errorf("there are %d members, want 3", len(members))
	}
}

// Below feature level 6 operators change everything as before, and leave no records: a node may go
// back to a version that has none.
func TestChangesBelowTheLevelOfRecords(t *testing.T) {
	t.Parallel()
	c := clustertest.New(t, 1, limits(1))
	c.Configs[0].FeatureLevel = 5
	c.StartAll()
	n, ctx := c.Nodes[0], t.Context()
	clustertest.Eventually(t, "the level", func() error {
		if level := n.Status().FeatureLevel; level != 5 {
			return fmt.Errorf("%d", level)
		}
		return nil
	})
	room, token := n.Room(queue.DefaultRoom), queue.MakeToken([16]byte{1})
	clustertest.Submit(t, n, queue.KindArrive, token)
	change := queue.Control{Message: &queue.Message{Text: "hello"}}
	if _, _, err := room.Control(ctx, change); err != nil || room.OwnMessage().Text != "hello" {
		t.Errorf("a message: %v", err)
	}
	if _, err := room.Evict(ctx, token); err != nil || room.Counts().Active != 0 {
		t.Errorf("a visitor that was inside: %v", err)
	}
	if _, err := room.Evict(ctx, token); !isUnknown(err) {
		t.Errorf("the same again: %v", err)
	}
	if err := n.RotateKey(ctx); err != nil || len(n.ProofKeys()) != 2 {
		t.Errorf("a key: %v", err)
	}
	_, err := room.IfTag("0a1b2c3d-1")
	for what, err := range map[string]error{"a condition": err, "a pause": n.PauseMirror(ctx, true)} {
		if refused, _ := errors.AsType[*cluster.RefusedError](err); refused == nil || refused.Code != cluster.CodeFeatureLevel {
			t.Errorf("%s: %v", what, err)
		}
	}
	if len(n.Audit()) != 0 || room.Tag() != "" {
		t.Errorf("there are records %+v, and the tag %s", n.Audit(), room.Tag())
	}
}
