package loop

import (
	"fmt"
	"os"
	"time"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/proxy/internal/conns"
	"github.com/openwaitingroom/owr/proxy/internal/dispatch"
	"github.com/openwaitingroom/owr/proxy/origin"
	"github.com/openwaitingroom/owr/queue"
)

// An exchange is one request with its answer. Each of its steps runs when an event says that it
// can, and returns without waiting. A loop uses an exchange again, with its buffers.
type exchange struct {
	dispatch.Request
	progress
	l          *loop
	head, body []byte // of the request

	// decided takes the cluster's answer on another goroutine, and puts it into the fields below.
	decided  func(queue.Decision, error)
	decision queue.Decision
	err      error
}

// progress is how far an exchange has come.
type progress struct {
	c     *client // nil: the exchange is over
	state state
	since time.Time     // when it was parked or blocked, or its command was submitted
	lag   time.Duration // how long it was parked
	// lent says that a list or a goroutine still has the exchange, so no other request may get it.
	lent int

	site   *upstream // nil while it is dialed, and after the site's last byte
	relay  http1.BodyRelay
	keep   bool  // site may serve another request
	last   bool  // the client's connection closes after this answer
	queued bool  // it is in loop.ready
	taken  int64 // bytes of the answer that client.sent has counted

	ending conns.Ending
	stage  conns.Stage
	ahead  int       // bytes of the answer that were sent before it was there
	lookAt time.Time // when to check next that the client is still there
}

// A state says what an exchange waits for.
type state uint8

const (
	receiving  state = iota // the body of the request
	parked                  // a turn that has time for it
	deciding                // the cluster's decision
	catchingUp              // this replica
	asking                  // a connection to the site, or the head of its answer
	relaying                // more of the site's answer
	blocked                 // space in the client's socket; the site is not read meanwhile
)

func (l *loop) newExchange() *exchange {
	if n := len(l.spare) - 1; n >= 0 {
		x := l.spare[n]
		l.spare[n], l.spare = nil, l.spare[:n]
		return x
	}
	x := &exchange{l: l}
	resume := x.afterDecision
	x.decided = func(d queue.Decision, err error) {
		x.decision, x.err = d, err
		l.post(resume)
	}
	return x
}

// release ends the exchange, in whichever state it is.
func (x *exchange) release() {
	l, started := x.l, x.Rec != nil
	if x.c = nil; x.site != nil {
		x.site.drop()
	}
	if started {
		x.Finish(&l.meter)
		x.Presence.End()
	}
	if x.lent == 0 && len(l.spare) < maxSpare && cap(x.head)+cap(x.body) <= 8<<10 && cap(x.Head.Fields) <= 128 {
		l.spare = append(l.spare, x)
	}
}

// size returns how many bytes the whole request has.
func (x *exchange) size() int64 { return int64(len(x.head)) + x.Head.Length }

// start starts a request that has arrived whole.
func (x *exchange) start(body []byte) {
	x.body, x.state, x.last = append(x.body[:0], body...), deciding, x.Head.Names([]byte("close"))
	x.l.Dispatcher.Begin(&x.Request, x.l.now, int(x.size()), x.c.tlsVersion)
	x.c.deadline = time.Time{}
	x.do(x.Start(x.c.peer))
}

// do carries out a step of the dispatcher.
func (x *exchange) do(step dispatch.Step) {
	if step < dispatch.Yield {
		x.c.move(x.Inside())
	}
	switch step {
	case dispatch.Forward:
		x.forward()
	case dispatch.Answer:
		x.reply()
	case dispatch.Stream:
		x.openStream()
	case dispatch.Form:
		x.do(x.Form(x.body))
	case dispatch.Yield:
		x.yield()
	case dispatch.Submit:
		x.submit()
	case dispatch.CatchUp:
		x.catchUp()
	default:
		panic(fmt.Sprint("owr: a loop cannot take step ", step))
	}
}

