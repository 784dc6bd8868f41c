package page

import (
	"cmp"
	"strconv"
	"time"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/http1"
)

// Poll returns the answer to a poll. Its JSON has these fields:
//   - status: waiting, full, error, limited or no_cookies,
//   - position (1 or more, if it is known) and retry_after (seconds),
//   - no_quorum (true) while the queue does not move because there is no majority,
//   - pow (challenge, bits, wait in seconds) for a visitor that has no place yet and has to work or
//     to wait for one,
//   - stored: whether the table has a place of the visitor; missing if this node cannot say,
//   - lost (true), with queue_ttl and active_ttl in seconds: the place is a new one, and an earlier
//     one was given up,
//   - cookie (false): the poll brought no cookie, and this answer sets one.
//
// From feature level 5 on, a poll may ask for version 2. Its answer has the words of statusOf for
// status, and what a place has. Its message is what operators tell those in the room, as id and
// text, or null.
func (o *Set) Poll(h *http1.Head, v *gate.Verdict) Answer {
	target, reader := h.Target, o.cfg.CORS.readerOf(h)
	switch v.Outcome {
	case gate.LetIn:
		return Answer{Status: 302, location: wayBack(target, o.cfg.MainURL), Tell: v, roomLines: roomLines{inRoom: true}, reader: reader}
	case gate.Ambiguous:
		return o.Hold(h, v, nil)
	}
	a := Answer{
		Status: cmp.Or(v.Outcome.Meaning().Status, 200), RetryAfter: o.retryOf(v), Kind: typeJSON, Tell: v,
		roomLines: roomLines{true, statusOf(v), o.shown(v.Position)}, reader: reader,
	}
	version2 := o.name != "" && gate.IsVersion2(target)
	switch {
	case a.Status == 503 || v.Outcome == gate.Called:
		a.position = 0
	case v.Outcome == gate.Works || !version2 && a.Status == 200 && v.Outcome != gate.NoCookies:
		a.position = o.shown(max(1, v.Position))
	}
	body := make([]byte, 0, 96)
	if version2 {
		p := o.placeOf(v, a.RetryAfter)
		body = o.appendPlace(make([]byte, 0, 512), &p, h)
	} else {
		body = appendVersion1(body, &a, v)
	}
	if v.Outcome == gate.Works {
		body = appendWork(body, v.Work())
	}
	a.Body = append(o.appendHolding(body, v), '}')
	return a
}

func appendVersion1(dst []byte, a *Answer, v *gate.Verdict) []byte {
	status := a.status
	if v.Outcome.Meaning().ByMode {
		status = "error" // there were no modes in version 1
	}
	dst = append(append(append(dst, `{"status":"`...), status...), '"')
	if a.position > 0 {
		dst = appendInt(append(dst, `,"position":`...), a.position)
	}
	dst = appendInt(append(dst, `,"retry_after":`...), a.RetryAfter)
	if v.Still {
		dst = append(dst, `,"no_quorum":true`...)
	}
	return dst
}

// appendWork appends what the JSON of a poll says about the work for a place.
func appendWork(dst []byte, w gate.Work) []byte {
	dst = append(dst, `,"pow":{"challenge":"`...)
	dst = append(dst, w.Challenge...)
	dst = strconv.AppendInt(append(dst, `","bits":`...), int64(w.Bits), 10)
	dst = strconv.AppendInt(append(dst, `,"wait":`...), int64(w.Wait), 10)
	return append(dst, '}')
}

// appendHolding appends what the JSON of a poll says about the visitor's place and its cookie.
func (o *Set) appendHolding(dst []byte, v *gate.Verdict) []byte {
	if v.Holding != gate.HoldsUnsaid {
		dst = strconv.AppendBool(append(dst, `,"stored":`...), v.Holding.Stored())
	}
	if v.Holding == gate.HoldsNew {
		limits := o.room.Limits()
		dst = appendSeconds(append(dst, `,"lost":true,"queue_ttl":`...), limits.QueueTTL)
		dst = appendSeconds(append(dst, `,"active_ttl":`...), limits.ActiveTTL)
	}
	if v.Named {
		dst = append(dst, `,"cookie":false`...)
	}
	return dst
}

// appendSeconds appends a duration in whole seconds, rounded up.
func appendSeconds(dst []byte, d time.Duration) []byte {
	return strconv.AppendInt(dst, int64((d+time.Second-1)/time.Second), 10)
}
