// Package mirror copies the tables to Redis, for people and dashboards. The leader writes them, and
// nothing that is read from Redis decides anything (I8).
//
// A term begins with a full pass, which writes the whole table. After that, groups of changes
// follow, each in one script. Redis checks every write by (cluster, term, index), so a leader that
// has lost its term cannot overwrite what its successor has written. The answer to every fault is
// the same: another full pass. If Redis is slow, hangs, is empty or is down, only the mirror's own
// goroutines have to wait.
package mirror

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/logging"

	"github.com/openwaitingroom/owr/queue"
)

const (
	// beatEvery is how often the mirror checks the keys and refreshes the marker when nothing
	// changes.
	beatEvery = time.Second
	// touchEvery is how long touches are collected before they are written. Scores may be three
	// seconds late, and the nodes already use one of them.
	touchEvery = 500 * time.Millisecond
	// tickEvery is the precision of the two times above.
	tickEvery = 250 * time.Millisecond

	// keepChanges is the longest buffer, in changes, that is kept for the next turn.
	keepChanges = 1 << 14

	// These are the limits of the wait after several faults in a row.
	shortestWait = 100 * time.Millisecond
	longestWait  = time.Second
	// longestRest is the longest pause between two full passes.
	longestRest = 5 * time.Second
	// redrawShare limits the time for full passes that only their age makes necessary: they may
	// take one part in redrawShare.
	redrawShare = 50
)

// A Writer is the mirror of one node. One goroutine at a time calls Run. Any goroutine may call
// Status.
type Writer struct {
	cfg     Config
	metrics *metrics

	busy    chan struct{}  // holds one token during a call to Redis, for any room
	closing sync.WaitGroup // counts clients that are being closed, and goroutines that end soon

	mu       sync.Mutex
	painters []*painter // one for each room, the default room first
}

// A painter copies one room. Each room has its own keys and its own marker, so a fault in one room
// does not cause full passes in the others.
type painter struct {
	*Writer
	room   Room
	keys   keys
	health *health

	// The next fields belong to run only.
	litter  []string // temporary keys that a pass could not remove
	foreign sighting
	told    telling
}

// New creates a mirror that does nothing until Run. With an empty Addr it never does anything. It
// does not connect: a Redis that is down is not an error.
func New(cfg Config) (*Writer, error) {
	if err := cfg.validate(); err != nil {
		return nil, err
	}
	cfg = cfg.withDefaults()
	// The library has one logger for the whole process, and reports every failed dial there.
	redis.SetLogger(&logging.VoidLogger{})
	w := &Writer{cfg: cfg, busy: make(chan struct{}, 1)}
	var err error
	if w.metrics, err = newMetrics(cfg, w.Status); err != nil {
		return nil, err
	}
	w.painter(Room{Source: cfg.Source})
	return w, nil
}

// painter returns the painter of that room, and creates it if needed.
func (w *Writer) painter(r Room) *painter {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, p := range w.painters {
		if p.room.Name == r.Name {
			return p
		}
	}
	prefix, log := w.cfg.KeyPrefix, w.cfg.Logger
	if r.Name != "" {
		prefix, log = prefix+r.Name+":", log.With("room", r.Name)
	}
	p := &painter{Writer: w, room: r, keys: newKeys(prefix), health: newHealth(w.metrics, log, w.cfg.Optional)}
	w.painters = append(w.painters, p)
	return p
}

// forget removes the painter of a room that is gone.
func (w *Writer) forget(name string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.painters = slices.DeleteFunc(w.painters, func(p *painter) bool { return p.room.Name == name })
}

// Status returns the state of the mirror, which is the state of the room that is worst off. It
// never waits.
func (w *Writer) Status() Status {
	w.mu.Lock()
	defer w.mu.Unlock()
	all := w.painters[0].health.status()
	all.Enabled = w.cfg.Addr != ""
	for _, p := range w.painters[1:] {
		s := p.health.status()
		if !s.Leading {
			continue
		}
		all.Healthy, all.Behind = all.Healthy && s.Healthy, max(all.Behind, s.Behind)
		all.LastError = cmp.Or(all.LastError, s.LastError)
	}
	return all
}

// Connect returns another client of the same Redis, which the caller closes. It has not connected
// yet.
func (w *Writer) Connect() *redis.Client { return w.cfg.connect() }

// Close waits until all work of the mirror has ended. Call it after the last Run has returned.
func (w *Writer) Close() error {
	w.busy <- struct{}{} // a Run may have left a call behind without waiting for it
	<-w.busy
	w.closing.Wait()
	return nil
}

// Run copies the tables of all rooms while this node leads in term. It returns when ctx ends, with
// its cause, and never because of Redis. It does not wait for an open answer from Redis: the fence
// makes a late write harmless.
func (w *Writer) Run(ctx context.Context, term uint64) error {
	for w.cfg.Addr != "" && ctx.Err() == nil {
		if w.paused() {
			pause(ctx, tickEvery)
			continue
		}
		w.paint(ctx, term)
	}
	<-ctx.Done()
	return context.Cause(ctx)
}

