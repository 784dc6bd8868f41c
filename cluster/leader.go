package cluster

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/openwaitingroom/owr/internal/seal"
	"github.com/openwaitingroom/owr/queue"
)

// A leadership does the work of this node while it leads. It runs one term after the other, and
// writes the entries that only a leader writes.
type leadership struct{ node *Node }

// enqueue is the longest time that an entry may wait until Raft's main loop takes it. The commit
// has no limit here.
const enqueue = 2 * time.Second

// run starts and ends this node's terms as Raft reports them, until the node ends.
func (l *leadership) run() {
	n := l.node
	var wg sync.WaitGroup
	stop := func() {}
	end := func() { // two terms of one node never overlap
		n.leading.Store(0)
		stop()
		wg.Wait()
	}
	defer func() { end() }()
	for {
		select {
		case leads := <-n.notify:
			end()
			if !leads {
				continue
			}
			ctx, cancel := context.WithCancel(n.ctx)
			stop = cancel
			wg.Go(func() {
				defer cancel()
				l.lead(ctx)
			})
		case <-n.ctx.Done():
			return
		}
	}
}

// termPause is the time between two attempts at a term that this node could not hand over.
const termPause = 500 * time.Millisecond

// lead runs the term until it is over. If this node cannot do a leader's work, it hands leadership
// to another node. If there is no other node, or none can be reached, this node tries again.
func (l *leadership) lead(ctx context.Context) {
	n := l.node
	n.transfers.proposed(nil) // refusals of an earlier term do not count
	for {
		err := l.runTerm(ctx)
		n.leading.Store(0)
		if err == nil || ctx.Err() != nil || n.raft.State() != raft.Leader {
			return
		}
		n.log.Warn("stepping down as leader", "err", err)
		if len(n.voters()) > 1 {
			if err := n.membership.transfer(ctx, ""); err != nil && ctx.Err() == nil {
				n.log.Warn("leadership was not handed over", "err", err)
			}
		}
		select {
		case <-time.After(termPause):
		case <-ctx.Done():
			return
		}
	}
}

// runTerm does a leader's work for one term. It returns once the term is over and every job has
// returned.
func (l *leadership) runTerm(ctx context.Context) error {
	n := l.node
	contact := n.raft.LastContact()
	if l.yieldForSpace(ctx) {
		<-ctx.Done()
		return nil
	}
	// After the barrier our table holds all that earlier leaders committed. Deciding before it
	// could hand out slots that are already taken (I1).
	if err := l.taken(n.raft.Barrier(0)); err != nil {
		return fmt.Errorf("barrier: %w", err)
	}
	term := n.raft.CurrentTerm()
	if err := l.beginTerm(contact); err != nil {
		return err
	}
	takeOverLater := l.takeOver(ctx)
	if n.cfg.alone() {
		l.raiseLevel(ctx) // there is nobody to wait for, so a ready node has all features
	}
	n.fresh.Store(true)
	n.leading.Store(term)
	n.batcher.wake()
	n.log.Info("leading", "term", term)

	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var wg sync.WaitGroup
	wg.Go(func() { l.tick(ctx) })
	wg.Go(func() { cancel(l.watchSpace(ctx)) })
	wg.Go(func() { n.membership.follow(ctx) })
	wg.Go(func() { l.raiseLevel(ctx) })
	wg.Go(func() { l.announce(ctx) })
	wg.Go(func() { l.ramp(ctx) })
	if takeOverLater != nil {
		takeOverLater(ctx) // before the mirror writes over the keys of the other room
	}
	for _, job := range n.cfg.Jobs {
		wg.Go(func() { cancel(job(ctx, term)) }) // the first job to return ends the term for all
	}
	wg.Wait()
	return context.Cause(ctx)
}

// beginTerm writes the first entries of a term. The first one does not count the time without a
// leader against any visitor, and holds expiry back (I4). The other entries create what a cluster
// has exactly once, where it is missing.
func (l *leadership) beginTerm(contact time.Time) error {
	n := l.node
	if _, err := l.propose(resumption(n.clock, n.fsm.tables, contact)); err != nil {
		return fmt.Errorf("begin the term: %w", err)
	}
	if id := n.fsm.identity.Load(); id.cluster == (clusterID{}) {
		var random clusterID
		rand.Read(random[:])
		if _, err := l.propose(appendCluster(nil, random)); err != nil {
			return fmt.Errorf("name the cluster: %w", err)
		}
	}
	if id := n.fsm.identity.Load(); len(id.keys) == 0 {
		if _, err := l.propose(appendKey(nil, seal.NewKey(1))); err != nil {
			return fmt.Errorf("make the first key: %w", err)
		}
	}
	if err := l.setBase(); err != nil {
		return fmt.Errorf("set the limits: %w", err)
	}
	return nil
}

