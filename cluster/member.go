package cluster

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/hashicorp/raft"

	"github.com/openwaitingroom/owr/cluster/disk"
	"github.com/openwaitingroom/owr/cluster/peer"
	"github.com/openwaitingroom/owr/internal/raftlog"
)

// logCacheSize is the number of newest entries that are kept in memory, so that followers get them
// without a read of the disk.
const logCacheSize = 512

// openRaft opens the disk and the port and starts Raft on them.
func (n *Node) openRaft() error {
	var err error
	if n.cfg.joins() {
		left, err := disk.Renew(n.cfg.DataDir)
		if err != nil {
			return fmt.Errorf("empty the directory of a node that has left its cluster: %w", err)
		}
		if left {
			n.log.Info("this node left its cluster when it last ended, and joins again with an empty directory", "dir", n.cfg.DataDir)
		}
	}
	if n.store, err = openStore(n.cfg, n.fail); err != nil {
		return err
	}
	dropped, err := n.store.DropDivergedLog()
	if err != nil {
		return fmt.Errorf("compare %s with the newest snapshot: %w", n.store.Path(), err)
	}
	if dropped {
		n.log.Warn("the Raft log had diverged and was dropped; the snapshot stays, the leader sends the rest", "file", n.store.Path())
	}
	known, err := raft.HasExistingState(n.store, n.store, n.store.Snapshots)
	if err != nil {
		return fmt.Errorf("read %s: %w", n.store.Path(), err)
	}
	if err := n.identify(known); err != nil {
		return err
	}
	if err := n.guard.open(known); err != nil {
		return fmt.Errorf("open %s: %w", n.store.Path(), err)
	}
	n.allegiance.recall()
	if n.committed, err = newCommittedMembership(n.fsm, n.store.Snapshots); err != nil {
		return err
	}
	if err := n.openTransport(); err != nil {
		return err
	}
	c := raft.DefaultConfig()
	c.LocalID = raft.ServerID(n.self.ID)
	c.Logger = raftlog.New(n.log, errForgotten) // the node that has forgotten says so itself
	if !known {
		c.Logger = raftlog.WithGrace(n.log, startGrace, errForgotten)
	}
	c.HeartbeatTimeout, c.ElectionTimeout, c.LeaderLeaseTimeout = n.cfg.Timing.Heartbeat, n.cfg.Timing.Heartbeat, n.cfg.Timing.Lease
	c.NotifyCh = n.notify // keeps the order of leaderships and loses none, where LeaderCh may skip one
	c.MaxAppendEntries = 256
	c.SnapshotThreshold, c.TrailingLogs = math.MaxUint64, n.cfg.Compaction.Trailing // Compaction.due decides instead

	cached, err := raft.NewLogCache(logCacheSize, n.store)
	if err != nil {
		return fmt.Errorf("log cache: %w", err)
	}
	if !known && !n.cfg.joins() && !n.cfg.Agreed {
		// Every node writes the same first entry, so it does not matter which of them are up, in
		// which order they start, or that they all do this at once.
		if err := raft.BootstrapCluster(c, n.store, n.store, n.store.Snapshots, n.transport, n.configuration()); err != nil {
			return fmt.Errorf("write the first entry to %s: %w", n.store.Path(), err)
		}
	}
	n.raft, err = raft.NewRaft(c, n.committed, cached, n.store, n.store.Snapshots, n.transport)
	if err != nil {
		return fmt.Errorf("start from %s: %w: a snapshot or the log is damaged; with the other nodes alive, remove this node's whole data directory "+
			"and start it again, it will be sent everything; as a single node, restore the directory from a backup", n.cfg.DataDir, err)
	}
	n.observer = raft.NewObserver(n.observed, true, func(o *raft.Observation) bool {
		switch o.Data.(type) {
		case raft.LeaderObservation, raft.RaftState:
			return true
		}
		return false
	})
	n.raft.RegisterObserver(n.observer)
	n.warnOfOtherPeers(known)
	if members := n.members(); n.cfg.alone() && len(members) > 1 {
		_ = n.raft.Shutdown().Error()
		return fmt.Errorf("%s belongs to a cluster of %d nodes, and this node was told of none: set WR_PEERS or WR_JOIN again, as it was when the node last ran", n.cfg.DataDir, len(members))
	}
	if err := n.claim(known); err != nil {
		_ = n.raft.Shutdown().Error() // the disk's error is the one to report
		return err
	}
	return nil
}

// openStore opens the disk of a node. fail ends the node.
func openStore(cfg Config, fail func(error)) (*disk.Store, error) {
	return disk.Open(cfg.DataDir, disk.Options{
		Logger: raftlog.New(cfg.Logger), Limit: cfg.Timing.Disk, Fail: fail, Engine: cfg.engine,
		Check: func(r io.Reader) error {
			_, err := readSnapshot(r, max(FeatureLevel, cfg.FeatureLevel))
			return err
		},
	})
}

