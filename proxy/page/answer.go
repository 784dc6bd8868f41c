// Package page makes every answer of owr's own: pages, JSON and redirects. It decides nothing.
package page

import (
	"cmp"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/openwaitingroom/owr/proxy/access"
	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/proxy/lang"
	"github.com/openwaitingroom/owr/proxy/via"
	"github.com/openwaitingroom/owr/queue"
)

// Values of Content-Type.
const (
	typeHTML    = "text/html; charset=utf-8"
	TypeText    = "text/plain; charset=utf-8"
	typeJSON    = "application/json"
	typeProblem = "application/problem+json"
)

// How many seconds a client is asked to stay away if no position gives a better number.
const (
	RetryFailed = 2
	retryShed   = 5 // the minimum; up to three times as long

	retrySite     = 5 // the minimum after an error of the site; up to twice as long
	retrySiteMost = 30 * time.Second
)

// A Set makes every response of owr's own for one room, for whichever driver sends it: pages, JSON,
// redirects, and the cookie that goes along. It reads the gate and changes nothing.
//
// Any number of callers. The zero Set can send answers that tell no visitor anything.
type Set struct {
	cfg  Config
	gate *gate.Gate
	room gate.Room
	pace pace
	name string // of the room; empty below feature level 5

	design    *design
	marked    *markedPage // of WR_PAGE_FILE, or nil
	languages *lang.Chooser
	message   roomMessage

	mainPath string // MainURL if it is a path on this host, else "/"
}

// New returns the answers of one room. The error is about a page of the operator's own that cannot
// be used.
func New(cfg Config, room gate.Room, g *gate.Gate) (*Set, error) {
	o := &Set{cfg: cfg, gate: g, name: g.Name(), room: room, pace: newPace(cfg), mainPath: "/"}
	o.message.room, o.message.all = room, cfg.Language
	o.message.own = queue.Message{Index: uint64(crc32.ChecksumIEEE([]byte(cfg.Message))), Text: cfg.Message}
	if strings.HasPrefix(cfg.MainURL, "/") {
		o.mainPath = cfg.MainURL
	}
	if o.design = usual(); cfg.Brand.Color != "" || cfg.Brand.Logo != "" {
		o.design = newDesign(&cfg.Brand)
	}
	o.languages = lang.NewChooser(cfg.Language, cfg.Languages)
	if len(cfg.File) > 0 && cfg.Template == nil {
		var err error
		if o.marked, err = newMarkedPage(cfg.File); err != nil {
			return nil, fmt.Errorf("waiting page: %w", err)
		}
	}
	return o, nil
}

// An Answer is one response that owr makes itself. Every answer is no-store and varies with the
// cookie, because what one visitor is told must not reach another one through a cache.
type Answer struct {
	Status     int
	Kind       string // Content-Type; empty: no body
	Body       []byte // never changed after it is sent; may be shared
	location   []byte
	policy     string // Content-Security-Policy of a page
	refresh    []byte // when and where a browser asks again, as the header Refresh says it; empty: never
	RetryAfter int    // seconds; 0: none
	Allow      string
	Tell       *gate.Verdict // its visitor gets its cookie with this answer, if it needs one
	Closes     bool          // close the connection after this answer
	reader     string        // the other origin that may read it: see CORS
	Streams    bool          // the body comes later, in chunks
	RequestID  *access.ID    // of the request; nil: it has none
	roomLines
}

