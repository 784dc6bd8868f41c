package queue

import (
	"sync"
	"sync/atomic"
	"time"
)

// A tick grants some time beyond a deadline. A node flushes its touches twice a second, and skips
// the touch of an active visitor seen less than touchSkip ago. So a sign of life is in the table
// that long after it happened, plus the time of a commit.
const (
	slotGrace     = 1200 * time.Millisecond // beyond active_ttl: covers touchSkip, or flush and commit
	endGrace      = 300 * time.Millisecond  // beyond an end that is known ahead: nodes' clocks may trail the leader's
	presenceGrace = 700 * time.Millisecond  // beyond queue_absent and queue_ttl: flush and commit
	touchSkip     = 1000 * time.Millisecond

	// resumeHold is how long a new leader's table expires nobody: the nodes hand in what they
	// noted while there was no leader (I4).
	resumeHold = 2000 * time.Millisecond
)

// Grace is the shortest time that a tick grants beyond a deadline. Every sign of life older than
// that has to be in the table before the tick (I4), so the leader waits for nodes that are late.
const Grace = presenceGrace

// A Table is the admission table of one room. One goroutine at a time applies entries; any
// number of goroutines may look up while it does.
type Table struct {
	// mu is held by Apply, ApplyLimits, Freeze, Follow, and while a Frozen fetches a part of its
	// rows. It guards everything down to the blank line.
	mu sync.Mutex
	rows
	settings   layers
	record     record
	totals     totals
	now        int64 // of the newest entry, Unix milliseconds; never runs back
	epoch      int64 // from which all signs of life count, see resume; zero before the first entry
	holdUntil  int64 // a tick before this time expires nobody
	nextTicket uint64
	moves      bool // since before the entry that is being applied: see lineMoves

	limits atomic.Pointer[Limits]  // in force; never changed in place
	told   atomic.Pointer[Message] // see Message; never changed in place
	opens  atomic.Int64            // see HasRoom
	held   atomic.Bool             // see HeldBySite

	drained atomic.Bool          // see Drained
	pace    atomic.Pointer[pace] // see Departures

	sizes [7]atomic.Int64 // see Counts

	broken [2]atomic.Int64 // by Broken

	statsMu sync.Mutex
	stats   Stats // as of the last whole entry; statsMu
}

// Stats are the figures of a table after one whole entry.
type Stats struct {
	Index        uint64 // of the entry
	Now          int64  // cluster time of the entry, Unix milliseconds
	Sum          uint64
	Counts       Counts
	Limits       Limits     // in force
	Documented   SettingSet // those that the document has set over the base
	Overridden   SettingSet // those that the admin API has set over both
	NextDeadline int64      // cluster time from which a tick has something to do; 0: there is none

	// Until is the next time at which something ends that operators have set, in Unix seconds by
	// the wall clocks of a majority: the leader proposes KindMoment then. 0: there is none.
	Until      int64
	SiteDown   bool                      // what the leader has said last: KindDown or KindUp
	Configured int                       // max_active without what operators have set over it
	HeldBySite bool                      // nobody is let in because the site is down
	Admitted   [WayPassthrough + 1]int64 // by Way, since the cluster has reached feature level 5
}

// NewTable returns an empty table with that base of limits.
func NewTable(base Limits) *Table {
	t := &Table{settings: layers{base: base}, record: newRecord(), nextTicket: 1}
	t.setLimits()
	t.publish(0)
	return t
}

// Apply carries out b and appends one Decision per command to out. Equal tables given equal
// batches end equal, on every replica and every replay: nothing in here depends on a clock, a
// random source, map order or this node's own settings (I7).
func (t *Table) Apply(b Batch, out []Decision) []Decision {
	t.mu.Lock()
	defer t.mu.Unlock()
	gap := int64(0)
	if len(b.Commands) > 0 && b.Commands[0].Kind == KindResume {
		gap = int64(b.Commands[0].Arg)
	}
	t.totals.on = t.totals.on || b.Level >= TotalsLevel
	t.advance(b.Now, gap)
	for _, c := range b.Commands {
		d := t.step(c)
		t.settle()
		d.Index = b.Index
		out = append(out, d)
	}
	t.publish(b.Index)
	return out
}

// ApplyLimits carries out c and returns the limits that are in force from now on. A raised
// limit promotes at once; a lowered one expels nobody (I1).
func (t *Table) ApplyLimits(c LimitsChange) Limits {
	return t.ApplyControl(Control{LimitsChange: c})
}

// ApplyControl carries out c and returns the limits that are in force from now on.
func (t *Table) ApplyControl(c Control) Limits {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.advance(c.Now, 0)
	t.moves = false // slots that this brings say nothing of how long a slot is taken
	if c.Level >= PairsLevel && t.record.since == 0 {
		t.record.since = max(t.now, 1)
	}
	if c.Message != nil {
		t.say(Message{Index: c.Index, Until: c.Message.Until, Text: c.Message.Text})
	}
	if !c.Base && !c.Document && (c.Set | c.Clear).Has(SettingMode) {
		t.ruled(c.Set.Has(SettingMode))
	}
	t.settings.change(&c.LimitsChange)
	t.setLimits()
	t.promote()
	t.settle()
	t.publish(c.Index)
	return t.Limits()
}

