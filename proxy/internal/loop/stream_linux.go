package loop

import (
	"time"

	"github.com/openwaitingroom/owr/proxy/push"
)

// streamsInTurn is how many streams a turn of a loop serves at most. Visitors inside wait for that
// long: one or two tenths of a millisecond.
const streamsInTurn = 8

// A stream is the event stream of a visitor in line. It implements push.Client.
type stream struct {
	push.Stream
	c    *client
	last bool // the connection closes after it
}

// openStream makes the connection carry a stream, unless the node has too many.
func (x *exchange) openStream() {
	l, c := x.l, x.c
	s := &stream{c: c}
	var absent time.Duration
	s.Stream, absent = x.NewStream(s)
	if !l.streams.Add(&s.Stream, absent, l.now) {
		x.do(x.NoStream())
		return
	}
	s.last, x.Answer.Closes = x.last, x.last
	l.out = x.AppendAnswer(l.out[:0])
	x.Rec.Sent(len(l.out))
	c.rest() // the record of a stream is about its beginning
	l.idle.remove(c)
	if c.stream = s; s.Send(l.out) {
		s.check()
	} else {
		l.streams.Drop(&s.Stream)
	}
}

// tell sends what is due to the streams, or a part of it.
func (l *loop) tell() {
	if l.Dispatcher.Draining.Load() {
		l.streams.Leave()
	}
	if l.streams.Turn(l.now, streamsInTurn) {
		l.told = l.Push.LastBeat(l.now)
	}
}

// check ends the stream of a client that has sent something, or has gone.
func (s *stream) check() {
	if !s.c.silent() {
		s.c.l.streams.Drop(&s.Stream)
	}
}

// Send reports false for a client whose socket is full: it is too slow.
func (s *stream) Send(text []byte) bool {
	s.c.l.meter.Client.Out.Add(int64(len(text)))
	return s.c.write(text) == nil && len(s.c.pending) == 0
}

// End lets the connection wait for its next request after a whole stream.
func (s *stream) End(whole bool) {
	c := s.c
	c.stream = nil
	if c.await(c.l.IdleTimeout); !whole || s.last || c.l.Dispatcher.Draining.Load() {
		c.end()
	}
}
