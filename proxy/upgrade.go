package proxy

import (
	"crypto/sha1"
	"encoding/base64"
	"errors"
	"io"
	"net"
	"sync/atomic"
	"time"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/proxy/origin"
	"github.com/openwaitingroom/owr/queue"
)

// isWebSocket reports whether a request asks for a WebSocket, the only upgrade that is forwarded.
// owr ignores any other Upgrade line, as RFC 9110 allows.
func isWebSocket(h *http1.Head) bool {
	return http1.EqualFold(h.Upgrade, "websocket") && string(h.Method) == "GET" && !h.HasBody()
}

// upgrade forwards a WebSocket handshake. It uses a new connection to the origin, which
// serves nothing else, unless the client is pinned to one. It takes over the client's connection
// only after a 101 that fits the handshake.
func (x *exchange) upgrade(p gate.Presence) {
	out := buffers.get()
	defer buffers.put(out)
	out.data = x.AppendRequest(out.data, &x.c.siteName)
	r := responses.Get().(*http1.Response)
	defer responses.Put(r)
	c, _, size, err := x.c.roundTrip(nil, out.data, r, p)
	if err == nil && r.Status == 101 && (!http1.EqualFold(r.Upgrade, "websocket") || !accepts(r, &x.Head)) {
		x.Room.Origin.Discard(c)
		err = http1.ErrSwitch
	}
	if err != nil {
		x.failed(err, nil)
		p.End()
		return
	}
	if r.Status != 101 {
		r.Keep = r.Keep && c.Pinned()
		x.relay(relayed{c, r, size, nil, p})
		return
	}
	head := x.AppendResponse(nil, r, false)
	_, _ = c.Reader.Discard(size)
	x.openTunnel(c, head, p)
}

// accepts reports whether a 101 answers this very handshake: its Sec-WebSocket-Accept is computed
// from the request's Sec-WebSocket-Key (RFC 6455, section 4.2.2). Browsers check this too. The
// check here keeps owr from opening a tunnel to an origin that has answered out of order. A
// handshake without a key does not come from a browser, and there is nothing to compare.
func accepts(r *http1.Response, h *http1.Head) bool {
	key, ok := http1.ValueOf(h.Fields, "sec-websocket-key")
	if !ok {
		return true
	}
	sum := sha1.Sum(append(append([]byte(nil), key...), "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"...))
	got, _ := http1.ValueOf(r.Fields, "sec-websocket-accept")
	return string(got) == base64.StdEncoding.EncodeToString(sum[:])
}

// A tunnel connects a client with an origin. owr copies its bytes and does not interpret them.
type tunnel struct {
	s      *Server
	gate   *gate.Gate
	client *clientConn
	origin *origin.Conn
	token  queue.Token
	moved  atomic.Int64 // when the last byte passed, Unix nanoseconds
}

// openTunnel takes the client's connection over from fasthttp.
func (x *exchange) openTunnel(c *origin.Conn, head []byte, p gate.Presence) {
	s, site := x.s, x.Room.Origin
	t := &tunnel{s: s, gate: x.Room.Gate, client: x.c, origin: c, token: p.Token}
	t.client.framer.Tunnel()
	c.WaitFor(nil) // the tunnel itself checks on its client
	s.metrics.tunnels.Inc()
	x.takeOver(func(conn net.Conn) { t.run(conn, head, p) }, func() {
		p.Leave()
		s.metrics.tunnels.Dec()
		site.Discard(c)
	})
}

// watchEvery is how often a tunnel checks that its visitor still has its slot.
const watchEvery = time.Second

// run copies in both directions until both sides have closed, one side has failed, or the visitor
// has lost its slot. With Config.TunnelKeepsSlot, a tunnel without traffic also counts as a sign of
// life, as long as its client is there. A tunnel always ends when its visitor loses its slot.
func (t *tunnel) run(client io.Reader, head []byte, p gate.Presence) {
	if _, err := t.client.Write(head); err != nil {
		return
	}
	t.origin.Wait()
	t.moved.Store(time.Now().UnixNano())
	// Only one goroutine may use a presence, so each of the three has its own.
	quiet := p
	ended := make(chan bool, 2) // whether a direction ended properly
	go func() { ended <- t.copy(t.origin, client, p) }()
	go func() { ended <- t.copy(t.client, t.origin.Reader, p) }()
	left := 2
	// In every case, the goroutines that read from the connections must end before the connections
	// are given up.
	defer func() {
		if left > 0 {
			_ = t.client.abort()
			t.origin.Cut()
		}
		for ; left > 0; left-- {
			<-ended
		}
	}()
	// A visitor without a slot has none to keep.
	keeps := t.s.cfg.TunnelKeepsSlot == TunnelKeepsSlotOn && !p.Slotless()
	there := false // whether the client was there a moment ago
	defer func() {
		if there && t.gate.Still(t.token) {
			quiet.Touch() // the last touch may be long ago
		}
	}()
	ticker := time.NewTicker(watchEvery)
	defer ticker.Stop()
	for left > 0 {
		select {
		case ok := <-ended:
			if left--; !ok {
				return
			}
		case <-ticker.C:
			idle := time.Since(time.Unix(0, t.moved.Load()))
			if p.Owned() && !t.gate.Still(t.token) {
				t.client.x.Rec.Evicted()
				return
			}
			if left == 1 && idle > t.s.cfg.IdleTimeout {
				return
			}
			if there = keeps && t.client.link().There(); there {
				quiet.Keep()
			}
		case <-t.s.base.Done():
			return
		}
	}
}

type halfCloser interface {
	io.Writer
	CloseWrite() error
}

// copy moves bytes in one direction, and passes on the end of the stream. It returns false when one
// side failed, or after a panic.
func (t *tunnel) copy(to halfCloser, from io.Reader, p gate.Presence) (whole bool) {
	defer t.s.caught()
	buf := copyBuffers.Get().(*[copySize]byte)
	defer copyBuffers.Put(buf)
	for {
		n, err := from.Read(buf[:])
		if n > 0 {
			p.Beat()
			t.moved.Store(time.Now().UnixNano())
			if _, werr := to.Write(buf[:n]); werr != nil {
				return false
			}
		}
		if errors.Is(err, io.EOF) {
			return to.CloseWrite() == nil
		}
		if err != nil {
			return false
		}
	}
}
