package proxy

import (
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"time"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/proxy/internal/conns"
	"github.com/openwaitingroom/owr/proxy/origin"
)

// smallBody is the size in bytes of the largest body that is copied instead of streamed. It is
// copied only if all of it has arrived with the head. The client then gets everything in one write,
// and the origin's connection is free at once.
const smallBody = 16 << 10

// forward sends a request to the origin, and the response to the client.
func (x *exchange) forward(p gate.Presence) {
	h := &x.Head
	if len(h.Upgrade) > 0 {
		if isWebSocket(h) {
			x.upgrade(p)
			return
		}
		h.Upgrade = nil
	}
	out := buffers.get()
	defer buffers.put(out)
	out.data = x.AppendRequest(out.data, &x.c.siteName)

	r := responses.Get().(*http1.Response)
	defer responses.Put(r)
	c, up, size, err := x.c.roundTrip(x.ctx.RequestBodyStream(), out.data, r, p)
	if err != nil {
		x.failed(err, up)
		p.End()
		return
	}
	x.relay(relayed{c, r, size, up, p})
}

var responses = sync.Pool{New: func() any { return new(http1.Response) }}

// roundTrip sends the head to the origin, starts the upload of the body if there is one, and reads
// the head of the response.
//
// It tries a second time only when that cannot do anything twice: see Request.MayRepeat.
//
// A WebSocket handshake gets a new connection, unless the client is pinned to one. body may be
// nil if there is none.
func (c *clientConn) roundTrip(body io.Reader, out []byte, r *http1.Response, p gate.Presence) (conn *origin.Conn, up *upload, size int, err error) {
	h := &c.x.Head
	w, who, site, rec := c.waitFor(p), origin.Visitor{Client: c.x.From().Client, Token: p.Token}, c.x.Room.Origin, c.x.Rec
	site.Pins(&c.login, h, who, c.s.proxies.Trusts(c.peer))
	rec.Asked = time.Now()
	for attempt := 0; ; attempt++ {
		r.Status = 0
		fresh := attempt > 0 || len(h.Upgrade) > 0 && !site.IsPinned(&c.login)
		begun := time.Now()
		conn, err = site.Get(c.s.base, fresh, &c.login, w)
		if err != nil {
			return nil, nil, 0, err
		}
		if !conn.Reused {
			rec.Connecting = time.Since(begun)
		}
		if h.HasBody() {
			conn.Wait()
		}
		if _, err = conn.Write(out); err == nil {
			if h.HasBody() {
				up = c.upload(body, conn, h.Length, p)
			}
			if size, err = r.Read(conn.Reader, h.Method, len(h.Upgrade) > 0); err == nil {
				rec.Answered = time.Now()
				site.Bind(&c.login, conn, r, who)
				return conn, up, size, nil
			}
		}
		if up != nil {
			up.end()
			if up.clientErr != nil {
				err = up.clientErr
			}
		}
		nothing := r.Status == 0 && conn.Reader.Buffered() == 0 && !errors.Is(err, os.ErrDeadlineExceeded) && !errors.Is(err, origin.ErrClientGone)
		again := nothing && c.x.MayRepeat(conn.Reused)
		site.Discard(conn)
		if rec.Again = rec.Again || again; !again {
			return nil, up, 0, err
		}
	}
}

// failed answers a request that got no response from the origin.
func (x *exchange) failed(err error, up *upload) {
	if errors.Is(err, origin.ErrClientGone) {
		x.ctx.SetConnectionClose()
		_ = x.c.abort()
		return
	}
	unread := x.Head.HasBody() && (up == nil || !up.complete)
	if up != nil && up.clientErr != nil {
		status := 400
		switch {
		case errors.Is(err, errBodyTooLong):
			status = 413
		case errors.Is(err, os.ErrDeadlineExceeded):
			status = 408
		}
		x.refuse(&http1.Refusal{Status: status, Reason: "body"})
		return
	}
	x.sendSiteError(origin.AsError(err, origin.FaultClosed), unread)
}

// A relayed is a response on its way to the client.
type relayed struct {
	conn *origin.Conn
	head *http1.Response
	size int     // size of the head, which is still in conn's reader
	up   *upload // nil without a request body
	gate.Presence
}

// relay copies the origin's response into ctx, or streams it.
func (x *exchange) relay(r relayed) {
	c, h := r.conn, r.head
	early := r.up != nil && !r.up.soonDone()
	b := buffers.get()
	defer buffers.put(b)
	length := h.Length
	toEnd := length < 0 && x.Head.Http10
	b.data = x.AppendResponse(b.data, h, false)
	_, _ = c.Reader.Discard(r.size)

	client := x.c
	if toEnd {
		client.waiting.answers(conns.InBody, time.Now())
		x.relayToEnd(r, append([]byte(nil), b.data...))
		return
	}
	if err := setHead(x.ctx, b.data); err != nil {
		// fasthttp rejects a head that we accept. The origin's answer is lost, and its connection
		// too.
		if r.up != nil {
			r.up.end()
		}
		x.Room.Origin.Discard(r.conn)
		x.sendSiteError(&origin.Error{Fault: origin.FaultAnswer, Err: err}, early)
		r.End()
		return
	}
	x.ctx.Response.Header.ResetConnectionClose() // a HEAD response may lack a length
	body := newBody(client, r)
	switch {
	case length == 0:
		body.finish()
	case length > 0 && length <= smallBody && int64(c.Reader.Buffered()) >= length:
		all, _ := c.Reader.Peek(int(length))
		x.ctx.Response.SetBody(all)
		_, _ = c.Reader.Discard(len(all))
		body.body.Ended = true
		body.finish()
	default:
		client.waiting.answers(conns.StageOf(length), time.Now())
		body.streams()
		x.ctx.Response.ImmediateHeaderFlush = true
		x.ctx.Response.SetBodyStream(body, int(max(length, -1)))
	}
	if early {
		// The client may still be sending its body. Nobody reads the rest of it, so no request can
		// follow.
		x.ctx.SetConnectionClose()
		client.lingers()
	}
	if x.s.dispatcher.Draining.Load() {
		x.ctx.SetConnectionClose()
	}
}

// relayToEnd sends a body of unknown length to an HTTP/1.0 client, which does not know chunks. It
// sends the bytes as they arrive, and then closes the connection.
func (x *exchange) relayToEnd(r relayed, head []byte) {
	client := x.c
	body := newBody(client, r)
	body.streams()
	x.takeOver(func(net.Conn) {
		if _, err := client.Write(head); err == nil {
			_, _ = client.ReadFrom(struct{ io.Reader }{body})
		}
	}, body.finish)
}
