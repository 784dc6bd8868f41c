package proxy

import (
	"bytes"
	"net"
	"sync"
	"time"

	"github.com/openwaitingroom/owr/proxy/push"
)

// This file holds the event streams of visitors in line, GET /wr_events. Package push says what is
// sent when. Event loops serve most streams. Those here have a goroutine each.

// apartStreams are the streams that goroutines serve, one for each connection. Another goroutine
// says what they send. It runs while there are streams.
type apartStreams struct {
	s       *Server
	mu      sync.Mutex
	all     *push.Streams // mu
	running bool          // mu
}

// run sends what is due until there is no stream left.
func (a *apartStreams) run() {
	ticker := time.NewTicker(push.Beat)
	defer ticker.Stop()
	for now := range ticker.C {
		if !a.turn(now) {
			return
		}
	}
}

func (a *apartStreams) turn(now time.Time) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.s.dispatcher.Draining.Load() {
		a.all.Leave()
	}
	func() {
		defer a.s.caught()
		a.all.Turn(now, a.all.Len())
	}()
	a.running = a.all.Len() > 0
	return a.running
}

// An apartStream is a stream with a goroutine of its own.
type apartStream struct {
	push.Stream
	client *clientConn
	texts  chan []byte // what its goroutine sends; closed at the end
}

// Send implements push.Client. A client that has not taken the events before this one is too slow.
func (c *apartStream) Send(text []byte) bool {
	if l := c.client.link(); l.Ended || l.Gone {
		return false
	}
	select {
	case c.texts <- bytes.Clone(text):
		return true
	default:
		return false
	}
}

// End implements push.Client.
func (c *apartStream) End(whole bool) {
	close(c.texts)
	if !whole {
		c.client.cut() // its goroutine may wait for the client
	}
}

// add begins a stream, and reports whether the node has room for it.
func (a *apartStreams) add(c *apartStream, absent time.Duration) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !a.all.Add(&c.Stream, absent, time.Now()) {
		return false
	}
	if !a.running {
		a.running = true
		a.s.work.Go(a.run)
	}
	return true
}

func (a *apartStreams) drop(c *apartStream) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.all.Drop(&c.Stream)
}

// sendEvents answers GET /wr_events. The connection closes after the stream.
func (x *exchange) sendEvents() {
	c := &apartStream{client: x.c, texts: make(chan []byte, 2)}
	var absent time.Duration
	if c.Stream, absent = x.NewStream(c); !x.s.apart.add(c, absent) {
		x.NoStream()
		x.send()
		return
	}
	x.Answer.Closes = true
	head := x.AppendAnswer(nil)
	x.Rec.Sent(len(head))
	c.client.finished() // the line of a stream is about its beginning
	s := x.s
	x.takeOver(func(net.Conn) { c.run(head) }, func() { s.apart.drop(c) })
}

// run sends the head of the answer, and then the events until the stream ends.
func (c *apartStream) run(head []byte) {
	_, err := c.client.Write(head)
	for text := range c.texts {
		if err == nil {
			_, err = c.client.Write(text)
		}
		if err != nil {
			return
		}
	}
}
