package gate

import (
	"context"
	"time"

	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/proxy/via"
	"github.com/openwaitingroom/owr/queue"
)

// A Visit is one request on its way through the gate. Its driver owns it.
type Visit struct {
	Head    *http1.Head // needed until a command is submitted
	From    via.Sender
	Counted bool // the limits of the visitor have already counted this request

	// Only the gate uses the fields from here on.
	who   caller
	mode  queue.Mode // of the room, when the request began
	kind  queue.Kind // of the command that was submitted last
	tries int        // commands so far
}

// Detach makes the visit independent of the request's bytes, whose memory the next request takes.
// It is possible once a command has been submitted.
func (v *Visit) Detach() { v.Head, v.who.value = nil, nil }

// A Step says what a request needs next.
type Step struct {
	Do      StepKind
	Verdict Verdict       // with StepAnswer
	Command queue.Command // with StepSubmit
	index   uint64        // with StepWait
}

// A StepKind says what the driver of a request has to do.
type StepKind uint8

// The steps.
const (
	// StepAnswer: the request is decided. Call Conclude.
	StepAnswer StepKind = iota
	// StepYield: the visitor is not active. Call Proceed when there is time for the request.
	StepYield
	// StepSubmit: submit the command to the cluster, then call Decided.
	StepSubmit
	// StepWait: wait until this replica has applied the index, then call CaughtUp.
	StepWait
)

func answered(v Verdict) Step { return Step{Do: StepAnswer, Verdict: v} }

// Begin is the first question about a request. It answers for active visitors, who send nearly all
// requests. That costs one scan of the cookies and one lookup in this replica: no lock, no command
// and no cryptography. Begin also answers visitors that exceed their request rate, and everybody in
// modes that need no table. It keeps no reference to the head after it returns.
func (g *Gate) Begin(v *Visit) Step {
	if v.mode = g.room.Mode(); v.mode == queue.ModeSuspended {
		return g.answer(v, Verdict{Outcome: LetIn})
	}
	if v.Head.Ticket && namesTwo(v.Head.Fields, g.cfg.CookieName) {
		return g.answer(v, ambiguousVerdict)
	}
	v.who = g.identify(v.Head, &v.From)
	if g.https.only && g.https.wants(v.Head, &v.who, &v.From) {
		return answered(elsewhereVerdict)
	}
	if v.mode == queue.ModeReject {
		if !g.room.Drained() || !g.holds(&v.who) {
			return g.closed(v)
		}
		v.mode = queue.ModeDrain // those whom the line has brought inside may finish
	}
	if v.who.asks(v.Head, g.cfg.Name != ""); v.who.streams && g.cfg.Name == "" {
		return answered(Verdict{Outcome: Failed}) // there are no streams below feature level 5
	}
	in, inside := g.pass(&v.who)
	switch {
	case !v.Counted && g.asksTooOften(v.Head, &v.who, inside || lax(v.mode)):
		return answered(tooOften(v))
	case inside && v.mode == queue.ModeNormal: // as answer has it, without its cost
		return answered(in)
	case inside:
		return g.answer(v, in)
	}
	return Step{Do: StepYield}
}

// answer ends a visit with a verdict, or with what the mode makes of it.
func (g *Gate) answer(v *Visit, out Verdict) Step {
	if out.Mode = v.mode; v.mode != queue.ModeNormal || out.Outcome != LetIn {
		out.obey(g.cfg.Name != "" && out.Outcome != LetIn && g.room.HeldBySite())
	}
	return answered(out)
}

// closed answers a request in ModeReject. It is no sign of life, so each row runs out as if its
// visitor had gone. Preflights and files of the site as a whole still pass.
func (g *Gate) closed(v *Visit) Step {
	if out, nobodys := g.unownedVerdict(v.Head, &v.who, &v.From); nobodys && (out.Outcome == LetIn || out.Outcome == Limited) {
		return g.answer(v, out)
	}
	return g.answer(v, closedVerdict)
}

// HasSlot reports whether the visitor has a slot according to this replica. Such a visitor may get
// StepYield when the other nodes must first be told about it (see pass).
func (g *Gate) HasSlot(v *Visit) bool { return g.holds(&v.who) }

// Proceed continues after StepYield.
func (g *Gate) Proceed(v *Visit) Step {
	if out, nobodys := g.unownedVerdict(v.Head, &v.who, &v.From); nobodys {
		return g.answer(v, out)
	}
	if g.https.wants(v.Head, &v.who, &v.From) {
		return answered(elsewhereVerdict)
	}
	if v.who.value == nil {
		if v.who.strange {
			g.bind.refused.Inc()
		}
		if out := g.stranger(&v.who); out.Outcome != LetIn {
			return g.answer(v, out)
		}
		return g.firstVisit(v)
	}
	if g.behind(&v.who) {
		// The visitor was told something that this replica has not seen yet. An answer from this
		// replica could take a slot or a place back (I6).
		return Step{Do: StepWait, index: v.who.index}
	}
	return g.known(v)
}

