package cluster

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/openwaitingroom/owr/queue"
)

const (
	// maxEntry is the highest number of commands in one entry. That is 63 KB, small enough not to
	// delay a heartbeat behind it.
	maxEntry = 3000
	// maxPending is the highest number of commands that may wait on one node. Above it callers get
	// ErrBusy.
	maxPending = 200_000
	// leaderless is how long submissions wait for a new leader. After that they get ErrNoLeader at
	// once. An election takes less time.
	leaderless = 2 * time.Second
	// retryPause is the pause before a batch is sent again after it met no leader, or one that is
	// not ready yet.
	retryPause = 15 * time.Millisecond
	// After a batch of crowded submissions or more, the next one gathers for gatherPause. A commit
	// costs the same system calls whatever its size, so fewer commits leave more CPU for requests.
	crowded     = 32
	gatherPause = 4 * time.Millisecond
)

// A submission holds commands of one room that belong together, and where the outcome goes. With a
// context it goes to done, until ctx ends. With a callback it goes to then, until a time.
type submission struct {
	room     queue.RoomID
	commands []queue.Command
	ctx      context.Context
	done     chan outcome // holds one
	leaves   []int        // indexes of the leave commands whose visitors this replica knew at submission
	resent   bool         // it was sent before, and its fate is unknown

	then  func(outcome)
	until time.Time
}

// wanted reports whether the submitter still waits for the outcome.
func (s *submission) wanted() bool {
	if s.then != nil {
		return time.Now().Before(s.until)
	}
	return s.ctx.Err() == nil
}

func (s *submission) end(o outcome) {
	if s.then != nil {
		s.then(o)
		return
	}
	s.done <- o
}

// settle corrects the answer to a leave command that was sent twice. Most likely the first one was
// carried out and its answer was lost. Then the second one finds no visitor, although there was one
// when the caller asked.
func (s *submission) settle(decisions []queue.Decision) {
	if !s.resent {
		return
	}
	for _, i := range s.leaves {
		if decisions[i].Refusal == queue.NoVisitor {
			decisions[i].Refusal = queue.Granted
		}
	}
}

type outcome struct {
	decisions []queue.Decision
	err       error
}

// A batcher collects the commands of all rooms while a batch is in flight, and sends them as the
// next batch when that one is done. So no command waits for a timer when nothing is in flight, and
// under load thousands of commands share one entry.
type batcher struct {
	// send carries out one batch and returns the decisions in the order of the commands. After
	// errNotLeader nothing was done. After any other error the fate of the batch is unknown.
	send func(context.Context, []section) ([]queue.Decision, error)
	// led returns how long no leader has been known; zero when one is known.
	led  func() time.Duration
	size prometheus.Observer // commands per batch
	// knows reports whether this node's replica holds the visitor. nil: the batcher does not check.
	knows func(queue.RoomID, queue.Token) bool

	more chan struct{} // holds one token while submissions are pending

	mu      sync.Mutex
	pending []*submission
	waiting int // commands in pending
	closed  bool
}

func newBatcher(size prometheus.Observer, led func() time.Duration, send func(context.Context, []section) ([]queue.Decision, error)) *batcher {
	return &batcher{send: send, led: led, size: size, more: make(chan struct{}, 1)}
}

// submit waits until the commands have committed, or ctx ends. Commands are idempotent, so a batch
// of unknown fate is sent again until then. Any number of callers.
func (b *batcher) submit(ctx context.Context, room queue.RoomID, commands ...queue.Command) ([]queue.Decision, error) {
	s := &submission{ctx: ctx, room: room, commands: commands, done: make(chan outcome, 1)}
	if err := b.enqueue(s); err != nil {
		return nil, err
	}
	return s.wait()
}

// wait waits for the outcome of a submission that was enqueued with a context.
func (s *submission) wait() ([]queue.Decision, error) {
	select {
	case o := <-s.done:
		return o.decisions, o.err
	case <-s.ctx.Done():
		return nil, s.ctx.Err()
	}
}

// submitAll is submit for commands of several rooms, which share an entry if they fit. The
// decisions are in the order of the commands. After an error some of the commands may have been
// carried out. Any number of callers.
func (b *batcher) submitAll(ctx context.Context, sections []section) ([]queue.Decision, error) {
	if len(sections) == 1 {
		return b.submit(ctx, sections[0].room, sections[0].commands...)
	}
	all := make([]*submission, len(sections))
	for i, part := range sections {
		all[i] = &submission{ctx: ctx, room: part.room, commands: part.commands, done: make(chan outcome, 1)}
	}
	if err := b.enqueue(all...); err != nil {
		return nil, err
	}
	decisions := make([]queue.Decision, 0, count(sections))
	for _, s := range all {
		part, err := s.wait()
		if err != nil {
			return nil, err
		}
		decisions = append(decisions, part...)
	}
	return decisions, nil
}

