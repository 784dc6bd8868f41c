package cluster

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"github.com/openwaitingroom/owr/cluster/disk"
	"github.com/openwaitingroom/owr/cluster/peer"
)

// A node that has lost its data directory has forgotten its votes and the entries that it
// acknowledged. Raft relies on both. With its empty log, such a node could vote for a candidate
// that lacks entries which it once helped to commit. It could also vote twice in one term, and so
// help to elect a second leader. Raft cannot distinguish it from a node that starts for the first
// time. So a node that starts with an empty directory takes part in nothing until it has found out
// which of the two it is:
//
//   - If the cluster is new, there is nothing to forget. The cluster is new if a majority,
//     including this node, is still in the first term, and no node in reach is in a later one. Also,
//     no member of a cluster may have connected to this node: members that joined later are not
//     among its peers, and know it. The node may then vote.
//   - Otherwise the node waits until it reaches enough nodes that remember their promises. Every
//     promise of this node was made as part of a majority. So it needs at least one other member of
//     every such majority: with three voters both others, with five voters three of the four
//     others. The highest term that they know is at least as high as the term of any promise. The
//     node accepts entries and snapshots from leaders of that term and of later ones. The logs of
//     these leaders hold everything that was committed, because no node that elected them had
//     forgotten anything.
//   - The node does not vote or stand for election yet. First it must have committed everything
//     that the leader had when the node first asked it. By then it has every entry that it once
//     acknowledged. It votes only in later terms: for the current term it stores a vote for a
//     candidate that does not exist. With two voters, the other one cannot lead without this node,
//     and holds everything that was committed. So there this node may vote at once, in later terms.
//
// Viewstamped Replication lets replicas without a disk recover in this way. That method has one
// known fault: an old vote of this node may still be on its way to a candidate that the node has
// not asked. This can happen with four or more voters. A candidate waits for votes for a limited
// time only, so the node waits here for the same time (voteHold).
//
// A node that joins (WR_JOIN) does not know any voters to ask. It takes part in nothing until a
// leader has it as a member without a vote, because the node or an operator has asked for that.
// From then on no node relies on old promises of this node. It accepts entries and snapshots from
// that leader and from later ones. If the leader has it as a voter, the leader refuses, until an
// operator has removed the node.
//
// A cluster of three does not survive the loss of two data directories at once. While the third
// node is in reach, the two others wait for an operator, because the third one holds the remaining
// data.

// An amnesiaGuard says what a node may take part in. Any number of callers.
type amnesiaGuard struct {
	node   *Node
	lifted atomic.Bool                    // the node takes part in everything; this never changes back
	from   atomic.Uint64                  // before that it hears leaders of this term and of later ones; 0: none
	heard  atomic.Pointer[raft.RPCHeader] // of the last message of a leader that was not taken; nil: there was none

	// A member of a cluster that connects to this node, which has no cluster: it is a member there,
	// and has forgotten that. nil: there was none.
	sought atomic.Pointer[string]

	differs time.Time // since when others have had other peers: see found; recall only
}

var errForgotten = errors.New("this node's data directory was empty: it takes no part until it holds what the others hold")

// takes reports whether Raft may see a message of another node.
func (g *amnesiaGuard) takes(message any) bool {
	if g.lifted.Load() {
		return true
	}
	from := g.from.Load()
	switch message := message.(type) {
	case *raft.AppendEntriesRequest:
		if from == 0 {
			g.heard.Store(&message.RPCHeader)
		}
		return from != 0 && message.Term >= from
	case *raft.InstallSnapshotRequest:
		return from != 0 && message.Term >= from
	}
	return false
}

// keyForgotten is the key on disk that says whether the guard is active. A data directory without
// this key is older than the guard, and has not forgotten anything.
var keyForgotten = []byte("owr-forgotten")

var forgotten, remembered = []byte("1"), []byte("0")

// nobody is the candidate in the vote that the node stores when the guard is lifted. No real
// candidate has this address.
var nobody = []byte("owr: nobody")

// open reads whether the guard is active. It is called before the first entry is written to an
// empty directory. So a node that is killed at any moment after that still knows.
func (g *amnesiaGuard) open(known bool) error {
	n := g.node
	if len(n.cfg.Peers) < 2 && !n.cfg.joins() {
		g.lifted.Store(true) // a node alone makes no promises to other nodes
		return nil
	}
	if !known {
		return n.store.Set(keyForgotten, forgotten)
	}
	value, err := n.store.Get(keyForgotten)
	if err != nil && !errors.Is(err, raftboltdb.ErrKeyNotFound) {
		return err
	}
	g.lifted.Store(string(value) != string(forgotten))
	return nil
}