func (t *Table) say(m Message) {
	t.record.speak(m)
	m = t.record.message
	t.told.Store(&m)
}

// advance moves the clock. A new leader's clock may be behind; the table's never goes back. For the
// last gap milliseconds nobody led.
func (t *Table) advance(now, gap int64) {
	last, limits, r := t.now, t.limits.Load(), &t.record
	t.now = max(last, now)
	if t.epoch == 0 {
		t.setEpoch(t.now)
	}
	r.rate.advance(t.now, t.now-last, limits)
	r.departures.advance(t.now)
	if led := t.now - gap; led > last {
		for _, state := range []State{Released, Active} {
			if rests := min(led, t.restsUntil(state)) - last; rests > 0 {
				r.rested[state] += rests
				t.setEpoch(t.epoch)
			}
		}
	}
	if t.moves = t.lineMoves(); t.moves && t.now-gap > last {
		r.spend(last, t.now-gap, t.counts[Active]+t.counts[Released])
	}
	r.site.advance(t.now, limits)
	t.promote() // the rate, or a site that has come back, may allow it by now
}

// lineMoves reports whether somebody present waits for a slot that another visitor has: nobody
// holds the line, it is not being made up for that, and no more are inside than may be.
func (t *Table) lineMoves() bool {
	p := t.policy()
	return t.record.since != 0 && t.counts[Queued] > 0 && (p == open || p == served) &&
		t.record.site.up == 0 && t.counts[Active]+t.counts[Released] <= t.limits.Load().MaxActive
}

// restsUntil returns up to when the deadlines of that state stand still.
func (t *Table) restsUntil(state State) int64 {
	switch limits := t.limits.Load(); {
	case state == Released && limits.Mode == ModePause: // a visitor can not claim
		return never
	case state == Active:
		return t.record.site.keeps(limits)
	}
	return 0
}

// settle ends ModeDrain when its line is empty.
func (t *Table) settle() {
	if t.limits.Load().Mode == ModeDrain && t.counts[Queued]+t.counts[Absent]+t.counts[Released] == 0 {
		t.record.drained = max(t.now, 1)
		t.setLimits()
	}
}

// resume is a new leader's first word. For gap milliseconds nobody led, so nothing could commit:
// that time does not count against anybody. Moving the epoch moves every row's last sign of life
// at once. Then expiry rests until the nodes have handed in what they noted (I4).
func (t *Table) resume(gap int64) {
	t.setEpoch(t.epoch + gap - gap%stampStep)
	t.holdUntil = t.now + resumeHold.Milliseconds()
}

// passed is that a majority of wall clocks have passed a moment, in Unix seconds.
func (t *Table) passed(moment int64) {
	if until := t.record.message.Until; until != 0 && until <= moment {
		t.say(Message{})
	}
	if until := t.settings.override.Until; until != 0 && until <= moment {
		t.ruled(false)
		t.settings.change(&LimitsChange{Clear: SetOf(SettingMode)})
		t.setLimits()
		t.promote()
	}
}

// ruled notes that operators have set a mode, or taken theirs back. A drain begins anew.
func (t *Table) ruled(set bool) {
	t.record.drained = 0
	if s := &t.record.site; s.down != 0 {
		s.overruled = 0
		if set {
			s.overruled = max(t.now, 1)
		}
	}
}

// siteIs is the leader's word on the site behind the room. Saying it twice changes nothing.
func (t *Table) siteIs(down bool) {
	s, limits := &t.record.site, t.limits.Load()
	switch {
	case down && s.down == 0:
		*s = site{down: max(t.now, 1)}
	case !down && s.down != 0:
		*s = site{}
		if limits.DownRamp > 0 {
			*s = site{up: max(t.now, 1), held: int64(t.counts[Active] + t.counts[Released])}
		}
		t.promote()
	}
}

// setEpoch moves the last sign of life of every visitor at once. Where deadlines have stood still,
// it is later by that.
func (t *Table) setEpoch(epoch int64) {
	t.epoch = epoch
	for state, rested := range t.record.rested {
		t.setZero(State(state), epoch+rested)
	}
}

// setLimits brings into force what the layers and the end of a drain come to.
func (t *Table) setLimits() {
	l := t.settings.inForce()
	switch {
	case l.Mode != ModeDrain:
		t.record.drained = 0
	case t.record.drained != 0:
		l.Mode = l.Then.mode()
	}
	t.record.rate.changed(&l)
	t.limits.Store(&l)
}

