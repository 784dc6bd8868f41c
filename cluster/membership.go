package cluster

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/openwaitingroom/owr/cluster/peer"
	"github.com/openwaitingroom/owr/internal/audit"
)

// The membership changes by one member at a time. Any node can be asked; the leader carries the
// change out. Raft accepts a change only on top of the configuration for which it was decided. If
// another change commits first, the leader decides again.

// A membership asks the leader for changes, or carries them out if this node leads.
type membership struct {
	node    *Node
	leaving atomic.Bool // this node has asked to be removed, because it ends: see Leave
}

// ErrRemoved ends a node that is no longer a member.
var ErrRemoved = errors.New("this node was removed from the cluster")

// A RefusedError is the reason why a change was not made. Nothing was done.
type RefusedError struct {
	Reason  string // names the member, and says what to do
	Unknown bool   // there is no such member, key, room or visitor
	Code    string // one of the codes below for a program; empty: it has no more to do than to show Reason
	Current string // with CodeChanged: the room's tag now, see Room.Tag
}

// The values of RefusedError.Code. They are the codes of the admin API.
const (
	CodeWouldLoseMajority = "would_lose_majority"
	CodeLastKey           = "last_key"
	CodeFeatureLevel      = "needs_feature_level" // some node is too old
	CodeChanged           = "changed_meanwhile"   // the room has another tag than the change needs
)

func (e *RefusedError) Error() string { return e.Reason }

func refusef(format string, args ...any) error {
	return &RefusedError{Reason: fmt.Sprintf(format, args...)}
}

// These are the kinds of membership changes.
const (
	opJoin     = "join"
	opPromote  = "promote"
	opRemove   = "remove"
	opTransfer = "transfer"
)

// A change is one request, in the form that travels to the leader.
type change struct {
	Op        string `json:"op"`
	ID        string `json:"id"`
	Address   string `json:"address,omitempty"`   // of the node that joins
	Edge      bool   `json:"edge,omitempty"`      // the node that joins has to be an edge node
	Forwarded bool   `json:"forwarded,omitempty"` // a member has forwarded it, so it must not be forwarded again
	DryRun    bool   `json:"dry_run,omitempty"`   // only say whether it could be made
	Order     *order `json:"order,omitempty"`     // who asks; nil: the leader itself, or a node that joins
}

// errOvertaken says that nothing was done, because another membership change came first.
var errOvertaken = errors.New("the members have changed meanwhile")

// Join adds a running node as a member without a vote. The node must have been started to join, and
// waits for that. Unless it is an edge node, it becomes a voter by itself once it has kept up for
// Timing.Stable. If edge is set, it must be an edge node. Joining twice does no harm.
//
// Join and the other changes return a *RefusedError when nothing was done, ErrNoLeader, the error
// of ctx, or an error that leaves open what happened.
func (m *membership) Join(ctx context.Context, id, address string, edge bool) error {
	return m.change(ctx, change{Op: opJoin, ID: id, Address: address, Edge: edge})
}

// Promote gives a member its vote without waiting for Timing.Stable. The member must be in reach
// and must not lag.
func (m *membership) Promote(ctx context.Context, id string) error {
	return m.change(ctx, change{Op: opPromote, ID: id})
}

// Remove removes a member from the cluster. The member's process ends by itself as soon as it hears
// of the removal. A removal is refused if the voters in reach would be no majority afterwards. A
// leader hands leadership over before it is removed.
func (m *membership) Remove(ctx context.Context, id string) error {
	return m.change(ctx, change{Op: opRemove, ID: id})
}

// Transfer hands leadership to the voter with this id. If id is empty, it takes the voter with the
// newest log. It returns once another node leads.
func (m *membership) Transfer(ctx context.Context, id string) error {
	return m.change(ctx, change{Op: opTransfer, ID: id})
}

// changePause is the time before a change is tried again.
const changePause = 50 * time.Millisecond

// changeTime is the longest time that the leader works on one change.
func (m *membership) changeTime() time.Duration { return 2 * m.node.cfg.Timing.RPC }

// change sends a change to the leader, or carries it out if this node leads.
func (m *membership) change(ctx context.Context, c change) error {
	n := m.node
	if n.cfg.alone() {
		return refusef("%s has no cluster port, so nothing can be changed here: start it with WR_PEERS=%s=HOST:PORT, itself alone, and others can join it", n.self.ID, n.self.ID)
	}
	if _, asked := audit.From(ctx); asked {
		c.Order = n.newOrder(ctx)
	}
	for {
		err := m.changeOnce(ctx, c)
		switch {
		case err == nil:
			return nil
		case !errors.Is(err, errNotLeader) && !errors.Is(err, errOvertaken):
			return err
		case n.leader.missing() > leaderless:
			return ErrNoLeader
		}
		select {
		case <-time.After(changePause):
		case <-ctx.Done():
			return fmt.Errorf("%w: %w", ctx.Err(), err)
		}
	}
}