// A guardedTransport is Raft's transport behind the guard. Until the guard is lifted, Raft gets
// only some of the incoming messages, and cannot ask for votes.
type guardedTransport struct {
	*peer.Transport
	guard    *amnesiaGuard
	messages chan raft.RPC // what Raft sees, when the guard was up at the start; nil: everything
}

// Consumer implements raft.Transport.
func (t guardedTransport) Consumer() <-chan raft.RPC {
	if t.messages != nil {
		return t.messages
	}
	return t.Transport.Consumer()
}

// RequestVote implements raft.Transport.
func (t guardedTransport) RequestVote(id raft.ServerID, address raft.ServerAddress, request *raft.RequestVoteRequest, answer *raft.RequestVoteResponse) error {
	if !t.guard.lifted.Load() {
		return errForgotten
	}
	return t.Transport.RequestVote(id, address, request, answer)
}

// RequestPreVote implements raft.WithPreVote.
func (t guardedTransport) RequestPreVote(id raft.ServerID, address raft.ServerAddress, request *raft.RequestPreVoteRequest, answer *raft.RequestPreVoteResponse) error {
	if !t.guard.lifted.Load() {
		return errForgotten
	}
	return t.Transport.RequestPreVote(id, address, request, answer)
}

// filter passes Raft the messages that the guard allows, until ctx ends.
func (t guardedTransport) filter(ctx context.Context) {
	for {
		select {
		case rpc := <-t.Transport.Consumer():
			if !t.guard.takes(rpc.Command) {
				if rpc.Reader != nil {
					_, _ = io.Copy(io.Discard, rpc.Reader) // a snapshot: the next message comes behind it
				}
				rpc.Respond(nil, errForgotten)
				continue
			}
			select {
			case t.messages <- rpc:
			case <-ctx.Done():
				return
			}
		case <-ctx.Done():
			return
		}
	}
}

const recallEvery = 100 * time.Millisecond

// startGrace is how far apart the nodes of a new cluster may start without a warning in the log.
const startGrace = 30 * time.Second