// AppendHead appends the head of a, without the empty line at its end.
func (o *Set) AppendHead(dst []byte, a *Answer, scope via.Scope) []byte {
	dst = appendStatusLine(dst, a.Status, "")
	dst = append(time.Now().UTC().AppendFormat(append(dst, "Date: "...), http.TimeFormat), "\r\n"...)
	if a.Kind != "" {
		dst = http1.AppendLine(dst, "Content-Type", []byte(a.Kind))
	}
	switch {
	case a.Streams:
		dst = append(dst, "Transfer-Encoding: chunked\r\nX-Accel-Buffering: no\r\n"...) // nginx would keep the events back
	case a.Status != http.StatusNoContent:
		dst = append(appendInt(append(dst, "Content-Length: "...), len(a.Body)), "\r\n"...)
	}
	dst = append(dst, "Cache-Control: no-store\r\nVary: Cookie"...)
	if a.policy != "" {
		dst = append(dst, ", Accept-Language"...)
	}
	dst = append(dst, "\r\nX-Content-Type-Options: nosniff\r\n"...)
	if len(a.location) > 0 {
		dst = http1.AppendLine(dst, "Location", a.location)
	}
	if a.policy != "" {
		dst = http1.AppendLine(dst, "Content-Security-Policy", []byte(a.policy))
		dst = http1.AppendLine(dst, "Referrer-Policy", []byte("same-origin"))
	}
	if len(a.refresh) > 0 {
		dst = http1.AppendLine(dst, "Refresh", a.refresh)
	}
	if a.RetryAfter > 0 {
		dst = append(appendInt(append(dst, "Retry-After: "...), a.RetryAfter), "\r\n"...)
	}
	if a.Allow != "" {
		dst = http1.AppendLine(dst, "Allow", []byte(a.Allow))
	}
	if a.RequestID != nil {
		dst = a.RequestID.AppendLine(dst)
	}
	dst = o.cfg.CORS.append(a.roomLines.append(dst, o.name), a.reader)
	if a.Tell != nil {
		dst, _ = o.gate.Jar.AppendLine(dst, a.Tell, scope)
	}
	return dst
}

// Append appends a whole answer in the form in which it is sent.
func (o *Set) Append(dst []byte, a *Answer, scope via.Scope) []byte {
	dst = o.AppendHead(dst, a, scope)
	if a.Closes {
		dst = append(dst, "Connection: close\r\n"...)
	}
	return append(append(dst, "\r\n"...), a.Body...)
}

// A problem is an RFC 9457 answer. Programs get it where a browser would get a page.
type problem struct {
	Type       string `json:"type"`
	Title      string `json:"title"`
	Status     int    `json:"status"`
	Detail     string `json:"detail"`
	Position   int    `json:"position,omitempty"`
	RetryAfter int    `json:"retry_after,omitempty"`

	// From feature level 5 on.

	Code string    `json:"code,omitempty"` // the situation in a word
	Room string    `json:"room,omitempty"`
	Eta  *Estimate `json:"eta,omitempty"`

	Cloudflare json.RawMessage `json:"cfWaitingRoom,omitempty"` // with JSONCloudflare
}

// setProblem makes the problem the body of an answer to h whose status and retry time are set. Both
// h and v are nil if the problem is not that of a place.
func (o *Set) setProblem(a *Answer, h *http1.Head, v *gate.Verdict, detail string) {
	a.Kind = typeProblem
	p := problem{Type: "about:blank", Detail: detail, RetryAfter: a.RetryAfter}
	if v != nil {
		told := o.placeOf(v, a.RetryAfter)
		p.Position = told.Position
		if o.name != "" || v.Outcome == gate.Ambiguous {
			p.Code = cmp.Or(v.Outcome.Meaning().Code, statusOf(v))
		}
		if o.name != "" {
			p.Room, p.Eta = o.name, &told.Estimate
		}
		// The sender of a request that is wrong in itself may well be inside.
		if o.cfg.JSON == JSONCloudflare && v.Outcome != gate.Limited && v.Outcome != gate.Ambiguous {
			a.Kind, a.Status = typeJSON, o.heldStatus(v)
			p.Cloudflare = o.viewOf(o.languageOf(h), told).cloudflare()
		}
	}
	p.Title, p.Status = http.StatusText(a.Status), a.Status
	body, err := json.Marshal(p)
	if err != nil {
		panic("owr: " + err.Error()) // numbers and our own texts can always be encoded
	}
	a.Body = body
}

