// Package cluster is Raft, and everything that exists because there are several nodes. Every node
// has the same tables, and the same entries change them in the same order.
//
// A Node sends its commands to the leader in batches (batch.go, forward.go), applies the entries
// that have committed (fsm.go), and does the leader's work while it leads (leader.go). All waiting
// rooms share one log, one clock and one set of proof keys. A Room has what belongs to one of them.
// Reading is local: Room.Lookup reads this node's own replica and never waits for another node.
package cluster

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/openwaitingroom/owr/cluster/disk"
	"github.com/openwaitingroom/owr/cluster/peer"
	"github.com/openwaitingroom/owr/internal/seal"
	"github.com/openwaitingroom/owr/queue"
)

// A Node is one member of the cluster, or the only one. All methods may be called concurrently.
type Node struct {
	cfg  Config
	self Peer
	log  *slog.Logger

	raft      *raft.Raft
	store     *disk.Store
	port      *peer.Port     // not opened on a node alone
	transport raft.Transport // Raft's; closed by Raft's shutdown
	observer  *raft.Observer // reports changes of leader
	observed  chan raft.Observation
	notify    chan bool // Raft's leadership changes; always read

	clock     *clusterClock
	fsm       *fsm
	committed *committedMembership
	changing  chan struct{} // holds one token while a membership change is under way
	batcher   *batcher
	touches   *touches
	sites     *sites
	forwarder *peer.Client // the batcher's connection to the leader
	notices   *notices
	pings     *pings
	metrics   *metrics

	*membership   // and its methods for operators
	*keyring      // and its methods for operators
	*configurator // and its methods for operators
	leader        *leaderWatch
	leadership    *leadership
	guard         *amnesiaGuard
	allegiance    *allegiance
	transfers     transferWatch

	leading atomic.Uint64 // the term that this node leads and is ready in; 0: none
	backups sync.Mutex    // held while a snapshot is made for a backup
	fresh   atomic.Bool   // since this process began, the table has at least once been as new as the leader's
	failed  sync.Once

	opened chan struct{}   // closed once Raft can be asked
	ctx    context.Context // ends with the node
	cancel context.CancelFunc
	wg     sync.WaitGroup
	closed sync.Once
	err    error // the result of Close
}

// Open starts a node. It opens the disk and the cluster port, and forms the cluster with its peers
// when there is no state yet. It does not wait for a leader: see Ready. Its errors name the file or
// the address, and say what to do.
func Open(cfg Config) (*Node, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	cfg.Agreed = cfg.Agreed && len(cfg.Peers) > 1 // a node alone agrees with itself
	cfg.Timing, cfg.Compaction = cfg.Timing.withDefaults(cfg.alone()), cfg.Compaction.withDefaults()
	n := &Node{
		cfg: cfg, self: cfg.self(), log: cfg.Logger,
		clock: newClusterClock(time.Now), notify: make(chan bool, 16), observed: make(chan raft.Observation, 16),
		sites: newSites(), changing: make(chan struct{}, 1), opened: make(chan struct{}),
	}
	n.guard, n.allegiance = &amnesiaGuard{node: n}, &allegiance{node: n}
	n.leader, n.leadership = newLeaderWatch(n), &leadership{node: n}
	n.membership, n.keyring = &membership{node: n}, &keyring{node: n}
	n.configurator = &configurator{node: n, busy: make(chan struct{}, 1)}
	if n.cfg.free == nil {
		n.cfg.free = disk.Free
	}
	n.transfers = transferWatch{limit: n.cfg.Timing.Transfer, fail: n.fail}
	n.ctx, n.cancel = context.WithCancel(context.Background())
	n.fsm = newFSM(n.clock, n.fail)
	n.fsm.version, n.fsm.knows = cfg.Version, max(FeatureLevel, cfg.FeatureLevel)
	n.touches = newTouches(n.clock.now)
	n.fsm.dropped = n.forget
	var err error
	if n.port, err = n.newPort(); err != nil {
		n.cancel()
		return nil, err
	}
	n.forwarder = n.port.Client(0)
	n.pings = newPings(n)
	if n.metrics, err = newMetrics(cfg.Registerer, n); err != nil {
		n.cancel()
		n.port.Close()
		return nil, err
	}
	n.batcher = newBatcher(n.metrics.batchCommands, n.leader.missing, n.send)
	n.batcher.knows = func(room queue.RoomID, token queue.Token) bool {
		return n.Room(room).Lookup(token).State != queue.Unknown
	}
	n.notices = &notices{node: n}

	if err := n.openRaft(); err != nil {
		n.cancel()
		n.port.Close()
		if n.store != nil {
			n.store.Close()
		}
		return nil, err
	}
	close(n.opened)
	n.port.Serve(n.allow, n.answer)
	switch {
	case n.guard.lifted.Load():
		n.notePeers()
	case len(n.cfg.Peers) > 1:
		n.wg.Go(func() { n.guard.recall(n.ctx) })
	default:
		n.wg.Go(func() { n.guard.settleIn(n.ctx) })
	}
	n.wg.Go(func() { n.leader.run() })
	n.wg.Go(func() { n.leadership.run() })
	n.wg.Go(func() { n.batcher.run(n.ctx) })
	n.wg.Go(func() { n.touches.run(n.ctx, cfg.Timing.Flush, n.batcher.submitAll) })
	n.wg.Go((&links{node: n, to: map[string]link{}}).run)
	n.wg.Go(func() {
		n.cfg.Compaction.run(n.ctx, n.store.Grown, func() error { return n.raft.Snapshot().Error() })
	})
	if n.membership.outside() {
		n.wg.Go(func() { n.membership.join() })
	}
	return n, nil
}