// submitFunc is submit for callers that cannot wait. Unless it returns an error, it calls then
// once, from a goroutine that must not block. After until it may skip the call. Any number of
// callers.
func (b *batcher) submitFunc(until time.Time, room queue.RoomID, c queue.Command, then func(queue.Decision, error)) error {
	return b.enqueue(&submission{room: room, commands: []queue.Command{c}, until: until, then: func(o outcome) {
		if o.err != nil {
			then(queue.Decision{}, o.err)
			return
		}
		then(o.decisions[0], nil)
	}})
}

// enqueue accepts all of the submissions, or none.
func (b *batcher) enqueue(all ...*submission) error {
	if b.led() > leaderless {
		return ErrNoLeader
	}
	commands := 0
	for _, s := range all {
		commands += len(s.commands)
		for i, c := range s.commands {
			if c.Kind == queue.KindLeave && b.knows != nil && b.knows(s.room, c.Token) {
				s.leaves = append(s.leaves, i)
			}
		}
	}
	b.mu.Lock()
	switch {
	case b.closed:
		b.mu.Unlock()
		return ErrClosed
	case b.waiting+commands > maxPending:
		b.mu.Unlock()
		return ErrBusy
	}
	b.pending = append(b.pending, all...)
	b.waiting += commands
	b.mu.Unlock()
	b.wake()
	return nil
}

func (b *batcher) wake() {
	select {
	case b.more <- struct{}{}:
	default:
	}
}

// idle reports whether no pending submission has a submitter that still waits.
func (b *batcher) idle() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return !slices.ContainsFunc(b.pending, (*submission).wanted)
}

// run sends batch after batch until ctx ends. Then it answers all pending submissions with
// ErrClosed.
func (b *batcher) run(ctx context.Context) {
	defer b.shut()
	for {
		select {
		case <-b.more:
		case <-ctx.Done():
			return
		}
		batch := b.take()
		if len(batch) == 0 {
			continue
		}
		sections := sectionsOf(batch)
		b.size.Observe(float64(count(sections)))
		decisions, err := b.send(ctx, sections)
		if err == nil {
			answer(batch, decisions)
			if len(batch) >= crowded && len(batch) < maxEntry/2 {
				time.Sleep(gatherPause)
			}
			continue
		}
		if !errors.Is(err, errNotLeader) {
			for _, s := range batch {
				s.resent = true
			}
		}
		b.again(ctx, batch)
	}
}

// sectionsOf returns the commands of a batch, one section per room. take has sorted the batch by
// room.
func sectionsOf(batch []*submission) (sections []section) {
	for _, s := range batch {
		if last := len(sections) - 1; last >= 0 && sections[last].room == s.room {
			sections[last].commands = append(sections[last].commands, s.commands...)
			continue
		}
		sections = append(sections, section{s.room, slices.Clone(s.commands)})
	}
	return sections
}

// answer gives each submission of a batch its decisions.
func answer(batch []*submission, decisions []queue.Decision) {
	for _, s := range batch {
		n := len(s.commands)
		s.settle(decisions[:n:n])
		s.end(outcome{decisions: decisions[:n:n]})
		decisions = decisions[n:]
	}
}

// take removes the submissions of the next batch from pending. It never splits a submission, and
// drops those that no submitter waits for. They are ordered by room, and within a room by arrival.
func (b *batcher) take() []*submission {
	b.mu.Lock()
	defer b.mu.Unlock()
	var batch []*submission
	size, n := 0, 0
	for _, s := range b.pending {
		if size > 0 && size+len(s.commands) > maxEntry {
			break
		}
		n++
		b.waiting -= len(s.commands)
		if s.wanted() {
			batch = append(batch, s)
			size += len(s.commands)
		}
	}
	rest := copy(b.pending, b.pending[n:])
	clear(b.pending[rest:])
	b.pending = b.pending[:rest]
	if rest > 0 {
		b.wake()
	}
	if byRoom := func(a, b *submission) int { return cmp.Compare(a.room, b.room) }; !slices.IsSortedFunc(batch, byRoom) {
		slices.SortStableFunc(batch, byRoom)
	}
	return batch
}

// again puts a batch back at the front of pending after a pause. If there has been no leader for
// too long, it ends the batch with ErrNoLeader instead.
func (b *batcher) again(ctx context.Context, batch []*submission) {
	if b.giveUp(batch) {
		return
	}
	select {
	case <-time.After(retryPause):
	case <-ctx.Done():
	}
	b.putBack(batch)
}

// giveUp ends a batch with ErrNoLeader if there has been no leader for too long, and reports
// whether it did.
func (b *batcher) giveUp(batch []*submission) bool {
	if b.led() <= leaderless {
		return false
	}
	for _, s := range batch {
		s.end(outcome{err: ErrNoLeader})
	}
	return true
}

// putBack puts a batch back at the front of pending.
func (b *batcher) putBack(batch []*submission) {
	b.mu.Lock()
	b.pending = append(batch, b.pending...)
	for _, s := range batch {
		b.waiting += len(s.commands)
	}
	b.mu.Unlock()
	b.wake()
}

func (b *batcher) shut() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.closed = true
	for _, s := range b.pending {
		s.end(outcome{err: ErrClosed})
	}
	b.pending, b.waiting = nil, 0
}