func (m *membership) changeOnce(ctx context.Context, c change) error {
	if m.node.leading.Load() != 0 {
		return m.carryOut(ctx, c)
	}
	address, _ := m.node.leader.reach()
	if address == "" || c.Forwarded {
		return errNotLeader
	}
	c.Forwarded = true
	return m.ask(ctx, address, c)
}

// carryOut makes one change on the leader. After errNotLeader and errOvertaken nothing was done,
// and the change can be tried again.
func (m *membership) carryOut(ctx context.Context, c change) error {
	n := m.node
	select {
	case n.changing <- struct{}{}:
		defer func() { <-n.changing }()
	case <-ctx.Done():
		return ctx.Err()
	}
	if n.leading.Load() == 0 {
		return errNotLeader
	}
	servers, index, _ := n.committed.newest()
	before := m.words(&c)
	var err error
	switch c.Op {
	case opJoin:
		err = m.carryOutJoin(ctx, c, servers, index)
	case opPromote:
		err = m.carryOutPromotion(ctx, c, servers, index)
	case opRemove:
		err = m.carryOutRemoval(ctx, c, servers, index)
	case opTransfer:
		err = m.carryOutTransfer(ctx, c, servers)
	default:
		return refusef("this node does not know the change %q: it runs another version of owr", c.Op)
	}
	if refused := (*RefusedError)(nil); errors.As(err, &refused) {
		n.log.Warn("a change of members is refused", "change", c.Op, "member", c.ID, "err", err)
	}
	if errors.Is(err, errRehearsed) {
		return nil
	}
	if err == nil {
		m.record(ctx, &c, before)
	}
	return err
}

func (m *membership) carryOutJoin(ctx context.Context, c change, servers []raft.Server, index uint64) error {
	n := m.node
	if c.ID == "" {
		return refusef("the node that joins has no id")
	}
	if host, _, err := net.SplitHostPort(c.Address); err != nil || host == "" {
		return refusef("%q, the address of %s, is not HOST:PORT", c.Address, c.ID)
	}
	for _, s := range servers {
		id, address := string(s.ID), n.addressOf(string(s.ID), string(s.Address))
		switch same := address == c.Address; {
		case id == c.ID && same && s.Suffrage == raft.Voter:
			// The node asks because its directory is empty. It has forgotten its promises, so it
			// must not continue to vote (see amnesiaGuard).
			return refusef("%s at %s is a voter already. A node that lost its data directory can not vote on as if it remembered: remove it, "+
				"`owr cluster remove %s`, then let it join again", id, address, id)
		case id == c.ID && same:
			return nil
		case id == c.ID:
			return refusef("%s is a member already, at %s: give the node that joins from %s another WR_NODE_ID, or remove the member first", id, address, c.Address)
		case same:
			return refusef("%s is the address of %s already: the node %s needs one of its own, WR_CLUSTER_ADVERTISE", c.Address, id, c.ID)
		}
	}
	if known := n.addressOf(c.ID, c.Address); known != c.Address {
		return refusef("WR_PEERS has %s at %s, not at %s: give the node that joins another WR_NODE_ID", c.ID, known, c.Address)
	}
	if err := m.checkNewcomer(ctx, c); err != nil {
		return err
	}
	if c.DryRun {
		return errRehearsed
	}
	if err := settle(n.raft.AddNonvoter(raft.ServerID(c.ID), raft.ServerAddress(c.Address), index, enqueue)); err != nil {
		return err
	}
	n.log.Info("a member has joined", "member", c.ID, "address", c.Address, "votes", false)
	return nil
}

// checkNewcomer asks the joining node for its id. This finds a wrong address, or a node that
// belongs to another cluster, before the cluster counts on the node.
func (m *membership) checkNewcomer(ctx context.Context, c change) error {
	n := m.node
	client := n.port.Client(n.cfg.Timing.RPC / 2)
	defer client.Close()
	said, err := n.pings.ask(ctx, client, c.Address)
	switch {
	case errors.Is(err, peer.ErrOtherCluster):
		return refusef("%s at %s has been part of another cluster: empty its WR_DATA_DIR and start it with WR_JOIN (%v)", c.ID, c.Address, err)
	case err != nil:
		return refusef("%s can not be reached at %s: it has to run, with WR_JOIN set, and that has to be its WR_CLUSTER_ADVERTISE (%v)", c.ID, c.Address, err)
	case said.id != c.ID:
		return refusef("the node at %s is %s and not %s", c.Address, said.id, c.ID)
	case said.placed:
		return refusef("%s at %s belongs to a cluster already: empty its WR_DATA_DIR and start it with WR_JOIN", c.ID, c.Address)
	case c.Edge && said.wants:
		return refusef("%s asks to become a voter: start it with WR_ROLE=edge, or let it join as one", c.ID)
	}
	return nil
}

