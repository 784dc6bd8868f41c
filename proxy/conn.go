package proxy

import (
	"crypto/tls"
	"io"
	"net"
	"net/netip"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/openwaitingroom/owr/internal/flow"
	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/proxy/internal/dispatch"
	"github.com/openwaitingroom/owr/proxy/internal/loop"
	"github.com/openwaitingroom/owr/proxy/origin"
)

// The states of a client's connection.
const (
	connIdle   int32 = iota // between two requests, or before the first
	connActive              // in a request or a tunnel
	connClosed              // closed by us
	connMoved               // an event loop has it
)

// A client may still be sending when we close its connection. We then close our side first, and
// read and discard, for at most this long and this many bytes. Otherwise a TCP reset could destroy
// our answer before the client reads it.
const (
	lingerFor   = 2 * time.Second
	lingerBytes = 16 << 20
)

// A clientConn is a client's connection. fasthttp reads from it, and sets the deadlines for heads
// and idle times. Writes have a deadline of their own here, which moves with every byte of
// progress.
//
// Most fields belong to one goroutine at a time. "Reader" is the goroutine that reads from the
// client, "writer" the one that writes to it.
type clientConn struct {
	net.Conn // TCP, or TLS over TCP
	// peer is read by the reader. The goroutine that closes the connection reads it after
	// disown.
	peer       netip.Addr
	born       time.Time // when a goroutine took the connection
	s          *Server
	paced      *flow.Conn // the TCP connection below TLS; nil without TLS
	tlsVersion string     // such as 1.3; empty without TLS
	meter      dispatch.Meter

	// x is the request that is being read or served. It belongs to the reader, then to the
	// request's handler.
	x exchange
	// unread is what has been read and fasthttp has not got yet. It belongs to the reader.
	unread   []byte
	siteName gate.SiteName // belongs to the handler
	// ahead is how many bytes of the answer were sent before the answer was there (see ending). It
	// belongs to the writer.
	ahead   int
	waiting waiting      // belongs to the goroutine that reads from the origin
	login   origin.Login // its own connection to the origin, if it has one
	// onBreak frees what was to be used after the handler (takeOver). nil: nothing to free. It
	// belongs to the goroutine that runs fasthttp.
	onBreak func()
	framer  http1.Framer // belongs to the reader

	reading  flow.ReadDeadline
	writing  flow.Deadline
	received flow.Rate // of the request body; belongs to the reader
	sent     flow.Rate // of the answers; belongs to the writer

	state  atomic.Int32
	linger atomic.Bool
	once   sync.Once
}

// Read reads for fasthttp. It returns bytes of the current request only, and reads the request's
// head on the way.
func (c *clientConn) Read(p []byte) (int, error) {
	if c.state.Load() == connMoved {
		return 0, io.EOF
	}
	if err := c.framer.Before(); err != nil {
		return 0, err
	}
	if len(c.unread) > 0 {
		n := c.take(p[:copy(p, c.unread)])
		if c.unread = c.unread[n:]; len(c.unread) == 0 {
			c.unread = nil
		}
		return n, c.refused(n)
	}
	if err := c.reading.Apply(c.Conn); err != nil {
		return 0, err
	}
	n, err := c.Conn.Read(p)
	c.meter.Client.In.Add(int64(n))
	ours := c.take(p[:n])
	if ours < n {
		c.unread = append(c.unread, p[ours:n]...)
	}
	if err == nil {
		err = c.refused(ours)
	}
	return ours, err
}

// take passes new bytes to the framer, and returns how many of them belong to the current request.
func (c *clientConn) take(data []byte) int {
	n, headEnds := c.framer.Take(data)
	if c.x.Rec != nil {
		c.x.Rec.In += int64(n) // of a body, or of a tunnel
	}
	if headEnds {
		c.x.decided = false
		c.s.dispatcher.Begin(&c.x.Request, time.Now(), len(c.framer.Head), c.tlsVersion)
		switch r := c.x.Head.ReadRaw(c.framer.Head, gate.LongestTarget); {
		case r != nil:
			c.framer.Refuse(r)
		case c.s.cfg.MaxBody > 0 && c.x.Head.Length > c.s.cfg.MaxBody:
			c.framer.Refuse(&http1.Refusal{Status: 413, Reason: "body"})
		default:
			c.framer.Body(c.x.Head.Length)
		}
	}
	return n
}