// CaughtUp continues after StepWait. An error means that the replica is still behind; the cluster
// has to decide then.
func (g *Gate) CaughtUp(v *Visit, err error) Step {
	if err != nil {
		return g.submit(v, v.who.here())
	}
	v.who.view = g.room.Lookup(v.who.token)
	return g.known(v)
}

// known decides for a visitor that has a token.
func (g *Gate) known(v *Visit) Step {
	g.endStay(&v.who)
	if g.pow != nil && !g.fullHere() {
		g.pow.clear(&v.who, v.Head, v.From.Client, g.cluster.Keys(), g.cluster.Now())
	}
	out, kind := g.stand(v)
	switch {
	case kind == settled:
		return g.answer(v, out)
	case kind == queue.KindEnter && out.Token != v.who.token:
		return g.firstVisit(v)
	}
	return g.submit(v, kind)
}

func (g *Gate) submit(v *Visit, kind queue.Kind) Step {
	v.kind = kind
	v.tries++
	if lax(v.mode) && g.outage.standsStill() {
		return g.Decided(v, queue.Decision{}, errNoMajority) // the visitor passes without waiting for it
	}
	return Step{Do: StepSubmit, Command: queue.Command{Kind: kind, Token: v.who.token}}
}

// maxCommands is how many commands one request may take. One is not always enough: a visitor that
// arrives may turn out to be released, and a visitor that claims its slot may have left the table.
const maxCommands = 3

// Decided continues after StepSubmit. An error means that the cluster could not decide in time.
func (g *Gate) Decided(v *Visit, d queue.Decision, err error) Step {
	if d.Refusal == queue.Draining || d.Refusal == queue.Closed {
		v.mode = g.room.Mode() // when the request began, this replica had not seen the mode yet
		return g.answer(v, keptOut(v.mode, d.Refusal))
	}
	switch {
	case v.kind == queue.KindEnter:
		return g.answer(v, g.entered(v.who.token, d, err))
	case err != nil:
		return g.answer(v, g.undecided(&v.who))
	}
	out, kind := g.follow(&v.who, v.kind, d)
	switch {
	case kind == settled:
		return g.answer(v, out)
	case v.tries == maxCommands:
		return g.answer(v, g.undecided(&v.who))
	case kind == queue.KindEnter:
		return g.firstVisit(v) // the visitor left the table between two commands
	}
	return g.submit(v, kind)
}

// TurnAway decides a request that got StepYield and for which there was no time. It submits no
// command. A queued visitor is told its place, if this replica is recent enough to say it. A
// visitor that has a slot by now passes.
func (g *Gate) TurnAway(v *Visit) Step {
	v.Counted = true
	if s := g.Begin(v); s.Do == StepAnswer {
		return s
	}
	out := shedVerdict
	switch {
	case g.holds(&v.who):
		out = g.inside(&v.who)
	case v.who.view.State.Waits() && !g.behind(&v.who):
		g.room.Asked(v.who.token)
		out = g.inLine(&v.who)
	case v.who.unknownKey || v.who.bare && !g.cluster.Current() || v.who.view.State != queue.Unknown || g.behind(&v.who):
		out.Holding = HoldsUnsaid // it may not be a new visitor
	}
	return g.answer(v, out)
}

// Peek returns how a visitor stands that has an event stream, as a poll that takes no slot would
// hear it. It reports false if the stream ends: the visitor has no place any more, or hears more
// when it asks. To peek is no sign of life, and is not counted.
func (g *Gate) Peek(token queue.Token) (Verdict, bool) {
	v := Visit{who: caller{token: token, view: g.room.Lookup(token), good: true}, mode: g.room.Mode()}
	state := v.who.view.State
	if state == queue.Unknown || state == queue.Active || v.mode == queue.ModeReject || g.outage.standsStill() {
		return Verdict{}, false
	}
	out := g.standing(&v.who)
	switch {
	case lax(v.mode) || v.mode == queue.ModeSuspended:
		out.Outcome, out.Mode = Called, v.mode // everybody who asks passes
		return out, true
	case v.mode == queue.ModePause && state == queue.Released:
		out.Outcome = Paused
	}
	return g.answer(&v, out).Verdict, true
}

