package proxy

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/proxy/origin"
)

// An upload sends a request body to the origin. It has its own goroutine, so that the origin may
// answer before it has read the whole body.
type upload struct {
	s      *Server
	client *clientConn
	conn   *origin.Conn
	length int64 // bytes; -1: chunked
	gate.Presence

	done    chan struct{} // closed when run has returned; only then are the fields below final
	stopped chan struct{}

	complete  bool
	clientErr error // the client's side failed
}

// upload starts to send a body of length bytes, or -1 in chunks, to the origin.
func (c *clientConn) upload(body io.Reader, to *origin.Conn, length int64, p gate.Presence) *upload {
	u := &upload{
		s: c.s, client: c, conn: to, length: length, Presence: p,
		done: make(chan struct{}), stopped: make(chan struct{}),
	}
	go u.run(body)
	return u
}

// errDefect is the error after a panic in one of owr's goroutines.
var errDefect = errors.New("a defect in owr")

var errBodyTooLong = errors.New("the body is longer than WR_MAX_BODY")

// answerGrace is how long an origin that has stopped reading may take to send its answer, which may
// give the reason.
const answerGrace = 2 * time.Second

func (u *upload) run(body io.Reader) {
	defer close(u.done)
	defer func() {
		if r := recover(); r != nil {
			u.s.panicked(r)
			u.clientErr = errDefect
			u.conn.Cut()
		}
	}()
	clientErr, originErr := u.copy(body)
	switch {
	case clientErr != nil:
		// The origin must not take this part of the body for the whole body.
		u.clientErr = clientErr
		u.conn.Cut()
	case originErr != nil:
		u.conn.Hurry(min(u.conn.Timeout, answerGrace))
	default:
		u.complete = true
		u.conn.Hurry(u.conn.Timeout)
	}
}

func (u *upload) copy(body io.Reader) (clientErr, originErr error) {
	buf := copyBuffers.Get().(*[copySize]byte)
	defer copyBuffers.Put(buf)
	u.client.received.Restart()
	total := int64(0)
	for {
		_ = u.client.SetReadDeadline(time.Now().Add(u.s.cfg.StallTimeout))
		if u.isStopped() { // after the deadline is set, so that end's own deadline is the last
			return nil, context.Canceled
		}
		begun := u.client.received.Begin()
		n, err := body.Read(buf[chunkRoom : copySize-2])
		if slow := u.client.received.End(begun, n); slow != nil && err == nil {
			err = slow
		}
		if n > 0 {
			if total += int64(n); u.s.cfg.MaxBody > 0 && total > u.s.cfg.MaxBody {
				return errBodyTooLong, nil // with a Content-Length, the head was refused
			}
			u.Beat()
			if _, werr := u.conn.Write(u.frame(buf, n)); werr != nil {
				return nil, werr
			}
		}
		switch {
		case err == nil:
		case u.isStopped(): // owr has stopped the upload, not the client
			return nil, context.Canceled
		case !errors.Is(err, io.EOF):
			u.s.count.TooSlow(err)
			return err, nil
		case u.length >= 0 && total != u.length, !u.client.framer.Whole():
			// fasthttp takes the end of the connection for the end of a chunked body.
			return io.ErrUnexpectedEOF, nil
		case u.length < 0:
			_, werr := u.conn.Write(http1.LastChunk)
			return nil, werr
		default:
			return nil, nil
		}
	}
}

func (u *upload) isStopped() bool {
	select {
	case <-u.stopped:
		return true
	default:
		return false
	}
}

// frame returns the bytes for the origin: the n bytes at chunkRoom, as a chunk if the body is
// chunked.
func (u *upload) frame(buf *[copySize]byte, n int) []byte {
	if u.length >= 0 {
		return buf[chunkRoom : chunkRoom+n]
	}
	return frameChunk(buf, n)
}

// soonDone reports whether the whole body has been sent, or will be in a moment. Most origins
// answer right after the last byte.
func (u *upload) soonDone() bool {
	timer := time.NewTimer(20 * time.Millisecond)
	defer timer.Stop()
	select {
	case <-u.done:
		return u.complete
	case <-timer.C:
		return false
	}
}

// end stops the upload, and returns when its goroutine has ended.
func (u *upload) end() {
	select {
	case <-u.done:
		return
	default:
	}
	select {
	case <-u.stopped:
	default:
		close(u.stopped)
	}
	_ = u.client.SetReadDeadline(time.Unix(1, 0))
	u.conn.Cut() // the request is incomplete, so the connection cannot be used again
	<-u.done
}
