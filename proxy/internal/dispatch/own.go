package dispatch

import (
	"errors"

	"github.com/openwaitingroom/owr/proxy/access"
	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/proxy/page"
	"github.com/openwaitingroom/owr/proxy/via"
)

// An endpoint says whose path a request asks for: the site's, or which of owr's own.
type endpoint uint8

const (
	site endpoint = iota
	poll
	events
	waitingPage
	health
	readiness
	file
)

func endpointOf(path []byte) endpoint {
	switch string(path) {
	case gate.PathCheck:
		return poll
	case gate.PathEvents:
		return events
	case gate.PathQueue:
		return waitingPage
	case gate.PathHealth:
		return health
	case gate.PathReady:
		return readiness
	}
	if gate.IsAsset(path) {
		return file
	}
	return site
}

// gated reports whether the gate decides about requests for the endpoint.
func (e endpoint) gated() bool { return e == site || e == poll || e == events }

// ReadsDisk reports whether a request can get the step File, which may wait for a disk.
func ReadsDisk(h *http1.Head) bool { return endpointOf(h.Path) == file }

// Own reports whether the request is for one of owr's own paths.
func (r *Request) Own() bool { return r.endpoint != site }

// own starts a request for one of owr's own paths.
func (r *Request) own() Step {
	h := &r.Head
	switch get := string(h.Method) == "GET"; {
	case !get && string(h.Method) != "HEAD":
		a := Text(405, "Method Not Allowed")
		a.Allow = "GET, HEAD"
		return r.answer(a)
	case r.endpoint == file:
		return File
	case r.endpoint == health:
		return r.answer(Text(200, "OK"))
	case r.endpoint == readiness:
		return r.answer(r.ready())
	case r.endpoint == events && (!get || h.Http10 || h.HasBody()):
		return r.NoStream() // HTTP/1.0 cannot tell a whole stream from a broken one
	}
	return r.consult()
}

func (r *Request) ready() page.Answer {
	err := errDraining
	if !r.d.NotReady.Load() {
		err = r.Room.Config.Gate.Cluster.Ready()
	}
	if err != nil {
		a := Text(503, err.Error())
		a.RetryAfter = page.RetryFailed
		return a
	}
	r.Room.Gate.Look()
	return Text(200, "OK")
}

var errDraining = errors.New("draining")

// AppendFile appends the head of the answer with a file of WR_ASSETS_DIR, and returns the body.
// These files are for everybody: no gate is asked.
func (r *Request) AppendFile(dst []byte) (head, body []byte) {
	head, body, r.Rec.Status = r.d.cfg.Assets.Answer(dst, &r.Head, gate.AssetOf(r.Head.Path))
	return append(r.Rec.ID.AppendLine(head), "\r\n"...), body
}

// Form sets the Answer to a form from another site: a page that sends it again.
func (r *Request) Form(body []byte) Step {
	return r.answer(r.Room.Pages.FormAgain(&r.Head, body, r.Room.Config.Gate.CookieName))
}

func (r *Request) answer(a page.Answer) Step {
	r.Answer = a
	return Answer
}

// AppendAnswer appends the whole head of r.Answer, and records it. It also works before Begin, for
// a client whose bytes are no request.
func (r *Request) AppendAnswer(dst []byte) []byte {
	a, pages := &r.Answer, &noRoom
	if r.Rec != nil {
		r.Rec.Status, r.Rec.Source, a.RequestID = a.Status, access.ByOwr, &r.Rec.ID
		a.Closes = a.Closes || r.d.Draining.Load()
		if r.Room != nil {
			pages = r.Room.Pages
		}
	}
	return endHead(pages.AppendHead(dst, a, r.From().Scope), a.Closes)
}

// noRoom makes the answers to requests whose room is not known, such as malformed ones.
var noRoom page.Set

// Text returns an answer with one line of plain text.
func Text(status int, line string) page.Answer {
	return page.Answer{Status: status, Kind: page.TypeText, Body: []byte(line + "\n")}
}

// Last returns the bytes of an answer that belongs to no request, and closes its connection.
func Last(a page.Answer) []byte {
	a.Closes = true
	return noRoom.Append(nil, &a, via.Scope{})
}

func endHead(dst []byte, closes bool) []byte {
	if closes {
		dst = append(dst, "Connection: close\r\n"...)
	}
	return append(dst, "\r\n"...)
}
