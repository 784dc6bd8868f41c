package gate

import (
	"github.com/openwaitingroom/owr/proxy/identity"
	"github.com/openwaitingroom/owr/queue"
)

// passApart lets a visitor in without a slot, if the settings allow that and no node can give it a
// slot now. It lets in only visitors that the mode lets in too.
func (g *Gate) passApart(m queue.Mode, c *caller) (Verdict, bool) {
	admits := m == queue.ModeNormal || m == queue.ModeDrain && c.view.State != queue.Unknown
	if !admits || !g.outage.admits(c.token, c.view) {
		return Verdict{}, false
	}
	v := Verdict{Outcome: LetIn, Token: c.token, Tell: !c.good || c.renew, apart: true}
	if c.view.State != queue.Unknown {
		v.index = g.cluster.Applied()
	}
	return v, true
}

// pass lets in a visitor that is active according to this replica alone, and reports whether it
// did.
//
// A visitor whose slot is reserved gives up its place with its first page. The other nodes have to
// know that before the visitor is told. Otherwise, if this node died before they knew, the visitor
// would have been inside and would then come back to its old place (I2).
func (g *Gate) pass(c *caller) (Verdict, bool) {
	if c.view.State != queue.Active || c.view.Reserved && !c.poll {
		return Verdict{}, false
	}
	now := g.cluster.Now()
	if now >= c.view.Deadline {
		return Verdict{}, false
	}
	if now >= c.view.TouchAfter {
		g.touch(c)
		c.renew = c.renew || c.form && g.history.old(identity.IndexOf(c.value))
	}
	return Verdict{Outcome: LetIn, Token: c.token, Ends: c.view.Ends, index: g.appliedUnless(!c.renew), Tell: c.renew}, true
}

// appliedUnless returns the applied index, or 0 where nobody needs it. This saves the hot path a
// load.
func (g *Gate) appliedUnless(known bool) uint64 {
	if known {
		return 0
	}
	return g.cluster.Applied()
}

// settled means that no command is needed.
const settled queue.Kind = 0

// endStay makes a visitor a new one whose stay is over, whatever it has asked since: its session
// has ended, or the site has said that it is through. The sign of life has the table free the slot.
func (g *Gate) endStay(c *caller) {
	if c.view.Ends != 0 && g.cluster.Now() >= c.view.Ends {
		g.room.Asked(c.token)
		c.view, c.over = queue.View{}, true
	}
}

// stand decides for a visitor with a cookie, as far as this replica can. When it cannot, it returns
// the command to submit. KindEnter stands for a first visit. If the verdict names the visitor,
// KindEnter asks for a slot and nothing else.
func (g *Gate) stand(v *Visit) (Verdict, queue.Kind) {
	c := &v.who
	holds := g.holds(c)
	if !holds && (c.good || c.view.State != queue.Unknown) {
		if out, ok := g.passApart(v.mode, c); ok {
			return out, settled
		}
	}
	switch {
	case v.mode == queue.ModePause && (holds || c.view.State == queue.Released):
		return g.paused(c), settled
	case v.mode == queue.ModePassthrough && c.view.State.Waits():
		return Verdict{}, c.claim()
	}
	switch c.view.State {
	case queue.Active:
		switch {
		case !holds:
			g.room.Asked(c.token)
			return Verdict{}, c.here() // the majority may have given the slot away (I5)
		case c.view.Reserved && !c.poll:
			return Verdict{}, queue.KindClaim // this is a sign of life too
		}
		return g.inside(c), settled
	case queue.Released:
		if !c.hidden {
			return Verdict{}, c.claim()
		}
		return g.standing(c), settled
	case queue.Absent:
		if c.hidden && c.view.Called {
			g.room.Stay(c.token) // the open page keeps its place
			return g.standing(c), settled
		}
		// The visitor is back in the queue. From here on no visitor behind it may be let in first
		// (I2, I3), so this is a change to commit and not a touch. When the commit fails, the
		// visitor still hears the place that it has.
		g.room.Asked(c.token)
		return Verdict{}, c.here()
	case queue.Queued:
		g.room.Asked(c.token)
		return g.inLine(c), settled
	}
	return g.standsNowhere(v)
}

// standing returns how a visitor with a ticket stands, for a page that takes no slot.
func (g *Gate) standing(c *caller) Verdict {
	out := g.inLine(c)
	switch {
	case c.view.State == queue.Released:
		out.Outcome, out.Ends = Called, c.view.Seen+g.room.Limits().ClaimTTL.Milliseconds()
	case c.view.Called:
		out.Outcome = Away
	}
	return out
}