// setBase writes the limits from this node's environment as the base limits of every room that
// exists, and of the named rooms. It leaves out limits that the feature level does not know.
func (l *leadership) setBase(named ...queue.RoomID) error {
	n := l.node
	for _, r := range n.fsm.tables.rooms() {
		named = append(named, r.id)
	}
	slices.Sort(named)
	entries := make([][]byte, 0, len(named))
	for _, room := range slices.Compact(named) {
		base := queue.LimitsChange{Level: n.fsm.level(), Room: room, Now: n.clock.now(), Base: true, Set: n.fsm.fields(), Values: n.cfg.Limits}
		entries = append(entries, queue.AppendLimits(nil, base))
	}
	return l.proposeAll(entries)
}

// furnish writes the base limits of rooms that do not exist yet, before the first command changes
// them.
func (l *leadership) furnish(sections []section) error {
	for _, s := range sections {
		if f := l.node.fsm; f.tables.find(s.room) == nil && !f.removed(s.room) {
			if err := l.setBase(s.room); err != nil {
				return fmt.Errorf("set the limits of room %d: %w", s.room, err)
			}
		}
	}
	return nil
}

// resumption returns a new leader's first entry, for all rooms: no visitor could reach a leader for
// that time, so it counts against nobody. contact is when this node last heard from the leader
// before it; zero means never.
func resumption(clock *clusterClock, rooms *tables, contact time.Time) []byte {
	_, last := rooms.newest()
	now, gap := resumeAt(clock, last, contact)
	return newBatch(now, rooms.called(now, queue.Command{Kind: queue.KindResume, Arg: uint32(min(gap, math.MaxInt32))}, nil))
}

// resumeAt returns the time of a new leader's first entry, and the gap: for how long nothing could
// commit before it, in milliseconds. last is the time of the newest entry in any table.
//
// A node that followed a leader continues that leader's clock. So an election never makes cluster
// time jump, whatever this node's own clock says. This node's reading of cluster time may be ahead
// of the old leader's, if that leader was itself ahead of or behind the leader before it. So all
// the time since the newest entry counts as time without a leader, except the part before this node
// last heard from the leader. A difference between clocks then shortens nobody's stay (I4).
//
// After a restart of all nodes there is no such clock. The time is then this node's own clock, if
// that is ahead, and the whole time since the last entry was without a leader.
func resumeAt(clock *clusterClock, last int64, contact time.Time) (now, gap int64) {
	now = max(clock.now(), last)
	if contact.IsZero() {
		now = max(now, clock.wall().UnixMilli())
		if last == 0 {
			return now, 0
		}
		return now, now - last
	}
	idle := max(contact.Sub(clock.heardAt()), 0)
	return now, max(now-last-idle.Milliseconds(), 0)
}

// tick proposes a tick when a deadline has passed, until ctx ends. A check reads one number, and an
// idle cluster writes no entries.
func (l *leadership) tick(ctx context.Context) {
	n := l.node
	timer := time.NewTicker(n.cfg.Timing.Tick)
	defer timer.Stop()
	looks := newLooks(n.clock)
	barrier, end := l.newFlushBarrier(ctx)
	defer end()
	committed := make(chan func(), 1)
	for underWay := false; ; {
		select {
		case <-timer.C:
			looks.look()
		case then := <-committed:
			looks.look()
			underWay = false
			then()
			continue // a proposal that is refused at once is tried again at the next check, not before
		case <-ctx.Done():
			if underWay {
				<-committed
			}
			return
		}
		if underWay {
			continue
		}
		now, command, ok := looks.next(n.fsm.tables.nextDeadline())
		if !ok {
			continue
		}
		sections := n.fsm.tables.called(now, command, barrier.clear)
		if len(sections) == 0 {
			continue
		}
		underWay = true
		go func() { // the checks continue meanwhile: a slow commit must not look like a stop of this process
			begun := n.clock.wall()
			// Do not use the batcher: commands that wait there would change the time that the flush
			// barrier was asked about. The call ends with the commit, or with the leadership.
			_, err := l.proposeAt(now, sections)
			if err != nil && ctx.Err() == nil {
				n.log.Debug("a tick was not carried out", "err", err)
			}
			took := n.clock.wall().Sub(begun)
			committed <- func() { looks.took(command, took, err) }
		}()
	}
}

// looks are the leader's checks of the next deadline. They belong to one goroutine.
type looks struct {
	clock *clusterClock
	last  time.Time
	owed  time.Duration // time that must not count against any visitor, and that no entry has covered yet
}

// maxNap is the longest normal time between two checks. If the time is longer, the leader's process
// or its machine has stopped. During that stop nothing could commit, and perhaps no other node led.
// Signs of life that the other nodes noted meanwhile arrive just after the deadlines that have
// passed, and must count first. So the stop counts against no visitor, as after an election (I4).
// maxNap is well below the grace period of a slot.
const maxNap = 500 * time.Millisecond