// Conclude is the last step of every request: it completes the verdict and counts it. For a visitor
// that is let in to the site, it begins the presence, which ends with the request. The verdict may
// change here: see enter.
func (g *Gate) Conclude(h *http1.Head, from *via.Sender, v *Verdict) (p Presence) {
	g.equip(v, h, from)
	if v.Outcome == LetIn && string(h.Path) != PathCheck && string(h.Path) != PathEvents {
		g.clean(h)
		p = g.enter(v)
	}
	g.count(v)
	return p
}

// Bypass returns the verdict on a request that a rule lets pass the room by. It takes no slot, gets
// no cookie and belongs to no visitor, so it needs no Conclude. within reports whether the rule's
// rate allows the request.
func (g *Gate) Bypass(h *http1.Head, within bool) Verdict {
	if !within {
		g.CountLimit(LimitBypass)
		return Verdict{Outcome: Limited, Holding: HoldsNone}
	}
	g.clean(h)
	return Verdict{Outcome: LetIn, Unowned: Bypassed}
}

// clean makes a request ready for the site: a form that was sent again gets its own type back, and
// lines that only owr may say are left out.
func (g *Gate) clean(h *http1.Head) {
	restore(h, g.cfg.CookieName)
	if g.Site != nil {
		dropForged(h)
	}
}

// equip completes what a verdict says about the visitor's new cookie.
func (g *Gate) equip(v *Verdict, h *http1.Head, from *via.Sender) {
	v.byTicket = h.Ticket
	g.https.note(v, h, from)
	if v.claims != nil {
		if keys := g.cluster.Keys(); len(keys) > 0 {
			now := g.cluster.Now()
			v.claims.work = Work{
				Challenge: g.pow.challenge(keys.Signer(now), v.Token, from.Client, now), Bits: g.pow.bits,
				Wait: g.pow.left(v.claims.issued, now),
			}
		}
	}
	if g.bind == nil || !v.Tell {
		return
	}
	if v.claims == nil {
		v.claims = &claims{}
	}
	v.claims.bound, v.claims.mark = g.bind.mode, markOf(g.bind.mode, h.Fields, from.Client)
}

// enter begins the presence of a visitor that v lets in. If the visitor has too many requests at
// the origin, the outcome of v becomes limited: the visitor keeps its slot and has to come back. A
// request without a visitor has no presence.
func (g *Gate) enter(v *Verdict) Presence {
	if v.Token == (queue.Token{}) {
		return Presence{}
	}
	p := newPresence(g.room, g.cluster, v)
	if v.apart {
		p.apart = g.outage
	}
	if g.stays != nil {
		if p.stay = g.stays.begin(v.Token); p.stay == nil {
			v.Outcome = Limited
		}
	}
	return p
}

// catchUp is how long a request waits for a replica that is behind what the visitor was already
// told. After that the request asks the leader instead (I6).
const catchUp = 300 * time.Millisecond

// Decide carries out the gate's steps for a goroutine, and waits where a step says so, at most
// until ctx ends. counted says that the limits of the visitor have already counted this request.
// decide keeps no reference to h after it returns.
func (g *Gate) Decide(ctx context.Context, h *http1.Head, from *via.Sender, counted bool) Verdict {
	v := Visit{Head: h, From: *from, Counted: counted}
	next := g.Begin(&v)
	if next.Do == StepAnswer {
		return next.Verdict
	}
	return g.CarryOut(ctx, &v, g.Proceed(&v))
}

// CarryOut carries out next and the steps after it, and waits where one says so.
func (g *Gate) CarryOut(ctx context.Context, v *Visit, next Step) Verdict {
	limit, cancel := context.WithTimeout(ctx, g.cfg.DecisionTimeout)
	defer cancel()
	for {
		switch next.Do {
		case StepWait:
			soon, cancel := context.WithTimeout(ctx, catchUp)
			err := g.cluster.WaitApplied(soon, next.index)
			cancel()
			next = g.CaughtUp(v, err)
		case StepSubmit:
			begun := time.Now()
			d, err := g.room.Submit(limit, next.Command)
			g.Took(time.Since(begun))
			next = g.Decided(v, d, err)
		default:
			return next.Verdict
		}
	}
}

// count counts a decision. Requests that were let in without a slot have a counter of their own.
func (g *Gate) count(v *Verdict) {
	if v.Unowned != OwnedByVisitor && v.Unowned != Bypassed {
		g.metrics.unowned[v.Unowned].Inc()
	}
	if v.overruled {
		if v.Mode == queue.ModeShadow {
			g.metrics.shadow.Inc()
		}
		if v.Still {
			g.metrics.apart.Inc() // the table does not hear of it
		}
	}
	if !v.apart && (v.Outcome != LetIn || v.Unowned == OwnedByVisitor) {
		g.metrics.decisions.Inc(int(v.Outcome))
	}
}