// refused returns the error of a read that has found the request malformed at its first byte.
func (c *clientConn) refused(n int) error {
	if n == 0 && c.framer.Refusal != nil {
		return http1.ErrMalformed
	}
	return nil
}

// newClientConn wraps a connection that the server has accepted.
func newClientConn(s *Server, conn net.Conn, peer netip.Addr) *clientConn {
	pace := flow.NewRate(s.cfg.MinRate, s.cfg.StallTimeout)
	c := &clientConn{Conn: conn, peer: peer, born: time.Now(), s: s, meter: s.dispatcher.SharedMeter(), received: pace, sent: pace}
	c.x.s, c.x.c = s, c
	return c
}

// toLoop gives an idle connection to an event loop, and reports whether one took it. wait is how
// long the next request may take to arrive.
func (c *clientConn) toLoop(wait time.Duration) bool {
	conn := loop.Conn{TCP: c.Conn, TLSVersion: c.tlsVersion, Peer: c.peer}
	if c.paced != nil {
		conn.TCP, conn.TLS = c.paced.Conn, c.Conn.(*tls.Conn)
	}
	moved := c.s.loops.Take(conn, wait, func() bool { return c.state.CompareAndSwap(connIdle, connMoved) })
	if moved {
		c.s.conns.disown(c)
	}
	return moved
}

// claim marks the connection as closed. It reports false if an event loop has it.
func (c *clientConn) claim() bool {
	for {
		if state := c.state.Load(); state == connMoved || c.state.CompareAndSwap(state, connClosed) {
			return state != connMoved
		}
	}
}

// finished ends the connection's request, if there is one. Only the goroutine that serves the
// connection may call it.
func (c *clientConn) finished() { c.x.Finish(&c.meter) }

// Write fails once the client has taken no bytes for the stall time, or too few on average. A slow
// client that takes enough is served on.
func (c *clientConn) Write(p []byte) (int, error) {
	cut := len(p)
	if c.ahead > 0 {
		p = c.behind(p)
	}
	cut -= len(p)
	n, err := c.send(p)
	if err != nil {
		c.s.count.TooSlow(err)
	}
	return cut + n, err
}

func (c *clientConn) send(p []byte) (n int, err error) {
	if c.paced != nil {
		n, err = c.Conn.Write(p)
	} else {
		n, err = flow.Write(c.Conn, &c.writing, p, c.s.cfg.StallTimeout, &c.sent)
	}
	if c.x.Rec != nil {
		c.x.Rec.Sent(n)
	}
	c.meter.Client.Out.Add(int64(n))
	return n, err
}

// SetReadDeadline is called before a read: by fasthttp, and by the goroutine that reads a body.
func (c *clientConn) SetReadDeadline(t time.Time) error { return c.reading.Ask(c.Conn, t) }

// SetDeadline is called by fasthttp when it hands over a connection.
func (c *clientConn) SetDeadline(t time.Time) error {
	c.writing.Forget()
	c.reading.Forget()
	return c.Conn.SetDeadline(t)
}

// ReadFrom takes a streamed body from fasthttp's buffered writer. It sends what it has read at
// once, and does not wait for a buffer to fill.
func (c *clientConn) ReadFrom(r io.Reader) (int64, error) {
	buf := copyBuffers.Get().(*[copySize]byte)
	defer copyBuffers.Put(buf)
	total := int64(0)
	for {
		n, err := r.Read(buf[:])
		if n > 0 {
			m, werr := c.Write(buf[:n])
			total += int64(m)
			if werr != nil {
				return total, werr
			}
		}
		if err == io.EOF {
			return total, nil
		}
		if err != nil {
			return total, err
		}
	}
}

// chunkRoom is the space for a chunk's size line, in bytes.
const chunkRoom = 8

