package page

import (
	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/http1"
)

// From feature level 5 on, a cluster has rooms with names and modes. Visitors then hear in which
// room they are and how they stand there, and the page asks for more than before.

// The roomLines of an answer are what its header says of the room, and of the visitor in it.
type roomLines struct {
	inRoom   bool   // the answer is about the room: it names it
	status   string // how the visitor stands (statusOf); empty: that is not said
	position int    // 0: not said
}

// statusOf returns the word for how a visitor stands, in polls of version 2 and in X-WR-Status. It
// is empty for one that goes on to the site.
func statusOf(v *gate.Verdict) string { return v.Outcome.Meaning().Word }

// append appends these lines. Below feature level 5 the room has no name, and there are none.
func (l *roomLines) append(dst []byte, room string) []byte {
	if room == "" || !l.inRoom {
		return dst
	}
	dst = http1.AppendLine(dst, "X-WR-Room", []byte(room))
	if l.status != "" {
		dst = http1.AppendLine(dst, "X-WR-Status", []byte(l.status))
	}
	if l.position > 0 {
		dst = http1.AppendLine(dst, "X-WR-Position", appendInt(nil, l.position))
	}
	return dst
}