// yield serves a visitor that is not inside if this turn has time for it, and parks it if not.
func (x *exchange) yield() {
	switch l := x.l; {
	case l.budget > 0:
		l.budget--
		x.do(x.Proceed())
	case len(l.parked) >= maxParked:
		x.do(x.TurnAway())
	default:
		x.lent++
		x.state, x.since, x.c.deadline = parked, l.now, l.now.Add(x.Room.Config.Gate.DecisionTimeout)
		l.parked = append(l.parked, x)
	}
}

// unpark continues an exchange that was in loop.parked, unless it was turned away or is over.
func (x *exchange) unpark() {
	if x.lent--; x.c != nil && x.state == parked {
		defer x.c.rescue()
		x.l.budget--
		x.state, x.lag, x.c.deadline = deciding, x.l.now.Sub(x.since), time.Time{}
		x.do(x.Resume(x.lag))
	}
}

// submit sends a command to the cluster. All commands of a request have one deadline.
func (x *exchange) submit() {
	if x.c.deadline.IsZero() {
		x.c.deadline = x.l.now.Add(x.Room.Config.Gate.DecisionTimeout)
	}
	x.since = x.l.now
	if err := x.Submit(x.c.deadline, x.decided); err != nil {
		x.do(x.Decided(queue.Decision{}, err))
		return
	}
	x.lent++
}

func (x *exchange) afterDecision() {
	x.Room.Gate.Took(x.l.now.Sub(x.since) + x.lag)
	if x.lent--; x.c != nil && x.state == deciding { // else the decision is too late
		defer x.c.rescue()
		x.do(x.Decided(x.decision, x.err))
	}
}

func (x *exchange) catchUp() {
	x.state = catchingUp
	v := gate.Verdict{Outcome: gate.Failed}
	x.aside(func() { v = x.Wait(x.l.Base) }, func() {
		if x.c != nil {
			x.do(x.Conclude(v))
		}
	})
}

// aside calls slow on a goroutine, and after that then in the loop, even if slow panics. The
// exchange may be over by then.
func (x *exchange) aside(slow, then func()) {
	l, c := x.l, x.c
	x.lent++
	l.Work.Go(func() {
		l.call(slow)
		l.post(func() {
			defer c.rescue()
			x.lent--
			then()
		})
	})
}

// sweep checks on a client that waits for the site, and ends a wait whose time is over.
func (x *exchange) sweep() {
	c, now := x.c, x.l.now
	defer c.rescue()
	switch {
	case (x.state == asking || x.state == relaying) && now.After(x.lookAt) && !x.look():
		c.end()
	case x.state == blocked:
		if now.After(x.lookAt) {
			x.unblock()
		}
	case !now.After(c.deadline):
	case x.state == receiving:
		c.handOver(c.partial)
	case x.state == parked:
		x.do(x.TurnAway())
	case x.state == deciding:
		x.do(x.Decided(queue.Decision{}, os.ErrDeadlineExceeded))
	case x.site != nil && !x.queued:
		x.siteFailed(os.ErrDeadlineExceeded)
	}
}

// halfClosed notes that the client has closed its sending side. It may still read: see
// conns.Ending.
func (x *exchange) halfClosed() {
	x.ending.See(x.l.now)
	x.lookAt = x.l.now.Add(conns.EndGrace)
}

// look reports whether the client may still be there, and keeps its slot if it is.
func (x *exchange) look() bool {
	c := x.c
	x.lookAt = x.l.now.Add(origin.LookEvery)
	link := conns.LinkOf(c.fd)
	if c.ends && !link.Gone {
		ahead, gone := x.ending.Probe(x.l.now, x.stage)
		if link.Gone = gone; ahead != "" {
			link.Gone = c.write([]byte(ahead)) != nil
			if x.count(len(ahead)); x.stage == conns.BeforeAnswer {
				x.ahead += len(ahead)
			}
		}
	}
	if !link.Gone && !link.Away {
		x.Presence.Keep()
	}
	return !link.Gone
}
