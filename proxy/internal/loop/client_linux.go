package loop

import (
	"bytes"
	"net/netip"
	"syscall"
	"time"

	"github.com/openwaitingroom/owr/internal/flow"
	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/internal/dispatch"
	"github.com/openwaitingroom/owr/proxy/page"
)

// A client is a client's connection while a loop has it. It is in loop.idle, or in loop.busy with
// an exchange, or has a stream.
type client struct {
	socket
	peer       netip.Addr
	tlsVersion string
	at         int       // its index in its set
	deadline   time.Time // of what it waits for
	idleFrom   time.Time
	partial    []byte // the beginning of a request
	x          *exchange
	stream     *stream
	sent       flow.Rate
	capped     bool // see space
	siteName   gate.SiteName
}

// A set is a list of clients without an order.
type set []*client

func (s *set) add(c *client) {
	c.at = len(*s)
	*s = append(*s, c)
}

func (s *set) remove(c *client) {
	all := *s
	last := len(all) - 1
	all[c.at] = all[last]
	all[c.at].at = c.at
	all[last] = nil
	*s = all[:last]
}

const (
	// maxRequest is the size of the largest request that a loop takes, head and body.
	maxRequest = 32 << 10
	// bodyGrace is how long a loop waits for a body after its head. The other driver streams a
	// slower one, so that the site can answer early.
	bodyGrace = 50 * time.Millisecond
)

// event handles what epoll reports of the client.
func (c *client) event(events uint32) {
	defer c.rescue()
	ended := c.ends
	c.note(events)
	switch x := c.x; {
	case c.stream != nil:
		c.stream.check()
	case events&(syscall.EPOLLERR|syscall.EPOLLHUP) != 0:
		c.end() // both directions are closed: there is nobody to answer
	case x == nil || x.state == receiving:
		c.receive()
	default:
		if c.ends && !ended {
			x.halfClosed()
		}
		if events&syscall.EPOLLOUT != 0 && x.state == blocked {
			x.unblock()
		}
	}
}

// receive reads the next request, or more of it, and starts it when it is whole.
func (c *client) receive() {
	for l := c.l; c.more(); {
		have := copy(l.in, c.partial)
		n, err := c.read(l.in[have:])
		switch {
		case waits(err):
			return
		case err != nil && c.x != nil:
			c.handOver(c.partial) // half a body gets an answer there
			return
		case err != nil:
			c.end()
			return
		}
		l.meter.Client.In.Add(int64(n))
		if !c.arrived(l.in[:have+n], have) {
			return
		}
	}
}

// arrived looks at all bytes of a request so far, of which the first have are not new. It reports
// whether the loop waits for more.
func (c *client) arrived(in []byte, have int) bool {
	l := c.l
	if c.x == nil {
		size := headSize(in, have)
		if size == 0 && len(in) < min(len(l.in), l.MaxHeader) {
			// A slow head costs only its own bytes here, and elsewhere a goroutine with its
			// buffers.
			if last := l.now.Add(l.HeaderTimeout); have == 0 && last.Before(c.deadline) {
				c.deadline = last
			}
			c.partial = append(c.partial, in[have:]...)
			return true
		}
		if size <= 0 || size >= l.MaxHeader || !c.begin(in[:size]) {
			c.handOver(in)
			return false
		}
	}
	switch x := c.x; {
	case int64(len(in)) < x.size():
		c.partial = append(c.partial, in[have:]...)
		return true
	case int64(len(in)) > x.size():
		c.handOver(in) // a pipeline
	default:
		c.partial = nil
		x.start(in[len(x.head):])
	}
	return false
}

var headEnd = []byte("\r\n\r\n")

// headSize returns the size of the head with which in begins: 0 if its end is missing, and -1 if a
// line does not end in CRLF. The first have bytes were checked before.
func headSize(in []byte, have int) int {
	if in[0] == 'G' && bytes.HasSuffix(in, headEnd) {
		return len(in) // a GET is rarely more than its head, and Parse notices if it is
	}
	for at := have; ; at++ {
		i := bytes.IndexByte(in[at:], '\n')
		switch at += i; {
		case i < 0:
			return 0
		case at == 0 || in[at-1] != '\r':
			return -1
		case at > 1 && in[at-2] == '\n':
			return at + 1
		}
	}
}

// begin gives the client an exchange for a head, and reports whether the loop serves the request.
func (c *client) begin(head []byte) bool {
	l := c.l
	x := l.newExchange()
	x.progress = progress{c: c}
	c.x, c.deadline = x, l.now.Add(bodyGrace)
	l.idle.remove(c)
	l.busy.add(c)
	l.meter.InFlight.Add(1)
	x.head = append(x.head[:0], head...)
	return Parse(x.head, &x.Head) && x.size() <= maxRequest && (l.MaxBody == 0 || x.Head.Length <= l.MaxBody)
}

// rest ends the client's exchange, if it has one. The client is idle then.
func (c *client) rest() {
	if x, l := c.x, c.l; x != nil {
		c.x = nil
		l.busy.remove(c)
		c.await(l.IdleTimeout)
		l.meter.InFlight.Add(-1)
		x.release()
	}
}

// await makes the client an idle one, whose next request may take wait to arrive.
func (c *client) await(wait time.Duration) {
	c.deadline, c.idleFrom = c.l.now.Add(wait), c.l.now
	c.l.idle.add(c)
}

// expire closes an idle connection whose time is over. One that has begun a head gets a 408 first.
func (c *client) expire() {
	if len(c.partial) > 0 {
		c.l.Dispatcher.CountRefusal()
		_ = c.write(dispatch.Last(page.Refusal(408)))
	}
	c.end()
}

// end closes the client's connection, and its connection to the site if it has one.
func (c *client) end() {
	defer func() { // also after a panic in the end of its request
		c.l.idle.remove(c)
		c.close()
		c.l.Count.Release(c.peer)
		c.l.Work.Done()
	}()
	c.rest()
}

// handOver gives the client to the other driver, before its request has started.
func (c *client) handOver(unread []byte) {
	if len(c.pending) > 0 { // it does not even read what TLS says
		c.end()
		return
	}
	l := c.l
	defer l.Work.Done()
	c.rest()
	l.idle.remove(c)
	l.files[c.fd] = file{}
	_ = c.watch(syscall.EPOLL_CTL_DEL, c.urgent)
	tcp, err := connOf(c.fd)
	if c.fd = -1; err != nil {
		l.Log.Warn("connection closed: no file descriptor is free", "err", err)
		l.Count.Release(c.peer)
		return
	}
	if c.tls != nil {
		c.tls.NetConn().(*flow.Conn).Attach(tcp)
	}
	l.HandOver(Conn{TCP: tcp, TLS: c.tls, TLSVersion: c.tlsVersion, Peer: c.peer}, bytes.Clone(unread))
}

// rescue is deferred by the functions that serve a client. A panic then costs only its connection.
func (c *client) rescue() {
	r := recover()
	if r == nil {
		return
	}
	c.l.Panicked(r)
	if c.fd < 0 || c.stream != nil {
		return
	}
	if x := c.x; x != nil && x.state < relaying {
		_ = c.write(dispatch.Last(page.Refusal(500))[x.ahead:])
	}
	c.l.call(c.end)
}
