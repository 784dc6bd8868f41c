package loop

import (
	"cmp"
	"crypto/tls"
	"errors"
	"io"
	"os"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/proxy/internal/conns"
	"github.com/openwaitingroom/owr/proxy/origin"
)

// This file holds the way of a request to the site, and that of any answer to the client. An answer
// moves one piece in a turn, so a download does not hold up the other clients of its loop. The site
// is read only while the client's socket takes everything, so a slow reader costs one piece at
// most.

// The sizes of pieces, in bytes.
const (
	firstPiece   = 64 << 10 // with the head
	smallPiece   = 16 << 10 // for a client whose socket is nearly full
	largestPiece = 256 << 10
	headroom     = 1 << 10 // before a piece, for the lines that owr adds to a head
	// maxUnsent limits what the kernel holds of a long answer before it can send it.
	maxUnsent = 512 << 10
)

// forward sends the request to the site.
func (x *exchange) forward() {
	l := x.l
	x.state, x.Rec.Asked, x.lookAt = asking, l.now, l.now.Add(origin.LookEvery)
	if x.c.ends {
		x.halfClosed()
	}
	if u := l.siteOf(x.Room.Origin).take(x.MayRepeat(true)); u != nil {
		x.ask(u)
	} else {
		x.dial()
	}
}

// dial makes a connection to the site, and sends the request over it.
func (x *exchange) dial() {
	l, pool, begun := x.l, x.Room.Origin, x.l.now
	fd, secure, err := -1, (*tls.Conn)(nil), errors.New("a defect in owr")
	x.aside(func() { fd, secure, err = connect(l.Base, pool) }, func() {
		var u *upstream
		if err == nil {
			u, err = l.siteOf(pool).adopt(fd, secure)
		}
		switch {
		case x.c == nil && err == nil:
			u.put()
		case x.c == nil:
		case err != nil:
			x.do(x.Failed(origin.AsError(err, origin.FaultConnect)))
		default:
			x.Rec.Connecting = l.now.Sub(begun)
			x.ask(u)
		}
	})
}

func (x *exchange) ask(u *upstream) {
	l := x.l
	u.x, x.site = x, u
	x.c.deadline = l.now.Add(x.Room.Config.Origin.Timeout)
	l.out = append(x.AppendRequest(l.out[:0], &x.c.siteName), x.body...)
	l.outbox.send(x, l.out, x.MayRepeat(true)) // the site could close the connection meanwhile
}

// send writes the request to the site, or the next bytes of the answer to the client.
func (x *exchange) send(p []byte) error {
	if x.state != asking {
		return x.write(p)
	}
	err := x.site.write(p)
	if err == nil {
		x.l.meter.Origin.Out.Add(int64(len(p)))
	}
	return err
}

// sent continues after send.
func (x *exchange) sent(err error) {
	switch {
	case x.state != asking:
		x.wrote(err)
	case err != nil:
		x.siteFailed(err)
	case x.Rec.Connecting == 0 && !x.Rec.Again:
		x.Rec.Asked = x.l.now.Add(time.Since(x.l.now)) // what was before that is owr's own share
	}
}

// siteFailed ends an attempt. If the answer has begun, only closing can tell the client.
func (x *exchange) siteFailed(err error) {
	u := x.site
	u.drop()
	switch fault := origin.AsError(err, origin.FaultClosed); {
	case x.state != asking:
		x.Erred(origin.AsError(err, origin.FaultCut))
		x.c.end()
	case fault.Fault == origin.FaultClosed && len(u.partial) == 0 && x.MayRepeat(u.reused):
		x.Rec.Again = true
		x.dial()
	default:
		x.do(x.Failed(fault))
	}
}

// pull moves the next piece of the site's answer to the client.
func (x *exchange) pull() {
	l, u, size := x.l, x.site, firstPiece
	if x.state == relaying {
		left := x.relay.Verbatim()
		if x.Rec.Out >= firstPiece/2 && (left == 0 || left > smallPiece) {
			size = x.c.space()
		}
		if left > smallPiece && u.tls == nil && x.c.tls == nil {
			x.splice(int(min(int64(size), left)))
			return
		}
	}
	have := headroom + copy(l.piece[headroom:], u.partial)
	n, err := u.read(l.piece[have : have+size])
	if waits(err) {
		return
	}
	x.heard(n)
	data := l.piece[headroom : have+n]
	switch l.out = l.out[:0]; {
	case err == nil && x.state == asking:
		data, err = x.answered(data)
	case errors.Is(err, io.EOF) && x.state == relaying:
		l.out, err = x.relay.AppendEnd(l.out)
	}
	out := l.out
	if err == nil && x.state == relaying {
		out, data, err = x.frame(have+n-len(data), have+n)
	}
	if err != nil {
		if len(out) > 0 {
			_ = x.write(out) // the part before the fault
		}
		x.siteFailed(err)
		return
	}
	u.partial = append(u.partial[:0], data...)
	if x.state == asking {
		x.readOn()
		return
	}
	x.freeSite()
	l.outbox.send(x, out, x.site == nil)
}

// frame returns loop.out, followed by what the client gets of the body in loop.piece[from:to]. rest
// is as in BodyRelay.Append. A body with a length stays where it is, and the head goes before it.
func (x *exchange) frame(from, to int) (out, rest []byte, err error) {
	l := x.l
	if n := int(min(x.relay.Verbatim(), int64(to-from))); n > len(l.out) && len(l.out) <= from {
		x.relay.Skip(n)
		out = l.piece[from-len(l.out) : from+n]
		copy(out, l.out)
		return out, l.piece[from+n : to], nil
	}
	l.out, rest, err = x.relay.Append(l.out, l.piece[from:to])
	return l.out, rest, err
}

