package proxy

import (
	"cmp"
	"errors"
	"net"
	"os"

	"github.com/valyala/fasthttp"

	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/proxy/internal/dispatch"
	"github.com/openwaitingroom/owr/proxy/page"
)

// An exchange is the request that fasthttp serves on a connection.
type exchange struct {
	dispatch.Request
	s       *Server
	c       *clientConn
	ctx     *fasthttp.RequestCtx // valid while a handler runs
	step    dispatch.Step
	decided bool // step is valid
}

func exchangeOf(ctx *fasthttp.RequestCtx) *exchange {
	x := &clientOf(ctx).x
	x.ctx = ctx
	return x
}

// decide returns what has to be done with the request, whose head the connection's framer has read.
// It asks the dispatcher once.
func (x *exchange) decide() dispatch.Step {
	switch refusal := x.c.framer.Refusal; {
	case x.Rec == nil: // fasthttp has seen the end of a head where there is none
		return x.s.dispatcher.Refuse(&x.Request, x.c.peer, cmp.Or(refusal, &http1.Refusal{Status: 400, Reason: "two readings of a request"}))
	case x.decided:
	case refusal != nil:
		return x.s.dispatcher.Refuse(&x.Request, x.c.peer, refusal)
	default:
		x.step, x.decided = x.Decide(x.s.base, x.c.peer), true
	}
	return x.step
}

// handle serves one request. fasthttp calls it after it has read the head.
func (s *Server) handle(ctx *fasthttp.RequestCtx) {
	x := exchangeOf(ctx)
	x.c.meter.InFlight.Add(1)
	defer x.c.meter.InFlight.Add(-1)
	defer x.survive()
	switch x.decide() {
	case dispatch.Forward:
		x.forward(x.Presence)
	case dispatch.Stream:
		x.sendEvents()
	case dispatch.File:
		x.sendFile()
	case dispatch.Form:
		x.sendAgain()
	default:
		x.send()
	}
}

// survive keeps a panic in one request from ending the process.
func (x *exchange) survive() {
	if r := recover(); r != nil {
		x.s.panicked(r)
		x.ctx.Response.ResetBody()
		x.Answer = page.Refusal(500)
		x.send()
	}
}

// expect decides a request with "Expect: 100-continue", whose client waits for permission to send
// the body. A request that is not let in gets its answer here, and the client never sends the body.
// fasthttp then skips handle and closes the connection.
func (s *Server) expect(ctx *fasthttp.RequestCtx) (status int) {
	x := exchangeOf(ctx)
	status = 500 // after a panic
	defer x.survive()
	if x.decide() != dispatch.Answer || !x.Answer.Closes && x.Own() {
		return fasthttp.StatusContinue
	}
	x.send()
	x.c.lingers()
	return ctx.Response.StatusCode()
}

// headReceived gives the first byte of a body the whole stall time, instead of the time that is
// left for the head. After that byte, upload sets the deadlines.
func (s *Server) headReceived(header *fasthttp.RequestHeader) fasthttp.RequestConfig {
	if n := header.ContentLength(); n > 0 || n == -1 {
		return fasthttp.RequestConfig{ReadTimeout: s.cfg.StallTimeout}
	}
	return fasthttp.RequestConfig{}
}

// malformed answers a request that fasthttp could not parse.
func (s *Server) malformed(ctx *fasthttp.RequestCtx, err error) {
	status := fasthttp.StatusBadRequest
	var small *fasthttp.ErrSmallBuffer
	var timeout net.Error
	switch {
	case errors.As(err, &small):
		status = fasthttp.StatusRequestHeaderFieldsTooLarge
	case errors.Is(err, os.ErrDeadlineExceeded), errors.As(err, &timeout) && timeout.Timeout():
		status = fasthttp.StatusRequestTimeout
	}
	r := &http1.Refusal{Status: status, Reason: err.Error()}
	if found := clientOf(ctx).framer.Refusal; found != nil {
		r = found
	}
	exchangeOf(ctx).refuse(r)
}
