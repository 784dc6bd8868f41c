package loop

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/openwaitingroom/owr/proxy/origin"
)

// A Group is the event loops of a server. After Start, any number of goroutines may use it.
type Group struct {
	Config
	all     []*loop
	next    atomic.Uint32 // which loop gets the next client
	passing atomic.Int32  // see passOn
	running sync.WaitGroup
}

// Start starts n loops, or as many as it can.
func (g *Group) Start(n int) error {
	for number := range n {
		l, err := newLoop(g, number)
		if err != nil {
			return err
		}
		g.all = append(g.all, l)
		g.running.Go(l.run)
	}
	return nil
}

// Accept makes the loops accept the connections of a listener, each loop through its own
// descriptor. It reports whether at least one loop does.
func (g *Group) Accept(listener net.Listener) (accepting bool) {
	tcp, ok := listener.(*net.TCPListener)
	if !ok {
		return false
	}
	for _, l := range g.all {
		fd, err := dupOf(tcp)
		if err != nil {
			g.Log.Warn("an event loop cannot accept connections", "err", err)
			continue
		}
		prepare(fd)
		g.Work.Add(1) // until the loop closes the descriptor
		l.post(func() { l.listen(fd) })
		accepting = true
	}
	return accepting
}

// Take moves an idle connection to a loop, and reports whether it did. It asks release last: after
// true from that, nobody else may use the connection. wait is how long the next request may take to
// arrive. Config.Work must count the caller.
func (g *Group) Take(c Conn, wait time.Duration, release func() bool) bool {
	tcp, ok := c.TCP.(*net.TCPConn)
	if !ok || len(g.all) == 0 {
		return false
	}
	fd, err := dupOf(tcp)
	if err != nil {
		return false
	}
	if !release() {
		_ = syscall.Close(fd)
		return false
	}
	_ = tcp.Close()
	g.Work.Add(1) // until the client leaves the loop
	l := g.pick()
	l.post(func() { l.adopt(fd, c, wait) })
	return true
}

// pick returns the loops in turn.
func (g *Group) pick() *loop { return g.all[g.next.Add(1)%uint32(len(g.all))] }

// FreeOne closes one idle connection, and reports whether there was one. It waits for the loops.
// Config.Work must count the caller.
func (g *Group) FreeOne() bool {
	freed, first := make(chan bool, 1), rand.IntN(max(len(g.all), 1))
	for i := range g.all {
		l := g.all[(first+i)%len(g.all)]
		if l.post(func() { freed <- l.freeOne() }) && <-freed {
			return true
		}
	}
	return false
}

// Drain stops accepting connections, and closes those that are idle.
func (g *Group) Drain() { g.each((*loop).drain) }

// CutOff closes all connections of clients.
func (g *Group) CutOff() { g.each((*loop).cutOff) }

// Tidy closes the idle connections to sites whose rooms have gone.
func (g *Group) Tidy() { g.each(func(l *loop) { l.sweepSites(origin.MaxIdle) }) }

// Stop returns when the loops have ended. Config.Work must be done before that.
func (g *Group) Stop() {
	g.each((*loop).stop)
	g.running.Wait()
}

// Turns asks every loop for a sign. The function that it returns waits until all have come round,
// or ctx ends. A loop that has ended gives its sign at once.
func (g *Group) Turns() (wait func(context.Context) error) {
	round := make(chan struct{}, len(g.all))
	for _, l := range g.all {
		if !l.post(func() { round <- struct{}{} }) {
			round <- struct{}{}
		}
	}
	return func(ctx context.Context) error {
		for n := range cap(round) {
			select {
			case <-round:
			case <-ctx.Done():
				return fmt.Errorf("%d of %d event loops have come round: %w", n, cap(round), ctx.Err())
			}
		}
		return nil
	}
}

func (g *Group) each(do func(*loop)) {
	for _, l := range g.all {
		l.post(func() { do(l) })
	}
}
