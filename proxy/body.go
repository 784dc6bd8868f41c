package proxy

import (
	"errors"
	"io"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/proxy/origin"
)

// An originBody is the body of a response. fasthttp reads it after the handler has returned, and
// always closes it.
type originBody struct {
	x    *exchange
	conn *origin.Conn
	up   *upload
	keep bool // the connection may serve another request after both bodies
	body http1.BodyReader
	gate.Presence
	counted bool // as a request in flight
	over    bool
}

// newBody returns the body of a response to the client's current request.
func newBody(c *clientConn, r relayed) *originBody {
	return &originBody{
		x: &c.x, conn: r.conn, up: r.up, keep: r.head.Keep, body: http1.NewBodyReader(r.conn.Reader, r.head.Length), Presence: r.Presence,
	}
}

// streams keeps the request counted as in flight after its handler has returned.
func (b *originBody) streams() {
	b.counted = true
	b.x.c.meter.InFlight.Add(1)
}

// Read reads from the origin.
func (b *originBody) Read(p []byte) (int, error) {
	n, err := b.body.Read(p)
	if n > 0 {
		b.Beat()
	}
	if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, origin.ErrClientGone) {
		b.x.Erred(origin.AsError(err, origin.FaultCut))
	}
	return n, err
}

// SupportsBodyWriteTo tells fasthttp to use WriteTo.
func (b *originBody) SupportsBodyWriteTo() bool { return true }

// WriteTo copies the body to w, each piece as it arrives.
func (b *originBody) WriteTo(w io.Writer) (int64, error) {
	if rf, ok := w.(io.ReaderFrom); ok {
		return rf.ReadFrom(struct{ io.Reader }{b})
	}
	buf := copyBuffers.Get().(*[copySize]byte)
	defer copyBuffers.Put(buf)
	total := int64(0)
	for {
		n, err := b.Read(buf[:])
		if n > 0 {
			if _, werr := w.Write(buf[:n]); werr != nil {
				return total, werr
			}
			total += int64(n)
		}
		if errors.Is(err, io.EOF) {
			return total, nil
		}
		if err != nil {
			return total, err
		}
	}
}

// Close ends the exchange with the origin.
func (b *originBody) Close() error {
	b.finish()
	return nil
}

// finish keeps the origin's connection for another request if both bodies are complete. Otherwise
// it closes the connection.
func (b *originBody) finish() {
	if b.over {
		return
	}
	b.over = true
	whole := true
	if b.up != nil {
		b.up.end()
		whole = b.up.complete
	}
	if whole && b.body.Ended && b.keep {
		b.x.Room.Origin.Put(b.conn)
	} else {
		b.x.Room.Origin.Discard(b.conn)
	}
	if b.counted {
		b.x.c.meter.InFlight.Add(-1)
	}
	b.Presence.End()
}