// answered begins loop.out with the head for the client, once data has all of the site's head. It
// returns the rest of data.
func (x *exchange) answered(data []byte) (rest []byte, err error) {
	l, r := x.l, &x.l.response
	size, err := r.ReadBytes(data[:min(len(data), http1.MaxResponseHead)], x.Head.Method)
	if err == nil && size == 0 && len(data) >= http1.MaxResponseHead {
		err = http1.ResponseError("the interim responses are too large")
	}
	if err != nil || size == 0 {
		return data, err
	}
	x.Rec.Answered, x.last = l.now, x.last || l.Dispatcher.Draining.Load()
	l.out = x.AppendResponse(l.out, r, x.last)
	x.state, x.stage, x.relay = relaying, conns.StageOf(r.Length), http1.NewBodyRelay(r.Length)
	// No other client gets a connection on which the site has asked for a login (NTLM). The
	// credentials come with the next request, which the other driver serves.
	x.keep = r.Keep && !r.Binds
	return data[size:], nil
}

// splice is pull without a copy in user space. The loop's pipe is empty again when it returns.
func (x *exchange) splice(size int) {
	l, c := x.l, x.c
	n, errno := splice(x.site.fd, l.pipe[1], size)
	switch {
	case errno == syscall.EAGAIN:
		x.site.readable = false
		return
	case n == 0:
		x.siteFailed(errors.Join(io.ErrUnexpectedEOF, errno))
		return
	}
	sent, errno := splice(l.pipe[0], c.fd, n)
	var err error
	if rest := l.piece[:n-sent]; len(rest) > 0 {
		if m, _ := syscall.Read(l.pipe[0], rest); m != len(rest) {
			panic("owr: a pipe has lost bytes")
		}
		if err = errno; errno == 0 || errno == syscall.EAGAIN {
			err = c.send(rest)
		}
	}
	x.heard(n)
	x.count(n)
	x.relay.Skip(n)
	x.freeSite()
	x.wrote(err)
}

// space returns the size of the next piece: about as much as the client's socket takes now.
func (c *client) space() int {
	if !c.capped {
		c.capped = true
		_ = unix.SetsockoptInt(c.fd, unix.IPPROTO_TCP, unix.TCP_NOTSENT_LOWAT, maxUnsent) // it only saves memory
	}
	size, used := sendBuffer(c.fd)
	return min(max(min(size, maxUnsent)-used, smallPiece), largestPiece)
}

// heard notes that the site has sent n bytes.
func (x *exchange) heard(n int) {
	x.l.meter.Origin.In.Add(int64(n))
	x.c.deadline = x.l.now.Add(x.Room.Config.Origin.Timeout)
	x.Presence.Beat()
}

// freeSite gives up the site's connection if the answer has ended. That comes before the last
// write, because the client may send its next request at once.
func (x *exchange) freeSite() {
	if !x.relay.Ended {
		return
	}
	x.Presence.Leave()
	if u := x.site; x.keep && len(u.partial) == 0 && len(u.pending) == 0 && u.silent() {
		x.site = nil
		u.put()
	} else {
		u.drop()
	}
}

// readOn gives the exchange another turn if the site has sent more, for which no event will come.
func (x *exchange) readOn() {
	if x.site.more() && !x.queued {
		x.queued = true
		x.lent++
		x.l.ready = append(x.l.ready, x)
	}
}

// dequeue continues an exchange that was in loop.ready.
func (x *exchange) dequeue() {
	x.lent--
	if x.queued = false; x.site != nil {
		x.site.event(0)
	}
}

// reply sends one of owr's own answers.
func (x *exchange) reply() {
	l, a := x.l, &x.Answer
	a.Closes = a.Closes || x.last
	if l.out = x.AppendAnswer(l.out[:0]); string(x.Head.Method) != "HEAD" {
		l.out = append(l.out, a.Body...)
	}
	x.state, x.last = relaying, a.Closes
	l.outbox.send(x, l.out, true)
}

// write sends the next bytes of the answer.
func (x *exchange) write(p []byte) error {
	p, x.ahead = p[x.ahead:], 0
	err := x.c.write(p)
	if err == nil {
		x.count(len(p))
	}
	return err
}

func (x *exchange) count(sent int) {
	x.Rec.Sent(sent)
	x.l.meter.Client.Out.Add(int64(sent))
}

// wrote continues after a write to the client.
func (x *exchange) wrote(err error) {
	c, l := x.c, x.l
	x.ending.Moved = true
	switch {
	case err != nil:
		l.Count.TooSlow(err)
		c.end()
	case len(c.pending) > 0:
		x.state, x.since, x.lookAt, c.deadline = blocked, l.now, l.now.Add(time.Second), l.now.Add(l.StallTimeout)
	case x.site != nil:
		x.readOn()
	case x.last || l.Dispatcher.Draining.Load():
		c.end()
	default:
		c.rest()
		c.receive()
	}
}

// unblock tries to send what is pending: after an event, and once a second, because epoll does not
// report a little space. A client that takes nothing for the stall time, or too little, is closed.
func (x *exchange) unblock() {
	c, now := x.c, x.l.now
	n, err := c.flush()
	if n == 0 && err == nil {
		if x.lookAt = now.Add(time.Second); now.After(c.deadline) {
			x.wrote(os.ErrDeadlineExceeded)
		}
		return
	}
	taken := x.Rec.Out - int64(len(c.pending))
	err, x.taken = cmp.Or(err, c.sent.End(x.since, int(taken-x.taken))), taken
	x.state = relaying
	x.heard(0) // the site's time begins anew
	x.wrote(err)
}