// standsNowhere is stand for a visitor that the table does not have.
func (g *Gate) standsNowhere(v *Visit) (Verdict, queue.Kind) {
	c := &v.who
	switch {
	case c.streams:
		return Verdict{Outcome: Waits, Holding: HoldsNone}, settled
	case !c.good:
		return Verdict{}, queue.KindEnter // it left the table between two lookups
	case v.mode == queue.ModeDrain:
		return drainingVerdict, settled
	}
	// This replica has seen all that the visitor was told, and also that its slot or place ended.
	c.gone = c.index > 0 && !c.over
	switch {
	case g.overloaded():
		return shedVerdict, settled
	case g.fullHere():
		return Verdict{Outcome: Full, Token: c.token, Holding: HoldsNone}, settled
	case g.shed.turnsAway():
		return shedVerdict, settled
	}
	if g.pow != nil && !c.cleared {
		return g.holdBack(c)
	}
	// Without a majority there are no new places to count.
	if g.cluster.Quorum() && !g.limits.place(v.From.Client) {
		g.metrics.limited[LimitNewcomers].Inc()
		return Verdict{Outcome: Limited, Token: c.token, Holding: HoldsNone}, settled
	}
	return Verdict{}, c.arrive()
}

// paused answers a visitor that holds a slot in ModePause. An open page keeps the slot. The slot of
// a released visitor needs no sign of life: the table stops its time.
func (g *Gate) paused(c *caller) Verdict {
	if c.view.State == queue.Active {
		g.room.Asked(c.token)
	}
	return Verdict{Outcome: Paused, Token: c.token, index: g.cluster.Applied(), Tell: !c.good || c.renew}
}

// holds reports whether the visitor has a slot according to this replica, and may pass without
// asking the cluster (I5).
func (g *Gate) holds(c *caller) bool {
	return c.view.State == queue.Active && g.cluster.Now() < c.view.Deadline
}

// inside lets in a visitor that has a slot, and notes that it was here.
func (g *Gate) inside(c *caller) Verdict {
	g.touch(c)
	return Verdict{Outcome: LetIn, Token: c.token, Ends: c.view.Ends, index: g.cluster.Applied(), Tell: !c.good || c.renew}
}

// inLine returns the verdict with the place that this replica has for the visitor.
func (g *Gate) inLine(c *caller) Verdict {
	return Verdict{
		Outcome: Waits, Token: c.token, Position: c.view.Position, Present: c.view.Present, index: g.cluster.Applied(), Tell: !c.good || c.renew,
		Still: g.outage.standsStill(), Holding: HoldsPlace,
	}
}

// undecided returns the verdict when the cluster could not decide. A visitor in the queue is told
// the place that it had. A visitor whose slot is still valid passes.
//
// If the cookie's index is ahead of this replica (after a restart, say), the visitor may already be
// active. It is not sent to the queue then (I6).
//
// The visitor may have waited for seconds, as during an election. The replica may have caught up
// since, so it is asked again.
func (g *Gate) undecided(c *caller) Verdict {
	if !c.gone && !c.over {
		c.view = g.room.Lookup(c.token)
	}
	v := Verdict{Outcome: Failed, Token: c.token, Still: g.outage.standsStill(), Holding: c.held()}
	switch {
	case g.holds(c):
		return g.inside(c)
	case c.good && c.index > g.cluster.Applied():
		v.Token, v.Holding = queue.Token{}, HoldsUnsaid
	case c.view.State == queue.Absent:
		return g.inLine(c)
	case c.view.State == queue.Unknown:
		v.Holding = HoldsNone
	}
	return v
}

// follow turns the decision on a command into a verdict, or into the next command. KindEnter stands
// for a first visit.
func (g *Gate) follow(c *caller, kind queue.Kind, d queue.Decision) (Verdict, queue.Kind) {
	v := Verdict{Token: c.token, Position: d.Position, index: d.Index, Tell: !c.good || c.renew || d.State != c.view.State, Holding: HoldsPlace}
	if d.Refusal == queue.NoVisitor {
		c.view = queue.View{} // this replica does not know yet that the visitor has left
		c.gone = c.good && c.index > 0
	}
	switch {
	case d.State == queue.Active:
		v.Outcome, v.Holding = LetIn, HoldsUnsaid
		return v, settled
	case c.hidden && d.State == queue.Absent:
		v.Outcome = Away
		return v, settled
	case d.State.Waits():
		v.Outcome, v.Present, v.joins = Waits, max(0, d.Position-1), c.view.State == queue.Unknown
		if view := g.room.Lookup(c.token); view.State.Waits() { // this replica may not have it yet
			v.Present = min(view.Present, v.Present)
		}
		if c.gone {
			v.Holding = HoldsNew
		}
		return v, settled
	case d.State == queue.Released && c.hidden:
		v.Outcome, v.Ends = Called, g.cluster.Now()+g.room.Limits().ClaimTTL.Milliseconds()
		return v, settled
	case d.State == queue.Released:
		return Verdict{}, c.claim()
	case d.Refusal == queue.QueueFull:
		return Verdict{Outcome: Full, Token: c.token, Holding: HoldsNone}, settled
	case kind != queue.KindArrive && c.good:
		return Verdict{}, c.arrive()
	}
	return Verdict{}, queue.KindEnter
}
