package gate

import (
	"github.com/openwaitingroom/owr/proxy/identity"
	"github.com/openwaitingroom/owr/queue"
)

// holdBack decides for a new visitor that has a token and has not done what a place takes. It can
// still get a slot: with a KindEnter for the verdict's token, which never gives it a place.
func (g *Gate) holdBack(c *caller) (Verdict, queue.Kind) {
	if g.room.HasRoom() {
		return Verdict{Token: c.token}, queue.KindEnter
	}
	v := Verdict{Outcome: Waits, Token: c.token, index: c.index, Tell: c.renew}
	if g.pow.counts(c.issued, g.cluster.Now()) {
		v.claims = &claims{issued: c.issued}
	}
	return g.outside(v), settled
}

// firstVisit decides for a visitor without a token.
func (g *Gate) firstVisit(v *Visit) Step {
	out, kind := g.newcomer(v)
	if kind == settled {
		return g.answer(v, out)
	}
	v.who = caller{token: out.Token}
	return g.submit(v, kind)
}

// fullHere reports whether, according to this replica, a new visitor would get neither a slot nor a
// place. Then the answer comes without a command. Any number of tokens may have been given out to
// visitors that wait for a place, and each of their requests would be a command that is refused.
// Such a visitor also does not have to work for a place, and does not use up a place of its
// address.
func (g *Gate) fullHere() bool {
	most := g.room.Limits().QueueMax
	return most > 0 && !g.room.HasRoom() && g.room.Counts().Line() >= most
}

// newcomer decides for a visitor without a token, as far as this replica can. Only a free slot is
// worth a command: a KindEnter for the verdict's token. Otherwise the visitor gets a token that is
// stored only in its cookie, and joins the queue when it brings that cookie back. So clients that
// keep no cookies cost no memory and no place.
func (g *Gate) newcomer(v *Visit) (Verdict, queue.Kind) {
	switch {
	case v.mode == queue.ModeDrain:
		return drainingVerdict, settled
	case !g.limits.newcomer(v.From.Client):
		g.metrics.limited[LimitNewcomers].Inc()
		return Verdict{Outcome: Limited, Holding: HoldsNone}, settled
	case len(g.cluster.Keys()) == 0:
		return Verdict{Outcome: Failed, Still: g.outage.standsStill(), Holding: HoldsNone}, settled
	}
	g.history.look()
	c := caller{token: identity.NewToken()}
	if out, ok := g.passApart(v.mode, &c); ok {
		return out, settled
	}
	switch {
	case g.overloaded():
		return shedVerdict, settled
	case v.who.hidden, !g.room.HasRoom():
		return g.outside(Verdict{Outcome: Waits, Token: c.token, Tell: true, Named: true}), settled
	case g.shed.turnsAway():
		return shedVerdict, settled
	}
	return Verdict{Token: c.token}, queue.KindEnter
}

// entered turns the decision on a KindEnter into a verdict.
func (g *Gate) entered(token queue.Token, d queue.Decision, err error) Verdict {
	v := Verdict{Outcome: Waits, Token: token, Tell: true, Named: true}
	switch {
	case err != nil:
		v.Outcome = Failed
	case d.State == queue.Active:
		v.Outcome, v.index, v.first, v.Named = LetIn, d.Index, true, false
		return v
	}
	return g.outside(v)
}

// outside completes the verdict of a visitor that has a token and no place yet. Without a majority
// the visitor gets no place. It gets no position either, because others may come before it until
// there is a majority.
func (g *Gate) outside(v Verdict) Verdict {
	counts := g.room.Counts()
	if most := g.room.Limits().QueueMax; v.Outcome == Waits && most > 0 && counts.Line() >= most {
		return Verdict{Outcome: Full, Holding: HoldsNone}
	}
	v.Holding = HoldsNone
	if v.Still = g.outage.standsStill(); v.Still {
		v.Outcome = Failed
	}
	if v.Outcome == Waits {
		v.Position = counts.Queued + 1 // an estimate: the visitor has no ticket yet
		v.Present = counts.Queued - counts.Absent
	}
	if g.pow != nil && v.Outcome == Waits {
		g.pow.ask(&v, g.cluster.Now())
	}
	return v
}