func (w *Writer) paused() bool { return w.cfg.Paused != nil && w.cfg.Paused() }

// paint copies the tables until ctx ends, or until there is a pause.
func (w *Writer) paint(ctx context.Context, term uint64) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if w.cfg.Paused != nil {
		w.closing.Go(func() {
			for ctx.Err() == nil && !w.paused() {
				pause(ctx, tickEvery)
			}
			cancel()
		})
	}
	p := &painting{Writer: w, term: term, rooms: map[string]shownRoom{}}
	defer p.end()
	p.show(ctx, Room{Source: w.cfg.Source})
	for w.cfg.Others != nil && ctx.Err() == nil {
		p.follow(ctx, w.cfg.Others())
		pause(ctx, beatEvery)
	}
	<-ctx.Done()
}

// run copies one room until ctx ends.
func (p *painter) run(ctx context.Context, term uint64) {
	p.health.begin()
	defer p.health.end()
	reason, failures := reasonTerm, 0
	for ctx.Err() == nil {
		s := &session{p: p, term: term, cluster: p.cfg.Cluster(), client: p.cfg.connect(), reason: reason}
		err := s.run(ctx)
		p.closing.Go(func() { _ = s.client.Close() }) // may wait for a TLS peer that does not read
		if ctx.Err() != nil {
			break
		}
		trouble := troubleOf(err)
		p.health.failed(trouble, err)
		reason = string(trouble)
		var rest time.Duration
		if followed := s.followed(); followed > 0 {
			rest = s.took - followed
			if followed >= beatEvery {
				failures = 0
			}
		}
		pause(ctx, max(waitAfter(trouble, failures), min(rest, longestRest)))
		failures++
	}
}

// waitAfter returns the wait before the next try, after that many failures in a row. The first
// change by another program is repaired at once, but repeated ones are not.
func waitAfter(t trouble, failures int) time.Duration {
	switch {
	case t == troubleForeign || t == troubleFenced:
		return longestWait
	case failures == 0 && t != troubleRedis && t != troubleWatching && t != troubleCluster:
		return 0
	}
	return min(shortestWait<<min(failures, 10), longestWait)
}

func pause(ctx context.Context, d time.Duration) {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-ctx.Done():
	case <-timer.C:
	}
}

// call sends one question to Redis at a time. When ctx ends first, it returns at once. Then only
// its goroutine waits for the answer, for as long as the client's timeouts allow.
func call[T any](ctx context.Context, w *Writer, ask func(context.Context) (T, error)) (T, error) {
	var none T
	select {
	case w.busy <- struct{}{}:
	case <-ctx.Done():
		return none, context.Cause(ctx)
	}
	type result struct {
		value T
		err   error
	}
	done := make(chan result, 1)
	go func() {
		defer func() { <-w.busy }()
		value, err := ask(ctx)
		done <- result{value, err}
	}()
	select {
	case r := <-done:
		return r.value, r.err
	case <-ctx.Done():
		return none, context.Cause(ctx)
	}
}

// moment returns the time as it is now.
func (w *Writer) moment() moment { return moment{cluster: w.cfg.Now(), wall: time.Now().UnixMilli()} }

// A session is one full pass and the changes after it, until something is wrong.
type session struct {
	p        *painter
	term     uint64
	cluster  string
	client   *redis.Client
	reason   string        // why the last session ended
	replaces marker        // the abandoned marker of another cluster, which this session may replace
	took     time.Duration // duration of the full pass; the next pass waits at least as long

	index   uint64 // of the marker, as last written to Redis
	planner *planner
	feed    *queue.Feed
	changes []queue.Change // reused
	args    []any          // reused
	scan    budget
	wroteAt time.Time // time of the last script
	touchAt time.Time // time of the last touches
	drawnAt time.Time // time of the full pass
}

// run returns the reason for the end of the session. If another leader or cluster writes there, the
// error names it.
func (s *session) run(ctx context.Context) error {
	err := s.draw(ctx)
	if errors.Is(err, errFenced) || errors.Is(err, errForeign) {
		if who := s.probe(ctx); troubleOf(who) == troubleOf(err) {
			return who
		}
	}
	return err
}

// draw makes the full pass and then follows the changes.
func (s *session) draw(ctx context.Context) error {
	if s.cluster == "" {
		return errNoCluster
	}
	// Do this before the table is copied: while Redis is down, most sessions end here.
	if err := s.probe(ctx); err != nil {
		return err
	}
	begun := time.Now()
	picture, feed, stop := s.p.room.Follow(s.p.cfg.Backlog)
	defer stop()
	if err := s.pass(ctx, picture); err != nil {
		return err
	}
	s.took = time.Since(begun)
	held := s.planner.held
	s.p.health.drawn(s.reason, held.active+held.queue+held.released, s.took)
	s.feed = feed
	s.drawnAt = time.Now()
	s.wroteAt, s.touchAt = s.drawnAt, s.drawnAt
	s.scan = newBudget(s.planner.held.queue, s.drawnAt)
	return s.follow(ctx)
}

