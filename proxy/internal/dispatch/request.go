package dispatch

import (
	"context"
	"net/netip"
	"time"

	"github.com/openwaitingroom/owr/proxy/access"
	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/proxy/page"
	"github.com/openwaitingroom/owr/proxy/via"
	"github.com/openwaitingroom/owr/queue"
)

// A Request is one request from its head to the end of its answer. A driver reads the Head, calls
// Dispatcher.Begin and Start, carries out the steps, and calls Finish. It may then use the value
// again. A request keeps its room to its end, whatever the plan is by then.
type Request struct {
	Head     http1.Head     // its bytes must stay until Finish
	Rec      *access.Record // nil outside Begin and Finish
	Room     *Room          // nil before Start
	Presence gate.Presence  // with Forward; the driver keeps it alive and ends it

	d        *Dispatcher
	endpoint endpoint
	rule     *rule // nil: the request goes through its room
	visit    gate.Visit
	verdict  gate.Verdict
	gains    gate.Gain
	waits    gate.Step // with Submit and CatchUp

	Answer page.Answer // with Answer and Stream
}

// A Step says what a driver has to do next with a request.
type Step uint8

// The steps. Those before Yield end the decision.
const (
	Answer  Step = iota // send Request.Answer: see AppendAnswer
	Forward             // ask the site: see AppendRequest
	Stream              // send Request.Answer and then events, or call NoStream: see NewStream
	File                // send a file: see AppendFile
	Form                // read the body, and call Form
	Yield               // the visitor is not inside: call Proceed now, or Resume or TurnAway later
	Submit              // the cluster decides: call Submit, then Decided; or Wait, then Conclude
	CatchUp             // this replica is behind: call Wait, then Conclude
)

// From returns where the request comes from. It is valid after Start.
func (r *Request) From() *via.Sender { return &r.visit.From }

// Inside reports whether the request was let in through its room.
func (r *Request) Inside() bool {
	return r.verdict.Outcome == gate.LetIn && r.rule == nil && r.endpoint.gated()
}

// Start finds the room of a request from peer, and returns the first step. For a visitor inside
// that is Forward, which costs no allocation.
func (r *Request) Start(peer netip.Addr) Step {
	p, h := r.d.plan.Load(), &r.Head
	r.visit = gate.Visit{Head: h, From: p.proxies.SenderOf(peer, h.Fields)}
	r.endpoint, r.verdict = endpointOf(h.Path), gate.Verdict{Outcome: gate.Failed}
	p.find(r)
	r.Rec.Request(h, r.From(), r.Room.Config.Name)
	if r.Own() {
		return r.own()
	}
	return r.consult()
}

// Decide is Start for a driver that can wait. It returns a step that ends the decision.
func (r *Request) Decide(ctx context.Context, peer netip.Addr) Step {
	step := r.Start(peer)
	if step == Yield {
		step = r.proceed()
	}
	if step == Submit || step == CatchUp {
		step = r.Conclude(r.Wait(ctx))
	}
	return step
}

// consult asks the gate. The waiting page and requests that bypass the room need no decision, but
// yield to visitors inside all the same.
func (r *Request) consult() Step {
	if !r.endpoint.gated() || r.rule != nil {
		return Yield
	}
	switch next := r.Room.Gate.Begin(&r.visit); {
	case next.Do == gate.StepAnswer:
		return r.Conclude(next.Verdict)
	case r.Room.Gate.HasSlot(&r.visit): // only the other nodes have yet to hear of it
		return r.proceed()
	}
	return Yield
}

// Proceed continues at once after Yield.
func (r *Request) Proceed() Step {
	r.Room.Gate.Crowded(0)
	return r.proceed()
}

// Resume continues lag after Yield. The visitor may be inside by now.
func (r *Request) Resume(lag time.Duration) Step {
	r.visit.Counted = true
	if step := r.consult(); step != Yield {
		return step
	}
	r.Room.Gate.Crowded(lag)
	return r.proceed()
}

// TurnAway ends the decision after Yield, when the driver has found no time for the request.
func (r *Request) TurnAway() Step {
	switch {
	case r.endpoint == waitingPage:
		return r.proceed()
	case r.rule != nil:
		return r.Conclude(gate.Verdict{Outcome: gate.Shed, Holding: gate.HoldsNone})
	}
	return r.follow(r.Room.Gate.TurnAway(&r.visit))
}

func (r *Request) proceed() Step {
	switch {
	case r.endpoint == waitingPage:
		return r.answer(r.Room.Pages.Queue(&r.Head, r.From()))
	case r.rule != nil:
		return r.Conclude(r.rule.decide(r.Room.Gate, &r.Head))
	}
	return r.follow(r.Room.Gate.Proceed(&r.visit))
}

func (r *Request) follow(next gate.Step) Step {
	if next.Do == gate.StepAnswer {
		return r.Conclude(next.Verdict)
	}
	if r.waits = next; next.Do == gate.StepSubmit {
		return Submit
	}
	return CatchUp
}

// Submit sends the command of the step Submit to the cluster. Unless it returns an error, some
// goroutine calls then once.
func (r *Request) Submit(deadline time.Time, then func(queue.Decision, error)) error {
	return r.Room.Config.Gate.Room.SubmitFunc(deadline, r.waits.Command, then)
}

// Decided continues after Submit. With an error, the decision ends here.
func (r *Request) Decided(d queue.Decision, err error) Step {
	return r.follow(r.Room.Gate.Decided(&r.visit, d, err))
}

// Wait waits for the verdict, for a limited time. Another goroutine may call Finish meanwhile.
func (r *Request) Wait(ctx context.Context) gate.Verdict {
	return r.Room.Gate.CarryOut(ctx, &r.visit, r.waits)
}

// Conclude records a verdict, and returns the step that carries it out.
func (r *Request) Conclude(verdict gate.Verdict) Step {
	r.verdict = verdict
	h, v, from, room := &r.Head, &r.verdict, r.From(), r.Room
	if r.rule == nil {
		r.Presence = room.Gate.Conclude(h, from, v)
	}
	r.Rec.Decision, r.Rec.Visitor, r.Rec.Position = v.Name(), v.Token, v.Position
	r.Rec.Marked = v.Outcome == gate.Limited || v.Holding == gate.HoldsNew
	switch {
	case r.endpoint == poll:
		room.live.polls[v.Outcome.Meaning().Poll].Add(1)
		return r.answer(room.Pages.Poll(h, v))
	case r.endpoint == events:
		if r.Answer = (page.Events{Set: room.Pages}).Open(h, v); r.Answer.Streams {
			return Stream
		}
		return Answer
	case v.Outcome == gate.LetIn:
		r.gains = room.Gate.Jar.GainOf(v, h, from)
		return Forward
	case v.AsksForForm():
		return Form
	}
	return r.answer(room.Pages.Hold(h, v, from))
}
