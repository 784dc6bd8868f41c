package proxy

import (
	"context"
	"errors"
	"net"
	"syscall"
	"time"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/internal/conns"
	"github.com/openwaitingroom/owr/proxy/origin"
)

// A waiting is a request at the origin, with the client that waits for it. It belongs to the
// goroutine that reads from the origin.
type waiting struct {
	client *clientConn
	ending conns.Ending
	stage  conns.Stage
	gate.Presence
}

// waitFor begins the wait of this connection's request for the origin.
func (c *clientConn) waitFor(p gate.Presence) *waiting {
	c.waiting = waiting{client: c, Presence: p}
	return &c.waiting
}

// Look is called when the origin has been silent for a moment. If the client is there, Look keeps
// its slot. If it is gone, Look returns origin.ErrClientGone, which ends the wait.
func (w *waiting) Look(now time.Time) error {
	l := w.client.link()
	if l.Gone {
		return origin.ErrClientGone
	}
	if l.Ended {
		w.ending.See(now)
		bytes, gone := w.ending.Probe(now, w.stage)
		if gone {
			return origin.ErrClientGone
		}
		if bytes != "" {
			if _, err := w.client.send([]byte(bytes)); err != nil {
				return origin.ErrClientGone
			}
			if w.stage == conns.BeforeAnswer {
				w.client.ahead++
			}
		}
	}
	if !l.Away {
		w.Keep()
	}
	return nil
}

// Moved records that the origin has sent something.
func (w *waiting) Moved() { w.ending.Moved = true }

// answers records that the answer begins, and which kind of body it has. If the client closed its
// sending side earlier, its reaction to the head shows whether it is still there.
func (w *waiting) answers(s conns.Stage, now time.Time) {
	w.stage = s
	if s == conns.InBody && w.client != nil && w.client.link().Ended {
		w.ending.See(now)
		w.ending.Moved = true
	}
}

// During calls look regularly while the request waits for something other than a read from the
// origin. The caller must call stop.
func (w *waiting) During(ctx context.Context) (_ context.Context, stop func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	done, over := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(over)
		defer func() {
			if r := recover(); r != nil {
				w.client.s.metrics.panics.Inc()
				cancel(errDefect)
			}
		}()
		ticker := time.NewTicker(origin.LookEvery)
		defer ticker.Stop()
		for {
			select {
			case <-done:
				return
			case now := <-ticker.C:
				if err := w.Look(now); err != nil {
					cancel(err)
					return
				}
			}
		}
	}()
	return ctx, func() {
		close(done)
		<-over
		cancel(nil)
	}
}

// link returns the state of the client's connection.
func (c *clientConn) link() conns.Link {
	conn := c.Conn
	if c.paced != nil {
		conn = c.paced.Conn
	}
	sc, ok := conn.(syscall.Conn)
	if !ok {
		return conns.Link{}
	}
	raw, err := sc.SyscallConn()
	if err != nil {
		return conns.Link{Gone: errors.Is(err, net.ErrClosed)}
	}
	var l conns.Link
	if raw.Control(func(fd uintptr) { l = conns.LinkOf(int(fd)) }) != nil {
		return conns.Link{Gone: true} // owr has closed it
	}
	return l
}

// behind removes from the beginning of an answer the bytes that were sent ahead.
func (c *clientConn) behind(p []byte) []byte {
	n := min(c.ahead, len(p))
	c.ahead -= n
	return p[n:]
}