// newPort makes the node's cluster port without opening it.
func (n *Node) newPort() (*peer.Port, error) {
	c := peer.Config{
		Node: n.self.ID, Address: n.self.Address, Secret: n.cfg.Secret, Timeout: n.cfg.Timing.RPC,
		Dial: n.cfg.Dial, NodeAt: n.nodeAt, Cluster: func() [16]byte { return n.allegiance.cluster() },
		Sought:   func(by string) { n.guard.sought.Store(&by) },
		Version1: func() bool { return n.fsm.identity.Load().level <= 1 },
		Logger:   n.log, Registerer: n.cfg.Registerer,
	}
	if !n.cfg.alone() {
		c.TLS = n.cfg.TLS
	}
	return peer.New(c)
}

func (n *Node) openTransport() error {
	if n.cfg.alone() {
		_, n.transport = raft.NewInmemTransport(raft.ServerAddress(n.self.Address))
		return nil
	}
	listen := n.cfg.Listen
	if listen == "" {
		listen = n.self.Address
	}
	addresses := peer.Addresses{}
	for _, p := range n.cfg.Peers {
		addresses[raft.ServerID(p.ID)] = raft.ServerAddress(p.Address)
	}
	over, err := n.port.Listen(listen, addresses)
	if err != nil {
		return err
	}
	t := guardedTransport{Transport: over, guard: n.guard}
	if !n.guard.lifted.Load() {
		t.messages = make(chan raft.RPC)
		n.wg.Go(func() { t.filter(n.ctx) })
	}
	n.transport = t
	return nil
}

// configuration returns the first configuration of a cluster. It is the same on every node that has
// the same peers.
func (n *Node) configuration() raft.Configuration {
	peers := n.cfg.Peers
	if len(peers) == 0 {
		peers = []Peer{n.self}
	}
	peers = slices.SortedFunc(slices.Values(peers), func(a, b Peer) int { return strings.Compare(a.ID, b.ID) })
	var c raft.Configuration
	for _, p := range peers {
		c.Servers = append(c.Servers, raft.Server{Suffrage: raft.Voter, ID: raft.ServerID(p.ID), Address: raft.ServerAddress(p.Address)})
	}
	return c
}

// warnOfOtherPeers logs a warning when WR_PEERS names nodes that are not members, or no longer. The
// data directory counts, because it holds what the cluster has agreed on. Members that are not in
// WR_PEERS have joined later.
func (n *Node) warnOfOtherPeers(known bool) {
	members := n.members()
	if !known || len(n.cfg.Peers) == 0 {
		return
	}
	var gone []string
	for _, p := range n.cfg.Peers {
		if !slices.ContainsFunc(members, func(s raft.Server) bool { return string(s.ID) == p.ID }) {
			gone = append(gone, p.ID)
		}
	}
	if len(gone) > 0 {
		n.log.Warn("WR_PEERS names nodes that are no members; the data directory counts", "no_members", gone, "dir", n.cfg.DataDir)
	}
}

// nodeAt returns the member at an address. It returns "" when none is known there: the address may
// be that of a node that is joining, or of the member that this node asks to join.
func (n *Node) nodeAt(address string) string {
	for _, p := range n.cfg.Peers {
		if p.Address == address {
			return p.ID
		}
	}
	select {
	case <-n.opened:
	default:
		return ""
	}
	for _, s := range n.members() {
		if n.addressOf(string(s.ID), string(s.Address)) == address {
			return string(s.ID)
		}
	}
	return ""
}

// addressOf returns the address of a member: the one in WR_PEERS, or else the one that the member
// gave.
func (n *Node) addressOf(id, address string) string {
	for _, p := range n.cfg.Peers {
		if p.ID == id {
			return p.Address
		}
	}
	return address
}

// members returns the servers of the newest configuration that this node has seen, committed or
// not. Raft itself uses that one. The result is a copy, because the library returns a list that it
// shares with all callers.
func (n *Node) members() []raft.Server {
	future := n.raft.GetConfiguration()
	if future.Error() != nil {
		return nil
	}
	return slices.Clone(future.Configuration().Servers)
}

// voters returns the ids of the members that vote.
func (n *Node) voters() []string {
	var ids []string
	for _, s := range n.members() {
		if s.Suffrage == raft.Voter {
			ids = append(ids, string(s.ID))
		}
	}
	return ids
}

// others returns all members but this node, sorted by id, with the addresses at which they are
// reached.
func (n *Node) others() []Peer {
	var all []Peer
	for _, s := range n.members() {
		if id := string(s.ID); id != n.self.ID {
			all = append(all, Peer{id, n.addressOf(id, string(s.Address))})
		}
	}
	slices.SortFunc(all, func(a, b Peer) int { return strings.Compare(a.ID, b.ID) })
	return all
}