// frameChunk adds the chunk framing around the n bytes at chunkRoom, and returns the whole chunk.
func frameChunk(buf *[copySize]byte, n int) []byte {
	end := chunkRoom + n
	var size [chunkRoom]byte
	line := append(strconv.AppendInt(size[:0], int64(n), 16), "\r\n"...)
	start := chunkRoom - len(line)
	copy(buf[start:], line)
	copy(buf[end:], "\r\n")
	return buf[start : end+2]
}

// copySize is how many bytes of a body are in memory at once.
const copySize = 32 << 10

var copyBuffers = sync.Pool{New: func() any { return new([copySize]byte) }}

// lingers makes Close wait for a client that may still be sending a body that nobody will read.
func (c *clientConn) lingers() { c.linger.Store(true) }

// Close closes the connection. The goroutine that serves the connection calls it when it has
// finished.
func (c *clientConn) Close() error {
	c.finished()
	if c.linger.Swap(false) {
		c.drain()
	}
	return c.abort()
}

// abort closes the connection at once, even in the middle of a request. With TLS it first takes a
// moment to send the closing alert, unless a write is in progress.
func (c *clientConn) abort() error {
	if !c.claim() {
		return nil
	}
	if c.paced != nil {
		c.paced.Finish(flow.LastWords)
	}
	err := c.Conn.Close()
	c.once.Do(func() {
		c.s.conns.disown(c)
		c.s.count.Release(c.peer)
		c.login.End()
	})
	return err
}

// cut is abort without TLS's closing alert.
func (c *clientConn) cut() {
	if c.claim() && c.paced != nil {
		_ = c.paced.Conn.Close()
	}
	_ = c.abort()
}

func (c *clientConn) drain() {
	if c.paced == nil {
		readAndForget(c.Conn)
		return
	}
	c.paced.Finish(lingerFor)
	if c.CloseWrite() == nil {
		readAndForget(c.paced.Conn) // nobody needs to decrypt what the client still sends
	}
}

// readAndForget closes our side of a TCP connection, and reads until the client closes the other
// side.
func readAndForget(conn net.Conn) {
	if tcp, ok := conn.(interface{ CloseWrite() error }); !ok || tcp.CloseWrite() != nil {
		return
	}
	if conn.SetReadDeadline(time.Now().Add(lingerFor)) != nil {
		return
	}
	buf := copyBuffers.Get().(*[copySize]byte)
	defer copyBuffers.Put(buf)
	for total := 0; total < lingerBytes; {
		n, err := conn.Read(buf[:])
		total += n
		if err != nil {
			return
		}
	}
}

// CloseWrite closes our side of a tunnel.
func (c *clientConn) CloseWrite() error {
	if tcp, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return tcp.CloseWrite()
	}
	return nil
}

// closeIfIdle closes the connection unless a request has begun on it. It reports whether it did.
func (c *clientConn) closeIfIdle() bool {
	if !c.state.CompareAndSwap(connIdle, connClosed) {
		return false
	}
	_ = c.abort()
	return true
}

// clientOf returns the connection of a request.
func clientOf(ctx *fasthttp.RequestCtx) *clientConn {
	return ctx.Conn().(*clientConn)
}

// clientConns holds the connections that no event loop has.
type clientConns struct {
	mu  sync.Mutex
	all map[*clientConn]struct{}
}

// rename counts a connection for another address from now on, or returns the answer that refuses
// it.
func (cs *clientConns) rename(c *clientConn, peer netip.Addr) (refusal []byte) {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if _, open := cs.all[c]; !open {
		return nil // it has been cut off, and no address counts it
	}
	if refusal = c.s.count.Rename(c.peer, peer); refusal == nil {
		c.peer = peer
	}
	return refusal
}

// disown forgets a connection that is closed, or that an event loop has.
func (cs *clientConns) disown(c *clientConn) {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	delete(cs.all, c)
}

// own records that a goroutine has the connection.
func (cs *clientConns) own(c *clientConn) {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	cs.all[c] = struct{}{}
}

func (cs *clientConns) list() []*clientConn {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	out := make([]*clientConn, 0, len(cs.all))
	for c := range cs.all {
		out = append(out, c)
	}
	return out
}