// heldStatus returns the status for a program that knows Cloudflare's object.
func (o *Set) heldStatus(v *gate.Verdict) int {
	if v.Outcome == gate.Closed && o.cfg.RejectStatus != 0 {
		return o.cfg.RejectStatus
	}
	return o.cfg.QueueStatus
}

// standsStill is what programs of queued visitors are told while the line does not move.
const standsStill = "The line stands still at the moment. Your place is kept."

// Hold returns the answer to a request that is not let in.
func (o *Set) Hold(h *http1.Head, v *gate.Verdict, from *via.Sender) Answer {
	a := o.hold(h, v, from)
	a.roomLines, a.reader = roomLines{true, statusOf(v), o.shown(v.Position)}, o.cfg.CORS.readerOf(h)
	return a
}

func (o *Set) hold(h *http1.Head, v *gate.Verdict, from *via.Sender) Answer {
	switch {
	case v.Outcome == gate.Elsewhere:
		return o.secureAnswer(h, from)
	case v.Outcome == gate.Resent:
		return o.linkAgain(h)
	case v.Outcome == gate.Ambiguous: // only a program sends such a request
	case h.Navigation():
		return o.holdPage(h, v)
	case h.FormPost():
		return o.postedPage(h, v)
	}
	a := o.refusal(v)
	o.setProblem(&a, h, v, detailOf(v))
	return a
}

// refusal returns an answer without a body for a request that is not let in.
func (o *Set) refusal(v *gate.Verdict) Answer {
	a := Answer{Status: cmp.Or(v.Outcome.Meaning().Status, 429), RetryAfter: o.retryOf(v), Tell: v}
	if v.Outcome == gate.Closed {
		a.Status = cmp.Or(o.cfg.RejectStatus, a.Status)
	}
	return a
}

// detailOf returns what a program is told that is not let in.
func detailOf(v *gate.Verdict) string {
	const inLine = "You are in the waiting line."
	switch text, stands := v.Outcome.Meaning().Text, standingOf(v); {
	case v.Outcome == gate.Failed && stands == standsOut:
		return "You are not in line yet, and nobody can join it at the moment."
	case text != "":
		return text
	case stands == standsHalted:
		return inLine + " " + standsStill
	case stands == standsMoved:
		return inLine + " " + lang.Of(lang.English).Text("lost")
	}
	return inLine
}

// secureAnswer redirects a browser to the same page by https. A form goes with it: after a 307 the
// browser sends the form again.
func (o *Set) secureAnswer(h *http1.Head, from *via.Sender) Answer {
	authority, ok := o.gate.SecureAuthority(h, from)
	if !ok { // the host was forgotten a moment ago
		return Answer{Status: 503, Kind: TypeText, Body: []byte("Service Unavailable\n"), RetryAfter: RetryFailed}
	}
	location, status := append([]byte("https://"), authority...), 302
	if !h.Reads() {
		status = 307
	}
	return Answer{Status: status, location: http1.AppendLocation(location, h.Target)}
}

// Refusal returns the answer to a request that is malformed or too large. It closes the
// connection.
func Refusal(status int) Answer {
	a := Answer{Status: status, Kind: TypeText, Body: []byte(http.StatusText(status) + "\n"), Closes: true}
	if status == 405 {
		a.Allow = usualMethods
	}
	return a
}

// usualMethods is the value of Allow in an answer 405, which RFC 9110, section 15.5.6 demands. owr
// refuses only TRACE and CONNECT. All other methods go to the site, which decides about them.
const usualMethods = "GET, HEAD, POST, PUT, PATCH, DELETE, OPTIONS"

func appendStatusLine(dst []byte, status int, reason string) []byte {
	dst = append(dst, "HTTP/1.1 "...)
	dst = strconv.AppendInt(dst, int64(status), 10)
	dst = append(dst, ' ')
	if reason == "" {
		reason = http.StatusText(status)
	}
	dst = append(dst, reason...)
	return append(dst, "\r\n"...)
}

func appendInt(dst []byte, n int) []byte { return strconv.AppendInt(dst, int64(n), 10) }