// forget drops what this node has noted of a room that a document has removed.
func (n *Node) forget(room queue.RoomID) {
	n.touches.forget(room)
	n.sites.forget(room)
}

// fail ends a node that cannot go on. Any part of the node may call it. The node is cut off from
// the others at once, so they notice, and receive nothing more from a node that may not be able to
// keep its promises.
func (n *Node) fail(err error) {
	n.failed.Do(func() {
		_ = n.port.Cut() // an error does not matter: the node ends anyway
		n.log.Error("the node can not go on", "err", err)
		go n.cfg.OnFailure(err) // the caller may be Raft's own goroutine, which Close waits for
	})
}

// HandOver transfers leadership to another voter, if this node leads and there is one. Then it
// submits the touches that this node has noted. It is the first step of a planned stop; the node
// continues to serve. It returns when another node leads and the touches have committed, or when
// ctx ends.
func (n *Node) HandOver(ctx context.Context) error {
	if n.raft.State() == raft.Leader && len(n.voters()) > 1 {
		_, changed := n.leader.reach()
		if err := n.membership.transfer(ctx, ""); err != nil {
			return fmt.Errorf("hand leadership over: %w", err)
		}
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
	return n.touches.flush(ctx, n.batcher.submitAll)
}

// Close ends the node. Submissions that still wait get ErrClosed. It returns when every goroutine
// of the node has ended and the disk is closed.
func (n *Node) Close() error {
	n.closed.Do(func() {
		limit, cancel := context.WithTimeout(context.Background(), n.cfg.Timing.RPC/2)
		defer cancel()
		if n.leader.missing() == 0 && !n.membership.leaving.Load() {
			if err := n.touches.flush(limit, n.batcher.submitAll); err != nil {
				n.log.Warn("the latest visitor activity was not sent to the leader", "err", err)
			}
		}
		n.cancel()
		n.raft.DeregisterObserver(n.observer)
		n.store.Snapshots.Hurry()
		shut := n.raft.Shutdown().Error()
		n.forwarder.Close()
		port := n.port.Close()
		n.wg.Wait()
		n.allegiance.note()
		n.err = errors.Join(shut, port, n.store.Close())
	})
	return n.err
}

// Room returns the waiting room with that id. Below feature level 5 there is only the default room.
func (n *Node) Room(id queue.RoomID) *Room {
	return &Room{id: id, node: n, replica: n.fsm.tables.replica(id), signs: n.touches.of(id), site: n.sites.of(id)}
}

// Quorum reports whether a leader is known, or was a moment ago: whether waiting for a command
// makes sense. It costs one atomic load.
func (n *Node) Quorum() bool { return n.leader.quorum() }

// Now returns cluster time in Unix milliseconds.
func (n *Node) Now() int64 { return n.clock.now() }

// Applied returns the index of the newest entry that this replica holds.
func (n *Node) Applied() uint64 { return n.fsm.applied.load() }

// WaitApplied waits until this replica holds the entry at index, or ctx ends.
func (n *Node) WaitApplied(ctx context.Context, index uint64) error {
	return n.fsm.applied.wait(ctx, index)
}

// Keys returns the cluster's proof keys, the newest first. It is empty until the first leader has
// made one.
func (n *Node) Keys() seal.Ring { return n.fsm.identity.Load().keys }

// VisitorKey returns the key of the names by which sites know their visitors. It never changes.
// Below feature level 5 its secret is zero.
func (n *Node) VisitorKey() seal.Key { return seal.Key{Secret: n.fsm.identity.Load().names} }

// Cluster returns the cluster's id. It is empty until the first leader has made one.
func (n *Node) Cluster() string { return n.fsm.identity.Load().cluster.String() }

// Spread waits until every follower in reach has heard that the entry at index has committed, for
// 25 ms at most. Anything shown outside after it, in Redis or in the answer to an admin call, is
// then in every node's table. Only the leader waits; on another node Spread returns at once.
func (n *Node) Spread(ctx context.Context, index uint64) { n.notices.spread(ctx, index) }