func newLooks(clock *clusterClock) *looks { return &looks{clock: clock, last: clock.wall()} }

// look must be called regularly, whatever else is under way: a long time between two calls means
// that this process was stopped.
func (l *looks) look() {
	wall := l.clock.wall()
	if away := wall.Sub(l.last); away > maxNap {
		l.owed += away
	}
	l.last = wall
}

// took reports how long a command from next took to commit or to fail. After a failure nothing was
// done or the term is over, so the time is still owed. A slow tick waited in line with the signs of
// life that arrived meanwhile, as if the leader had been stopped, so its time is owed too. A slow
// resumption is not counted: where all commits are slow, each resumption would cause another one,
// and no visitor would ever expire.
func (l *looks) took(c queue.Command, d time.Duration, err error) {
	switch {
	case c.Kind == queue.KindTick && d > maxNap:
		l.owed = max(l.owed, d) // a stop in that time is part of both
	case c.Kind == queue.KindResume && err != nil:
		l.owed += time.Duration(c.Arg) * time.Millisecond
	}
}

// next returns the command that a check calls for, if any, and the cluster time of the check. due
// is the next deadline; 0 means none.
func (l *looks) next(due int64) (now int64, c queue.Command, ok bool) {
	now = l.clock.now()
	switch {
	case l.owed > 0:
		owed := l.owed
		l.owed = 0
		return now, queue.Command{Kind: queue.KindResume, Arg: uint32(min(owed.Milliseconds(), math.MaxInt32))}, true
	case due != 0 && now >= due:
		return now, queue.Command{Kind: queue.KindTick}, true
	}
	return now, queue.Command{}, false
}

// proposeBatch commits the batcher's commands as one entry.
func (l *leadership) proposeBatch(sections []section) ([]queue.Decision, error) {
	if err := l.furnish(sections); err != nil {
		return nil, err
	}
	return l.proposeAt(l.node.clock.now(), sections)
}

// proposeAt commits one entry of commands. The batcher, the ticks and the announcements call it,
// each of them one call at a time.
func (l *leadership) proposeAt(now int64, sections []section) ([]queue.Decision, error) {
	n := l.node
	term := n.leading.Load()
	entry := newBatch(now, sections)
	if err := n.fsm.mayPropose(entry[0]); err != nil {
		return nil, err
	}
	begun := time.Now()
	future := n.raft.Apply(entry, enqueue)
	if err := l.taken(future); err != nil {
		return nil, unknownFate(err)
	}
	n.metrics.commits.Observe(time.Since(begun).Seconds())
	decisions, ok := future.Response().([]queue.Decision)
	if !ok || len(decisions) != count(sections) {
		return nil, fmt.Errorf("entry %d of %d commands was answered by %T", future.Index(), count(sections), future.Response())
	}
	if n.batcher.idle() { // otherwise the next entry carries the commit index
		n.notices.send(term, future.Index())
	}
	return decisions, nil
}

// propose commits one entry and returns the result of applying it.
func (l *leadership) propose(entry []byte) (any, error) {
	if err := l.node.fsm.mayPropose(entry[0]); err != nil {
		return nil, err
	}
	future := l.node.raft.Apply(entry, enqueue)
	if err := l.taken(future); err != nil {
		return nil, unknownFate(err)
	}
	if err, ok := future.Response().(error); ok {
		return nil, err
	}
	return future.Response(), nil
}

// proposeAll commits entries, all of them in flight at once, and returns the first error.
func (l *leadership) proposeAll(entries [][]byte) error {
	var futures []raft.ApplyFuture
	for _, entry := range entries {
		if err := l.node.fsm.mayPropose(entry[0]); err != nil {
			return err
		}
		futures = append(futures, l.node.raft.Apply(entry, enqueue))
	}
	for _, future := range futures {
		if err := l.taken(future); err != nil {
			return unknownFate(err)
		}
		if err, ok := future.Response().(error); ok {
			return err
		}
	}
	return nil
}

// taken waits for a proposal and returns its error, or raft.ErrRaftShutdown once this node ends.
// The library never answers the future of an entry that has committed but has not reached the state
// machine when Raft shuts down.
func (l *leadership) taken(future raft.Future) error {
	ended := make(chan error, 1)
	go func() { ended <- future.Error() }()
	err := raft.ErrRaftShutdown
	select {
	case err = <-ended:
	case <-l.node.ctx.Done():
	}
	l.node.transfers.proposed(err)
	return err
}

// unknownFate marks the errors after which certainly nothing was done with errNotLeader. After all
// other errors the fate of the proposal is unknown.
func unknownFate(err error) error {
	if errors.Is(err, raft.ErrNotLeader) || errors.Is(err, raft.ErrLeadershipTransferInProgress) {
		return fmt.Errorf("%w: %w", errNotLeader, err)
	}
	return err
}