func (m *membership) carryOutPromotion(ctx context.Context, c change, servers []raft.Server, index uint64) error {
	n, id := m.node, c.ID
	s, err := find(servers, id)
	if err != nil || s.Suffrage == raft.Voter {
		return err
	}
	said, err := m.reach(ctx, s)
	switch {
	case err != nil:
		return refusef("%s does not answer, and a voter that is down brings the cluster nearer to its end: %v", id, err)
	case !said.wants:
		return refusef("%s is an edge node and never votes: start it with WR_ROLE=voter first", id)
	}
	if behind := lag(n.fsm.applied.load(), said.applied); behind > closeBehind {
		return refusef("%s is %d entries behind: wait until it has caught up", id, behind)
	}
	if c.DryRun {
		return errRehearsed
	}
	// The voters in reach are a majority, otherwise nothing could change at all. With one more
	// voter in reach they stay a majority.
	if err := settle(n.raft.AddVoter(s.ID, s.Address, index, enqueue)); err != nil {
		return err
	}
	n.log.Info("a member votes now", "member", id)
	return nil
}

func (m *membership) carryOutRemoval(ctx context.Context, c change, servers []raft.Server, index uint64) error {
	n, id := m.node, c.ID
	s, err := find(servers, id)
	if err != nil {
		return err
	}
	if s.Suffrage == raft.Voter {
		switch voters, up := m.quorum(ctx, servers, id); {
		case voters == 0:
			return &RefusedError{Code: CodeWouldLoseMajority, Reason: id + " is the only voter: without it there is no cluster. End the process instead"}
		case up < majority(voters):
			return &RefusedError{Code: CodeWouldLoseMajority, Reason: fmt.Sprintf("without %s there would be %d voters and %d of them in reach, "+
				"too few for a majority of %d: bring those back that are down, or remove them first", id, voters, up, majority(voters))}
		}
	}
	if c.DryRun {
		return errRehearsed
	}
	if id == n.self.ID {
		// Raft allows a leader to remove itself, but then there is no leader until an election.
		if err := m.handTo(ctx, ""); err != nil {
			return fmt.Errorf("hand leadership over before the removal: %w", err)
		}
		return errNotLeader // the caller then asks the next leader
	}
	if err := settle(n.raft.RemoveServer(s.ID, index, enqueue)); err != nil {
		return err
	}
	n.log.Info("a member was removed", "member", id, "address", string(s.Address), "voted", s.Suffrage == raft.Voter)
	return nil
}

func (m *membership) carryOutTransfer(ctx context.Context, c change, servers []raft.Server) error {
	id := c.ID
	if id == "" {
		if voters, up := m.quorum(ctx, servers, m.node.self.ID); voters == 0 || up == 0 {
			return refusef("there is no other voter in reach to lead")
		}
		if c.DryRun {
			return errRehearsed
		}
		return m.handTo(ctx, "")
	}
	if id == m.node.self.ID {
		return nil
	}
	s, err := find(servers, id)
	switch {
	case err != nil:
		return err
	case s.Suffrage != raft.Voter:
		return refusef("%s has no vote and can not lead", id)
	}
	if _, err := m.reach(ctx, s); err != nil {
		return refusef("%s does not answer: %v", id, err)
	}
	if c.DryRun {
		return errRehearsed
	}
	return m.handTo(ctx, id)
}

// handTo hands leadership to one voter, or to any voter when id is "". It returns once another node
// leads.
func (m *membership) handTo(ctx context.Context, id string) error {
	n := m.node
	_, changed := n.leader.reach()
	if err := m.transfer(ctx, id); err != nil {
		return fmt.Errorf("transfer leadership: %w", err)
	}
	for n.raft.State() == raft.Leader || n.leader.missing() > 0 || n.leader.who() == n.self.ID {
		select {
		case <-changed:
			_, changed = n.leader.reach()
		case <-ctx.Done():
			return fmt.Errorf("wait for the next leader: %w", ctx.Err())
		}
	}
	return nil
}

