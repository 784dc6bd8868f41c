package proxy

import "net"

// takeOver makes fasthttp call serve with the client's connection after the handler has returned.
// serve first reads what has been buffered. The connection closes when serve returns, and then free
// is called.
//
// If fasthttp finds that the connection is broken, it never calls serve. Then serveHTTP calls free
// at its end. No other goroutine serves the connection by then, so free is called exactly once in
// either case.
func (x *exchange) takeOver(serve func(net.Conn), free func()) {
	s, c := x.s, x.c
	s.work.Add(1)
	c.onBreak = func() {
		defer s.work.Done()
		defer s.caught()
		defer c.finished()
		free()
	}
	end := c.onBreak
	x.ctx.HijackSetNoResponse(true)
	x.ctx.Hijack(func(conn net.Conn) {
		defer end()
		defer func() { _ = c.abort() }()
		defer s.caught()
		serve(conn)
	})
}
