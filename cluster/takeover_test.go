package cluster_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/cluster"
	"github.com/openwaitingroom/owr/cluster/clustertest"
	"github.com/openwaitingroom/owr/queue"
)

// oldLine is the line of another room, with two visitors inside.
func oldLine(waiting int) (commands []queue.Command) {
	for n := range 2 + waiting {
		c := queue.Command{Kind: queue.KindImportQueued, Token: token(n)}
		if n < 2 {
			c.Kind = queue.KindImportActive
		}
		commands = append(commands, c)
	}
	return commands
}

// inOrder checks that a node has all of oldLine.
func inOrder(t *testing.T, n *cluster.Node, waiting int) {
	t.Helper()
	for i := range waiting {
		if v := n.Room(queue.DefaultRoom).Lookup(token(i + 2)); v.Position != i+1 {
			t.Fatalf("visitor %d is %+v, want position %d", i+2, v, i+1)
		}
	}
}

// The first visitor of a new cluster finds the line of the old room, although it asks as soon as
// there is a leader. A restart takes nobody over, whatever the other room has by then.
func TestANewClusterTakesOverOnce(t *testing.T) {
	t.Parallel()
	c := clustertest.New(t, 3, limits(2))
	const waiting = 7000
	asked := atomic.Int32{}
	for i := range c.Configs {
		c.Configs[i].Replaced = func(context.Context) []queue.Command {
			if asked.Add(1) > 1 {
				return []queue.Command{{Kind: queue.KindImportQueued, Token: token(99_999)}}
			}
			return oldLine(waiting)
		}
		c.Start(i)
	}
	if d := clustertest.Submit(t, c.Nodes[1], queue.KindArrive, token(50_000)); d.State != queue.Queued || d.Position != waiting+1 {
		t.Errorf("the first newcomer is %+v, want place %d", d, waiting+1)
	}
	c.WaitReady()
	before := sameTables(t, c)
	inOrder(t, c.Nodes[2], waiting)
	for i := range c.Nodes {
		c.Stop(i)
	}
	for i := range c.Nodes {
		c.Start(i)
	}
	c.WaitReady()
	if after := sameTables(t, c); after.Counts != before.Counts || asked.Load() != 1 {
		t.Errorf("after a restart %+v, were %+v; the other room was asked %d times", after.Counts, before.Counts, asked.Load())
	}
}

// Until the last voter of a new cluster is up, the feature level is too low for an import. The room
// opens without it after a while, and the old line follows behind those who have come.
func TestATakeoverWaitsForTheLastVoter(t *testing.T) {
	t.Parallel()
	c := clustertest.New(t, 3, limits(0))
	jobs := atomic.Bool{}
	for i := range c.Configs {
		c.Configs[i].Replaced = func(context.Context) []queue.Command { return oldLine(5) }
		c.Configs[i].Timing.Voters = 100 * time.Millisecond
		c.Configs[i].Jobs = []cluster.Job{func(ctx context.Context, _ uint64) error {
			jobs.Store(true)
			<-ctx.Done()
			return nil
		}}
	}
	c.Start(0)
	c.Start(1)
	if d := clustertest.Submit(t, c.Nodes[0], queue.KindArrive, token(50_000)); d.Position != 1 {
		t.Errorf("a visitor before the import is %+v", d)
	}
	if jobs.Load() {
		t.Error("the mirror's job runs before the import")
	}
	c.Start(2)
	clustertest.Eventually(t, "the import", func() error {
		if v := c.Nodes[2].Room(queue.DefaultRoom).Lookup(token(2)); v.Position != 2 || !jobs.Load() {
			return fmt.Errorf("%+v, the mirror's job runs: %v", v, jobs.Load())
		}
		return nil
	})
}

// An import through any node survives the death of the leader: nobody is there twice, and the order
// is kept.
func TestAnImportOutlivesItsLeader(t *testing.T) {
	t.Parallel()
	c := clustertest.New(t, 3, limits(0)).StartAll()
	clustertest.Eventually(t, "the feature level", func() error {
		if level := c.Nodes[0].Status().FeatureLevel; level < cluster.FeatureLevel {
			return fmt.Errorf("it is %d", level)
		}
		return nil
	})
	const waiting = 30_000
	leader := c.Leader()
	other := c.Nodes[(leader+1)%3]
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	done := make(chan error, 1)
	go func() { done <- other.Room(queue.DefaultRoom).Import(ctx, oldLine(waiting)) }()
	clustertest.Eventually(t, "the beginning of the import", func() error {
		if other.Room(queue.DefaultRoom).Counts().Queued == 0 {
			return errors.New("nobody is in line")
		}
		return nil
	})
	c.Stop(leader)
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	inOrder(t, other, waiting)
	if s := sameTables(t, c); s.Counts.Queued != waiting || s.Counts.Active != 2 {
		t.Errorf("counts %+v", s.Counts)
	}
	if all := other.Audit(); len(all) == 0 || all[len(all)-1].Action != "import" || !strings.Contains(string(all[len(all)-1].After), `"visitors":30002`) {
		t.Errorf("the audit has %+v", all)
	}
	if err := other.Room(queue.DefaultRoom).Import(ctx, oldLine(waiting)); err != nil || other.Room(queue.DefaultRoom).Counts().Queued != waiting {
		t.Errorf("the same import again: %v, %+v", err, other.Room(queue.DefaultRoom).Counts())
	}
}
