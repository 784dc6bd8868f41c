package flow

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"runtime"
	"sync/atomic"
	"time"
)

// LastWords is how long closing a connection may wait to send TLS's closing alert (close_notify),
// if the client reads nothing.
const LastWords = 100 * time.Millisecond

// A Conn lies between TLS and TCP. TLS writes whole records. A record that was sent in part
// can neither be taken back nor continued, so an error in the middle of it ends the connection.
// Therefore the write deadline, which moves with every byte of progress, is kept here, below TLS: a
// slow reader that has taken a part of a record has made progress.
type Conn struct {
	net.Conn
	stall   time.Duration
	writing Deadline
	sent    Rate
	fixed   atomic.Bool           // writing has a deadline that does not move
	turns   atomic.Pointer[Turns] // nil except during a client's handshake
	holds   atomic.Bool           // this connection holds a turn
	begun   bool                  // it has had a turn; handshake's goroutine only
	other   io.ReadWriter         // takes the place of Conn; nil: nothing does
}

// Divert makes TLS read and write through rw, without deadlines, until Attach. An event loop runs
// TLS this way. Only Read and Write may be called meanwhile.
func (c *Conn) Divert(rw io.ReadWriter) { c.Conn, c.other = nil, rw }

// Attach ends Divert: TLS goes on over conn.
func (c *Conn) Attach(conn net.Conn) {
	c.Conn, c.other = conn, nil
	c.writing.Forget()
}

// Read gives up the turn of a handshake while it waits for the other side, and then takes a new
// one. A handshake that waits computes nothing.
func (c *Conn) Read(p []byte) (int, error) {
	if c.other != nil {
		return c.other.Read(p)
	}
	turns := c.turns.Load()
	if turns == nil {
		return c.Conn.Read(p)
	}
	c.giveUp(turns)
	n, err := c.Conn.Read(p)
	if err == nil {
		if err = turns.take(c.begun); err == nil {
			c.begun = true
			c.holds.Store(true)
		}
	}
	return n, err
}

// NewConn returns a connection whose writes fail after stall without progress, or when they are
// slower than the rate allows.
func NewConn(conn net.Conn, stall time.Duration, rate Rate) *Conn {
	return &Conn{Conn: conn, stall: stall, sent: rate}
}

// Handshake does a handshake of TLS over the connection as a server, which may take as long as
// limit. It holds one of the turns while it computes.
func (c *Conn) Handshake(secure *tls.Conn, turns *Turns, limit time.Duration) error {
	c.fixed.Store(true)
	if err := c.Conn.SetDeadline(time.Now().Add(limit)); err != nil {
		return err
	}
	c.turns.Store(turns)
	defer func() {
		c.giveUp(turns)
		c.turns.Store(nil)
	}()
	if err := secure.Handshake(); err != nil {
		return err
	}
	c.fixed.Store(false)
	return c.SetDeadline(time.Time{})
}

func (c *Conn) giveUp(turns *Turns) {
	if c.holds.CompareAndSwap(true, false) {
		turns.put()
	}
}

// Write fails once the other side has taken no bytes for the stall time. During a handshake it also
// gives up the turn.
func (c *Conn) Write(p []byte) (int, error) {
	if c.other != nil {
		return c.other.Write(p)
	}
	if turns := c.turns.Load(); turns != nil {
		c.giveUp(turns)
	}
	if c.fixed.Load() {
		return c.Conn.Write(p)
	}
	return Write(c.Conn, &c.writing, p, c.stall, &c.sent)
}

// SetWriteDeadline does nothing. TLS calls it for its closing alert. In a tunnel, that alert may
// come after much data that the client reads slowly. Code that closes the connection for good calls
// finish.
func (*Conn) SetWriteDeadline(time.Time) error { return nil }

// SetDeadline is called when the connection passes to another owner.
func (c *Conn) SetDeadline(t time.Time) error {
	c.writing.Forget()
	return c.Conn.SetDeadline(t)
}

// Finish sets one deadline, d from now, for everything that is still written.
func (c *Conn) Finish(d time.Duration) {
	c.fixed.Store(true)
	_ = c.Conn.SetWriteDeadline(time.Now().Add(d))
}

// Turns limit how many TLS handshakes compute at once. A signature costs as much as many requests,
// and a crowd that arrives at once must not take the processors from visitors inside. A handshake
// holds a turn while it computes, but not while it waits for the other side, so silent clients
// block nobody. Turns are given in the order in which they were asked for.
type Turns struct {
	taken   chan struct{} // holds one element for each turn taken
	waiting atomic.Int64
	limit   int64 // how many handshakes may wait
}

// ErrCrowded ends a handshake that would have to wait for too long.
var ErrCrowded = errors.New("too many handshakes are waiting")

// NewTurns returns turns for count handshakes at once, and lets waiting others wait. Without a
// number it takes one turn for each core, and 1000 that wait for each turn: with an RSA key, that
// is about a second of work.
func NewTurns(count, waiting int) *Turns {
	if count <= 0 {
		count = runtime.NumCPU()
	}
	if waiting <= 0 {
		waiting = 1000 * count
	}
	return &Turns{taken: make(chan struct{}, count), limit: int64(waiting)}
}

// State returns how many turns are taken, and how many handshakes wait for one.
func (t *Turns) State() (taken, waiting int) { return len(t.taken), int(t.waiting.Load()) }

// take waits for a turn. When too many handshakes wait, it refuses one that has not begun to
// compute.
func (t *Turns) take(begun bool) error {
	select {
	case t.taken <- struct{}{}:
		return nil
	default:
	}
	defer t.waiting.Add(-1)
	if t.waiting.Add(1) > t.limit && !begun {
		return ErrCrowded
	}
	t.taken <- struct{}{} // each holder computes without waiting, so a turn becomes free
	return nil
}

func (t *Turns) put() { <-t.taken }