// probe reads the marker and returns an error if this leader may not write there.
func (s *session) probe(ctx context.Context) error {
	m, err := call(ctx, s.p.Writer, s.readMarker)
	if err != nil {
		return fmt.Errorf("read the marker: %w", err)
	}
	switch {
	case m.cluster != "" && m.cluster != s.cluster:
		if err := s.p.foreign.look(m, time.Now()); err != nil {
			return fmt.Errorf("%w: cluster %q, node %q", err, m.cluster, m.node)
		}
		s.replaces = m
		return nil
	case m.cluster == s.cluster && m.term > s.term:
		return fmt.Errorf("%w: term %d by node %q, ours is %d", errFenced, m.term, m.node, s.term)
	}
	s.p.foreign = sighting{}
	return nil
}

// readMarker reads the marker. The pass script reads it again, and its result decides.
func (s *session) readMarker(ctx context.Context) (marker, error) {
	values, err := s.client.HMGet(ctx, s.p.keys.mirror, fieldCluster, fieldTerm, fieldNode, fieldUpdatedAt).Result()
	if redis.HasErrorPrefix(err, "WRONGTYPE") {
		return marker{}, nil // not a marker
	}
	if err != nil {
		return marker{}, err
	}
	return parseMarker(values), nil
}

// follow writes the changes until something is wrong or ctx ends.
func (s *session) follow(ctx context.Context) error {
	tick := time.NewTicker(tickEvery)
	defer tick.Stop()
	for {
		again, err := s.turn(ctx)
		if err != nil {
			return err
		}
		s.tell(ctx)
		if again {
			continue
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-s.feed.More():
		case <-tick.C:
		}
	}
}

// followed returns the time since the full pass; zero when there was none.
func (s *session) followed() time.Duration {
	if s.drawnAt.IsZero() {
		return 0
	}
	return time.Since(s.drawnAt)
}

// turn takes the changes that have come in and writes them. While Redis is idle, no change waits
// for a timer. Changes that come in while a script runs form the next group. again is true when
// touches are due that did not fit: other changes go before them.
func (s *session) turn(ctx context.Context) (again bool, err error) {
	now := time.Now()
	if now.Sub(s.drawnAt) >= max(s.p.cfg.Redraw, redrawShare*s.took) {
		return false, errOld
	}
	changes, index, lost := s.feed.Take(s.changes)
	if lost {
		return false, errOverflow
	}
	groups, scan := s.planner.plan(changes, nil)
	if s.changes = changes; cap(changes) > keepChanges {
		s.changes = nil
	}
	if !s.scan.spend(scan, s.planner.held.queue, now) {
		s.p.health.pending(now)
		return false, errRewrite
	}
	touches := len(s.planner.touches) > 0 && now.Sub(s.touchAt) >= touchEvery
	beat := now.Sub(s.wroteAt) >= beatEvery
	switch {
	case len(groups) > 0:
		s.p.health.pending(now)
		if s.p.cfg.Settle != nil {
			s.p.cfg.Settle(ctx, index)
		}
	case touches || beat:
		groups = append(groups, group{tally: s.planner.held})
	}
	for i, g := range groups {
		to := s.index // until the last group, Redis holds a state between two entries
		if i == len(groups)-1 {
			to = index
			if touches {
				g.ops = s.planner.takeTouches(g.ops, groupOps-len(g.ops))
			}
		}
		if err := s.send(ctx, g, to); err != nil {
			return false, err
		}
	}
	again = touches && len(s.planner.touches) > 0
	if touches && !again {
		s.touchAt = now
	}
	// Changes that come in from now on have waited since the call to Take at most.
	var since time.Time
	if s.feed.Len() > 0 {
		since = now
	}
	s.p.health.shown(now, since)
	return again, nil
}

// send runs the script of one group, which moves the marker from s.index to index.
func (s *session) send(ctx context.Context, g group, index uint64) error {
	now := time.Now()
	s.args = append(s.args[:0], s.cluster, s.term, s.index, index, now.UnixMilli(), g.tally.active, g.tally.queue, g.tally.released)
	s.args = encode(s.args, g.ops, s.p.moment(), s.name)
	// A call that outlives ctx still uses the arguments, but then this session is over.
	answer, err := call(ctx, s.p.Writer, func(ctx context.Context) (string, error) {
		return groupScript.Run(ctx, s.client, s.p.keys.shown(), s.args...).Text()
	})
	if err := outcome(answer, err); err != nil {
		return fmt.Errorf("write %d changes: %w", g.changes, err)
	}
	s.index, s.wroteAt = index, time.Now()
	s.p.health.changes.Add(float64(g.changes))
	s.p.health.script.Observe(s.wroteAt.Sub(now).Seconds())
	if now.Sub(s.drawnAt) >= beatEvery {
		s.p.health.steady()
	}
	return nil
}