// recall asks the other voters until the guard can be lifted, or ctx ends.
func (g *amnesiaGuard) recall(ctx context.Context) {
	n := g.node
	tick := time.NewTicker(recallEvery)
	defer tick.Stop()
	begun := time.Now()
	var leader about // the first answer of the newest leader's term
	for said, saidAt := "", slog.LevelInfo; ; {
		own, err := n.membership.about()
		if err != nil {
			return // the store has ended the node
		}
		answers := n.membership.askPeers(ctx)
		if ctx.Err() != nil {
			return
		}
		founds, from := judge(len(n.cfg.Peers), own, answers)
		waits := ""
		if founds {
			if waits, err = g.found(begun, answers); err != nil {
				n.fail(err)
				return
			}
		}
		if founds && waits == "" {
			if n.store.Set(keyForgotten, remembered) == nil {
				g.lifted.Store(true)
				n.notePeers()
				n.log.Info("bootstrapping a new cluster")
			}
			return
		}
		if from > g.from.Load() {
			g.from.Store(from)
		}
		for _, a := range answers {
			if a.leads && g.from.Load() != 0 && a.term >= g.from.Load() && a.term > leader.term {
				leader = a
			}
		}
		// Nobody can lead without this node's vote, and the other node holds everything that
		// committed.
		alone := from != 0 && len(n.cfg.Peers) == 2
		if alone || leader.term != 0 && n.raft.CommitIndex() >= leader.last && time.Since(begun) >= g.voteHold() {
			if remember(n.store, max(g.from.Load(), n.store.Term())) == nil {
				g.lifted.Store(true)
				n.notePeers()
				n.log.Info("this node has caught up and votes from now on", "term", n.store.Term(), "index", leader.last)
			}
			return
		}
		level := slog.LevelInfo
		if time.Since(begun) > startGrace {
			level = slog.LevelWarn
		}
		if reason := cmp.Or(waits, g.waitsFor(answers)); reason != said || level != saidAt {
			said, saidAt = reason, level
			n.log.Log(ctx, level, "empty data directory: this node does not vote yet", "dir", n.cfg.DataDir, "reason", reason)
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}

// welcomed is called when a leader has this node as a member without a vote. The member at address
// is that leader, or has heard about the membership from that leader. So its term is that leader's
// term or a later one.
func (g *amnesiaGuard) welcomed(ctx context.Context, address string) error {
	if g.lifted.Load() {
		return nil
	}
	c := g.node.port.Client(0)
	defer c.Close()
	reply, err := c.Call(ctx, address, frameAbout, nil)
	var a about
	var refused peer.RemoteError
	switch {
	case errors.As(err, &refused): // its version does not know the question
	case err != nil:
		return err
	default:
		if a, err = decodeAbout(reply); err != nil {
			return err
		}
	}
	g.from.Store(max(a.term, 1))
	return nil
}

// settleIn lifts the guard of a node that joins. Two things must have happened before: a leader has
// welcomed the node, and the node has received an entry or a snapshot that names the members.
func (g *amnesiaGuard) settleIn(ctx context.Context) {
	n := g.node
	tick := time.NewTicker(recallEvery)
	defer tick.Stop()
	begun, said := time.Now(), false
	for {
		// Join logs the reason for a node that is outside.
		if !said && g.from.Load() == 0 && !n.membership.outside() && time.Since(begun) > staleContact {
			said = true
			n.log.Warn("this node has lost its data and is still listed as a voter: remove the member, empty the directory, and start it again",
				"dir", n.cfg.DataDir)
		}
		if header := g.heard.Load(); header != nil && g.from.Load() == 0 {
			g.askIfWelcome(ctx, string(n.transport.DecodePeer(header.Addr)))
		}
		if g.from.Load() != 0 && len(n.members()) > 0 && remember(n.store, max(g.from.Load(), n.store.Term())) == nil {
			g.lifted.Store(true)
			return
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}

// askIfWelcome asks a leader that sends entries to this node whether this node is a member without
// a vote. After an error it is called again.
func (g *amnesiaGuard) askIfWelcome(ctx context.Context, address string) {
	c := g.node.port.Client(0)
	defer c.Close()
	var m Membership
	reply, err := c.Call(ctx, address, frameMembers, nil)
	if err != nil || json.Unmarshal(reply, &m) != nil || m.By != m.Leader {
		return
	}
	for _, member := range m.Members {
		if member.ID == g.node.self.ID && !member.Voter {
			_ = g.welcomed(ctx, address) // the next tick asks again
		}
	}
}

// judge decides from what a node knows about itself and about others. founds reports whether the
// node is part of a new cluster. If not, from is the first term whose leaders it may follow; 0:
// none yet.
func judge(voters int, own about, others map[string]about) (founds bool, from uint64) {
	blank, remember, happened := 0, 0, false
	if own.term <= 1 {
		blank++
	} else {
		happened = true
	}
	highest := uint64(0)
	for _, a := range others {
		switch {
		case a.term <= 1: // the first entry is written in term 1; to vote is to be in a later one
			blank++
		case a.remembers:
			remember++
			highest = max(highest, a.term)
			happened = true
		default:
			happened = true
		}
	}
	quorum := voters/2 + 1
	if !happened && blank >= quorum {
		return true, 0
	}
	if remember < voters-quorum+1 {
		return false, 0
	}
	return false, highest
}

// remember lifts the guard on disk. It writes the vote for the current term first, and then the
// mark.
func remember(s *disk.Store, term uint64) error {
	if err := s.Vote(term, nobody); err != nil {
		return err
	}
	return s.Set(keyForgotten, remembered)
}

// voteHold is how long an unknown candidate may still count on an old vote of this node: the
// longest wait for votes, plus the time for the message. With three voters the node has heard from
// all candidates.
func (g *amnesiaGuard) voteHold() time.Duration {
	n := g.node
	if len(n.cfg.Peers) <= 3 {
		return 0
	}
	return 4*n.cfg.Timing.Heartbeat + n.cfg.Timing.RPC
}

// waitsFor returns the reason why the guard is still up.
func (g *amnesiaGuard) waitsFor(answers map[string]about) string {
	n := g.node
	if g.from.Load() != 0 {
		return "catching up with the leader"
	}
	var missing []string
	for _, p := range n.cfg.Peers {
		if a, ok := answers[p.ID]; p.ID != n.self.ID && (!ok || !a.remembers) {
			missing = append(missing, p.ID)
		}
	}
	return "waiting for peers: " + strings.Join(missing, ", ")
}