// publish shows the outside what the entry at index has made of the table.
func (t *Table) publish(index uint64) {
	opens := t.opensAt(newcomer)
	if opens <= t.now {
		opens = 0 // a node's clock may be a little behind this entry's time
	}
	t.opens.Store(opens)
	t.held.Store(t.heldBySite())
	t.drained.Store(t.record.drained != 0)
	t.showPace()
	for _, f := range t.feeds {
		f.Publish(index, f.staged)
		f.staged = f.staged[:0]
	}
	s := Stats{
		Index: index, Now: t.now, Sum: t.sum(), Limits: *t.limits.Load(), Documented: t.settings.documented, Overridden: t.settings.overridden,
		NextDeadline: t.nextDeadline(),
		Counts:       t.countsNow(),
		Until:        earliest(t.settings.override.Until, t.record.message.Until), SiteDown: t.record.site.down != 0, Admitted: t.record.admitted,
		HeldBySite: t.heldBySite(), Configured: t.settings.configured(),
	}
	for i, size := range s.Counts.all() {
		t.sizes[i].Store(int64(*size))
	}
	t.statsMu.Lock()
	t.stats = s
	t.statsMu.Unlock()
}

// countsNow returns the sizes of the room in the middle of an entry.
func (t *Table) countsNow() Counts {
	return Counts{
		Active: t.counts[Active], Released: t.counts[Released],
		Queued: t.counts[Queued] + t.counts[Absent], Absent: t.counts[Absent],
		Unconfirmed: t.firsts[Active], TakenBack: t.firsts[Absent], PassedOver: t.passedOver(),
	}
}

// earliest returns the lower of two times, where zero stands for none.
func earliest(a, b int64) int64 {
	if a == 0 || b != 0 && b < a {
		return b
	}
	return a
}

// Follow freezes the table and returns a feed of every change after that moment. At most limit
// changes wait in the feed. Unfollow ends it.
func (t *Table) Follow(limit int) (*Frozen, *Feed) {
	t.mu.Lock()
	defer t.mu.Unlock()
	f := newFeed(limit, t.Stats().Index)
	t.feeds = append(t.feeds, f)
	return t.freeze(), f
}

// Unfollow detaches a feed. Detaching one that is not attached does nothing.
func (t *Table) Unfollow(f *Feed) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for i := range t.feeds {
		if t.feeds[i] == f {
			t.feeds = append(t.feeds[:i], t.feeds[i+1:]...)
			return
		}
	}
}

// Freeze returns the table as it is after the newest entry. It takes microseconds however many rows
// there are. Rows and WriteTo may take their time.
func (t *Table) Freeze() *Frozen {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.freeze()
}

// FreezeAhead is Freeze for a table that goes on elsewhere, from another index on. It leaves out
// the next tickets, so that none of those that this table still gives is given there too.
func (t *Table) FreezeAhead(index, tickets uint64) *Frozen {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.nextTicket += tickets // for the copy and its sum
	defer func() { t.nextTicket -= tickets }()
	f := t.freeze()
	f.Index = index
	return f
}

func (t *Table) freeze() *Frozen {
	f := &Frozen{
		Index: t.Stats().Index, Now: t.now, head: t.header(), table: t,
		first: t.line.first, chunks: len(t.line.chunks), saved: map[int][]row{},
	}
	for _, count := range t.counts {
		f.count += count
	}
	for n := range t.shards {
		f.shards[n].used = t.shards[n].used
	}
	t.frozen = append(t.frozen, f)
	return f
}

func (t *Table) header() header {
	return header{
		epoch: t.epoch, zero: t.zero, holdUntil: t.holdUntil, nextTicket: t.nextTicket, sum: t.sum(),
		settings: t.settings, record: t.record.clone(), totals: t.totals.clone(), first: t.firsts[Active]+t.firsts[Absent] > 0,
		reserved: t.reserved > 0, marked: t.marked > 0,
	}
}

// sum is Sum for those who hold t.mu.
func (t *Table) sum() uint64 {
	h := t.hash
	for _, v := range []int64{t.now, t.epoch, t.holdUntil, int64(t.nextTicket), int64(t.settings.overridden)} {
		h = mix(h + 0x9e3779b97f4a7c15 ^ uint64(v))
	}
	return t.record.sum(t.settings.sum(h))
}

// Sum is a hash of the whole table as of the last whole entry: equal index means equal Sum (I7).
// It is kept while applying, so asking costs nothing. Any number of callers.
func (t *Table) Sum() uint64 { return t.Stats().Sum }

// showPace shows readers the departures as they are now.
func (t *Table) showPace() {
	d, p := &t.record.departures, t.pace.Load()
	if d.hash == 0 {
		if p != nil {
			t.pace.Store(nil)
		}
		return
	}
	if newest := d.at(d.newest).pack(); p != nil && p.number == d.newest {
		if p.newest.Load() != newest {
			p.newest.Store(newest)
		}
		return
	}
	t.pace.Store(newPace(d))
}

// returners is more than stand before the head of the line at a time, because they were absent when
// it was their turn and have come back.
const returners = 8

// passedOver is Counts.PassedOver.
func (t *Table) passedOver() int {
	if t.counts[Absent] == 0 {
		return 0
	}
	id, ok := t.line.present(returners)
	if !ok {
		return t.counts[Absent]
	}
	ahead := t.line.ahead(t.row(id).ticket)
	return int(ahead.waiting - ahead.present)
}
