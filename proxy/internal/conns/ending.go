package conns

import (
	"time"

	"github.com/openwaitingroom/owr/proxy/origin"
)

// When a client disconnects while the origin is still working, its request to the origin ends too.
// The client's FIN packet alone does not prove that the client has gone: a client may close only
// its sending side (shutdown) and still read, and the packet is the same.
//
// The difference shows when owr sends something: the system of a client that is gone answers with a
// reset. TCP keep-alive probes do not help, because Linux acknowledges them for a closed socket. So
// owr sends bytes that belong to the answer in any case, ahead of the rest: the first bytes of the
// status line, or zeros before a chunk's size.

const (
	// EndGrace is how long owr waits for the answer after a client has closed its sending side.
	// After that, owr sends the first byte ahead.
	EndGrace = 100 * time.Millisecond
	// QuietGrace is for a client that closes its sending side during an answer of known length.
	// There, no byte can be sent ahead. If the origin sends nothing for this long, the client
	// counts as gone.
	QuietGrace = 1200 * time.Millisecond
)

// statusAhead is the beginning of every answer. Its bytes are sent ahead one by one.
const statusAhead = "HTTP/1."

// zerosAhead is how many zeros may stand before a chunk's size. Readers accept 16 digits, and owr's
// sizes have five at most.
const zerosAhead = 6

// A Stage says how far the answer to a request has come.
type Stage uint8

// The stages.
const (
	BeforeAnswer Stage = iota
	InChunks           // between two chunks
	InBody             // in a body of known length, or one that ends with the connection
)

// StageOf returns the stage of an answer whose body has this length, for a client that knows
// chunks.
func StageOf(length int64) Stage {
	if length < 0 {
		return InChunks
	}
	return InBody
}

// An Ending describes a client that has closed its sending side during a request. The zero value is
// for a client that has not.
type Ending struct {
	at    time.Time // when owr noticed
	next  time.Time // when to check again
	sent  int       // bytes sent ahead in this stage
	stage Stage
	// Moved: the client has been sent bytes of its answer since then. A client that is gone would
	// have answered them with a reset.
	Moved bool
}

// See records that the client has closed its sending side.
func (e *Ending) See(now time.Time) {
	if e.at.IsZero() {
		e.at, e.next, e.Moved = now, now, false
	}
}

// Probe decides what to do about a client that has closed its sending side. Either the client
// counts as gone, or Probe returns bytes to send ahead (perhaps none), which belong to its answer.
// The time between two such bytes doubles; the last one is sent after about half a minute.
func (e *Ending) Probe(now time.Time, s Stage) (bytes string, gone bool) {
	if e.stage != s {
		e.stage, e.sent, e.next = s, 0, now
	}
	if s == InBody {
		return "", !e.Moved && now.Sub(e.at) > QuietGrace
	}
	text := statusAhead
	if s == InChunks {
		text = "000000"[:zerosAhead]
	}
	if e.sent == len(text) || now.Before(e.next) {
		return "", false
	}
	e.next = now.Add(origin.LookEvery << e.sent)
	e.sent++
	return text[e.sent-1 : e.sent], false
}

// A Link is what the operating system knows about the other end of a connection.
type Link struct {
	Ended bool // the other end has closed its sending side
	Gone  bool // both sides are closed
	Away  bool // probes or data get no answer
}

// There reports whether the other end is certainly there.
func (l Link) There() bool { return !l.Ended && !l.Gone && !l.Away }