// settle waits for a change of the configuration to commit.
func settle(future raft.IndexFuture) error {
	err := future.Error()
	// The library has no variable for this error.
	if err != nil && strings.HasPrefix(err.Error(), "configuration changed since") {
		return fmt.Errorf("%w: %w", errOvertaken, err)
	}
	if err != nil {
		return unknownFate(err)
	}
	return nil
}

func find(servers []raft.Server, id string) (raft.Server, error) {
	var ids []string
	for _, s := range servers {
		if string(s.ID) == id {
			return s, nil
		}
		ids = append(ids, string(s.ID))
	}
	slices.Sort(ids)
	return raft.Server{}, &RefusedError{Reason: fmt.Sprintf("%q is no member: there are %s", id, strings.Join(ids, ", ")), Unknown: true}
}

func majority(voters int) int { return voters/2 + 1 }

func lag(ours, theirs uint64) uint64 { return ours - min(ours, theirs) }

// reach pings a member now. The last regular answer may be out of date.
func (m *membership) reach(ctx context.Context, s raft.Server) (pong, error) {
	n := m.node
	c := n.port.Client(n.cfg.Timing.RPC / 2)
	defer c.Close()
	said, err := n.pings.ask(ctx, c, n.addressOf(string(s.ID), string(s.Address)))
	if err == nil && said.id != string(s.ID) {
		err = fmt.Errorf("the node there is %s", said.id)
	}
	return said, err
}

// quorum returns the number of voters, not counting the one named by without, and how many of them
// answer. This node counts as one that answers.
func (m *membership) quorum(ctx context.Context, servers []raft.Server, without string) (voters, up int) {
	var wg sync.WaitGroup
	var mu sync.Mutex
	for _, s := range servers {
		if s.Suffrage != raft.Voter || string(s.ID) == without {
			continue
		}
		voters++
		if string(s.ID) == m.node.self.ID {
			mu.Lock()
			up++
			mu.Unlock()
			continue
		}
		wg.Go(func() {
			if _, err := m.reach(ctx, s); err == nil {
				mu.Lock()
				up++
				mu.Unlock()
			}
		})
	}
	wg.Wait()
	return voters, up
}

// --- what the leader does unasked -----------------------------------------------------------

// follow gives members their vote once they have kept up, and removes members without a vote that
// have been away for too long. It ends with ctx, at the end of the term. First it corrects this
// node's address: a node that was the whole cluster may have a cluster port now.
func (m *membership) follow(ctx context.Context) {
	n := m.node
	if n.cfg.alone() {
		return
	}
	m.readdress()
	begun := time.Now()
	tick := time.NewTicker(min(pingEvery, n.cfg.Timing.Stable, n.cfg.Timing.Forget))
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
		servers, _, _ := n.committed.newest()
		for _, s := range servers {
			if s.Suffrage == raft.Voter || ctx.Err() != nil {
				continue
			}
			id, heard := string(s.ID), n.pings.of(string(s.ID))
			last := heard.at
			if last.Before(begun) {
				last = begun // time before this leader's term does not count against the member
			}
			switch {
			case time.Since(last) > n.cfg.Timing.Forget:
				n.log.Warn("removing a non-voter that has been unreachable for too long", "member", id, "away", time.Since(last).Round(time.Second))
				m.tend(ctx, change{Op: opRemove, ID: id})
			case heard.wants && !heard.since.IsZero() && time.Since(heard.since) >= n.cfg.Timing.Stable && time.Since(begun) >= n.cfg.Timing.Stable:
				m.tend(ctx, change{Op: opPromote, ID: id})
			}
		}
	}
}

// tend makes one change that the leader has decided itself. After a refusal follow tries again
// later.
func (m *membership) tend(ctx context.Context, c change) {
	limit, cancel := context.WithTimeout(ctx, m.changeTime())
	defer cancel()
	if err := m.carryOut(limit, c); err != nil && ctx.Err() == nil {
		m.node.log.Debug("a change of members was not made", "change", c.Op, "member", c.ID, "err", err)
	}
}

// readdress corrects this node's own address in the configuration if it is the only member. A node
// that first ran without a cluster port has an address there that no joining node can reach.
func (m *membership) readdress() {
	n := m.node
	servers, index, _ := n.committed.newest()
	if len(servers) != 1 || string(servers[0].Address) == n.self.Address {
		return
	}
	if err := settle(n.raft.AddVoter(servers[0].ID, raft.ServerAddress(n.self.Address), index, enqueue)); err != nil {
		n.log.Warn("cannot update this node's address in the membership", "address", string(servers[0].Address), "err", err)
	}
}
