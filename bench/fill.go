//go:build linux

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	owr "github.com/openwaitingroom/owr/cluster"
	"github.com/openwaitingroom/owr/internal/seal"
	"github.com/openwaitingroom/owr/queue"
)

// A filling describes the content of a cluster before it starts.
type filling struct {
	Nodes    []fillNode
	Limits   queue.Limits
	Active   int  // they arrive first, and get slots
	Waiting  int  // they arrive after that
	Snapshot bool // cut the log down to a snapshot at the end
}

type fillNode struct{ ID, Address, Data string }

// fill lets a million visitors arrive within seconds. It runs the nodes without HTTP, in one
// process, and submits the visitors in whole batches. owr can then start from the data directories
// as after any restart. fill prints the key that signs the cluster's cookies.
func fill(args []string) error {
	var f filling
	if err := json.Unmarshal([]byte(args[0]), &f); err != nil {
		return err
	}
	log := slog.New(slog.DiscardHandler)
	var peers []owr.Peer
	if len(f.Nodes) > 1 {
		for _, n := range f.Nodes {
			peers = append(peers, owr.Peer{ID: n.ID, Address: n.Address})
		}
	}
	var nodes []*owr.Node
	for _, n := range f.Nodes {
		c := owr.Config{
			NodeID: n.ID, Listen: n.Address, Peers: peers, DataDir: n.Data, Limits: f.Limits, Logger: log,
			Registerer: prometheus.NewRegistry(), OnFailure: func(err error) { fmt.Fprintln(os.Stderr, err); os.Exit(1) },
		}
		if f.Snapshot {
			c.Compaction = owr.Compaction{Interval: 500 * time.Millisecond, Threshold: 2, Trailing: 2, Growth: 1e-9}
		}
		node, err := owr.Open(c)
		if err != nil {
			return err
		}
		nodes = append(nodes, node)
	}
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Minute)
	defer cancel()
	for _, n := range nodes {
		for n.Ready() != nil {
			if ctx.Err() != nil {
				return fmt.Errorf("not ready: %w", n.Ready())
			}
			time.Sleep(10 * time.Millisecond)
		}
	}
	if err := arriveAll(ctx, nodes[0], 0, f.Active); err != nil {
		return err
	}
	if err := arriveAll(ctx, nodes[0], f.Active, f.Active+f.Waiting); err != nil {
		return err
	}
	index := nodes[0].Applied()
	for _, n := range nodes {
		if err := n.WaitApplied(ctx, index); err != nil {
			return err
		}
	}
	if f.Snapshot {
		for _, n := range f.Nodes {
			for list := []string{}; len(list) == 0; list, _ = filepath.Glob(filepath.Join(n.Data, "snapshots", "*", "state.bin")) {
				if ctx.Err() != nil {
					return errors.New("no snapshot")
				}
				time.Sleep(50 * time.Millisecond)
			}
		}
		time.Sleep(2 * time.Second) // the last node has applied everything by then
	}
	key := nodes[0].Keys()[0]
	for _, n := range nodes {
		if err := n.Close(); err != nil {
			return err
		}
	}
	return json.NewEncoder(os.Stdout).Encode(key)
}

// arriveAll lets the visitors with these numbers arrive, many at once and roughly in order.
func arriveAll(ctx context.Context, n *owr.Node, from, to int) error {
	const together = 30_000
	room := n.Room(queue.DefaultRoom)
	until, _ := ctx.Deadline()
	errs := make(chan error, together)
	decided := func(_ queue.Decision, err error) { errs <- err }
	for first := from; first < to; first += together {
		count := min(together, to-first)
		for i := range count {
			if err := room.SubmitFunc(until, queue.Command{Kind: queue.KindArrive, Token: visitorToken(first + i)}, decided); err != nil {
				return err
			}
		}
		for range count {
			select {
			case err := <-errs:
				if err != nil {
					return err
				}
			case <-ctx.Done():
				return ctx.Err()
			}
		}
	}
	return nil
}

// fill fills the data directories of c.
func (c *cluster) fill(at place) error {
	f := filling{Limits: at.limits(), Active: at.active, Waiting: at.waiting, Snapshot: at.snapshot}
	for _, n := range c.nodes {
		f.Nodes = append(f.Nodes, fillNode{n.id, n.cluster, n.data})
	}
	text, err := json.Marshal(f)
	if err != nil {
		return err
	}
	p, err := c.l.startChild("fill", string(text))
	if err != nil {
		return err
	}
	select {
	case <-p.done:
	case <-time.After(4 * time.Minute):
		p.kill()
	case <-c.l.ctx.Done():
		p.kill()
		return context.Cause(c.l.ctx)
	}
	var key seal.Key
	if err := json.Unmarshal([]byte(p.tail()), &key); err != nil {
		return fmt.Errorf("fill: %w: %s", err, p.tail())
	}
	c.key = key
	return nil
}
