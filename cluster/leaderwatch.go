package cluster

import (
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// A leaderWatch knows which member leads, or since when none does.
type leaderWatch struct {
	node  *Node
	begun time.Time

	mu      sync.Mutex
	address string        // "": no leader is known
	id      string        // of the node at address
	changed chan struct{} // closed when the leader changes
	lostAt  time.Time     // since when no leader is known; zero when one is
	// lostAt as time since begun; 0 when a leader is known. For callers that must not wait for mu.
	lost atomic.Int64
}

func newLeaderWatch(n *Node) *leaderWatch {
	now := time.Now()
	w := &leaderWatch{node: n, begun: now, changed: make(chan struct{}), lostAt: now}
	w.lost.Store(1)
	return w
}

// run keeps track of the leader until the node ends.
func (w *leaderWatch) run() {
	n := w.node
	for {
		address, id := n.raft.LeaderWithID()
		w.set(string(address), string(id))
		if n.raft.State() == raft.Shutdown && n.ctx.Err() == nil {
			// This node led, and removed itself from the cluster. Its table would be out of date
			// from now on.
			n.fail(errors.New("this node was removed from the cluster: to take it in again, start it with an empty data directory"))
		}
		select {
		case <-n.observed:
		case <-n.ctx.Done():
			return
		}
	}
}

// set stores the current leader; both are empty when there is none.
func (w *leaderWatch) set(address, id string) {
	n := w.node
	w.mu.Lock()
	defer w.mu.Unlock()
	if address != "" {
		address = n.addressOf(id, address)
		w.stagger(id)
	}
	if address == w.address && id == w.id {
		return
	}
	w.address, w.id = address, id
	close(w.changed)
	w.changed = make(chan struct{})
	if address == "" {
		w.lostAt = time.Now()
		w.lost.Store(max(1, int64(w.lostAt.Sub(w.begun))))
		n.log.Warn("no leader")
		return
	}
	w.lostAt = time.Time{}
	w.lost.Store(0)
	n.log.Info("leader", "leader", id)
	n.batcher.wake()
}

// stagger makes sure that after the loss of this leader a vote is split at most once. A candidate
// without a majority waits for one to two election timeouts before it stands again. If all nodes
// had the same timeout, two of them could stand at the same moment again and again. So the first of
// the remaining nodes gets a timeout of one heartbeat timeout, and the others get two. The two
// ranges do not overlap, so with three nodes there is no second split.
func (w *leaderWatch) stagger(leader string) {
	n := w.node
	rank := 0
	for _, id := range n.voters() {
		if id != leader && id < n.self.ID {
			rank++
		}
	}
	c := n.raft.ReloadableConfig()
	c.ElectionTimeout = c.HeartbeatTimeout * time.Duration(min(rank, 1)+1)
	if err := n.raft.ReloadConfig(c); err != nil {
		// This is not expected: by Raft's documentation the new timeout is valid.
		n.log.Warn("cannot change the election timeout", "err", err)
	}
}

// reach returns the address of the leader, "" when none is known, and a channel that is closed when
// that changes.
func (w *leaderWatch) reach() (address string, changed <-chan struct{}) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.address, w.changed
}

// missing returns for how long no leader has been known; zero when one is.
func (w *leaderWatch) missing() time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.lostAt.IsZero() {
		return 0
	}
	return max(time.Since(w.lostAt), 1)
}

// who returns the id of the leader, "" when none is known.
func (w *leaderWatch) who() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.id
}

// quorum reports whether a leader is known, or was a moment ago. It costs one atomic load.
func (w *leaderWatch) quorum() bool {
	lost := w.lost.Load()
	return lost == 0 || time.Since(w.begun)-time.Duration(lost) <= leaderless
}
