package page

import (
	"bytes"
	"fmt"
	"time"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/proxy/internal/meaning"
	"github.com/openwaitingroom/owr/proxy/lang"
	"github.com/openwaitingroom/owr/proxy/template"
	"github.com/openwaitingroom/owr/proxy/via"
	"github.com/openwaitingroom/owr/queue"
)

// leastRefresh is how many seconds a browser without scripts leaves between two requests at least.
// Somebody who reads a page slowly needs the time (WCAG 2.2, 2.2.1 and failure F41).
const leastRefresh = 20

// pageRefresh is in how many seconds a visitor without a place is asked to come back at most.
const pageRefresh = 5

// holdPage answers a person that is not let in.
func (o *Set) holdPage(h *http1.Head, v *gate.Verdict) Answer {
	switch m := v.Outcome.Meaning(); {
	case m.Title != "":
		a, n := o.refusal(v), notice{title: m.Title, hint: m.Hint}
		if m.Reloads {
			if n.refresh = a.RetryAfter; m.Retry != meaning.KeepSlot {
				n.refresh = max(n.refresh, leastRefresh)
			}
		}
		return o.turnAway(h, v, a, n)
	case v.Outcome == gate.Withheld:
		return o.notice(o.languageOf(h), h.Target, v, o.refusal(v), notice{title: "framed", hint: "framed_hint", button: "open_window", window: true})
	case v.Outcome == gate.Failed && v.Token == (queue.Token{}):
		// There is no cookie to give yet, so no other page could recognize the visitor.
		return o.waitingPage(h, v, 503)
	case crawler(h):
		// Search engines keep an address that answers "later". Behind a redirect, the page would
		// make them drop the address.
		return o.waitingPage(h, v, 503)
	case o.cfg.QueueMode == ModeInline:
		return o.waitingPage(h, v, o.cfg.QueueStatus)
	}
	location, ok := appendQueuePage(nil, o.name, h.Target, o.shown(v.Position), standingOf(v), "")
	if !ok {
		// At another address the page would not know where the visitor wanted to go.
		return o.waitingPage(h, v, o.cfg.QueueStatus)
	}
	return Answer{Status: 302, location: location, Tell: v}
}

// waitingPage returns the waiting page at the requested address.
func (o *Set) waitingPage(h *http1.Head, v *gate.Verdict, status int) Answer {
	a := Answer{Status: status, Tell: v}
	o.fill(&a, h, v, o.backTo(h), standingOf(v))
	return a
}

// backTo returns where the visitor that sent a request to the site goes on.
func (o *Set) backTo(h *http1.Head) []byte {
	if !safeTarget(h.Target) {
		return []byte(o.mainPath)
	}
	return h.Target
}

// turnAway makes a page for a visitor that gets no place in line the body of an answer.
func (o *Set) turnAway(h *http1.Head, v *gate.Verdict, a Answer, n notice) Answer {
	w := o.viewOf(o.languageOf(h), o.placeOf(v, a.RetryAfter))
	w.notice, w.message, w.target = n, o.message.in(h), o.backTo(h)
	o.show(&a, w, &o.design.notice)
	return a
}

// Queue returns the answer to GET /queue.html.
func (o *Set) Queue(h *http1.Head, from *via.Sender) Answer {
	if o.gate.PageElsewhere(h, from) {
		return o.secureAnswer(h, from)
	}
	if o.cfg.Template != nil {
		// It may never poll, and shows more of the place than a query can carry.
		if v, ok := o.gate.Place(h, from); ok {
			return o.queuePage(h, &v, standingOf(&v))
		}
	}
	return o.queuePage(h, &gate.Verdict{Outcome: gate.Waits, Position: queryPosition(h.Target)}, queryStanding(h.Target))
}

// queuePage returns the answer to GET /queue.html. The built-in page does not read the visitor's
// state. The redirect has put position and standing into the query, and the page's own poll brings
// newer ones.
func (o *Set) queuePage(h *http1.Head, v *gate.Verdict, stands standing) Answer {
	target, ok := carried(h.Target)
	if !ok {
		target = []byte(o.mainPath)
	}
	a := Answer{Status: 200}
	o.fill(&a, h, v, target, stands)
	a.RetryAfter, a.roomLines, a.reader = 0, roomLines{inRoom: true, status: "waiting"}, o.cfg.CORS.readerOf(h)
	return a
}

// fill makes the waiting page the body of an answer, for a visitor that wants to go to target. A
// browser without scripts comes back when the page's script would poll, but for leastRefresh.
func (o *Set) fill(a *Answer, h *http1.Head, v *gate.Verdict, target []byte, stands standing) {
	position := o.shown(v.Position)
	a.RetryAfter = o.retryAfter(v.Position)
	switch stands {
	case standsOut, standsKept:
		a.RetryAfter, position = o.retryShed(), 0
	case standsJoining, standsUnsaid:
		a.RetryAfter = min(a.RetryAfter, pageRefresh)
	}
	w := o.viewOf(o.languageOf(h), o.placeOf(v, a.RetryAfter))
	w.Known, w.Position, w.stands, w.work = w.Known && position > 0, position, stands, o.cfg.Work
	w.message = o.message.in(h)
	w.own = string(h.Path) == gate.PathQueue
	_, w.still = gate.QueryValue(h.Target, paramStill)
	w.target = target
	w.stopURL = stillURL(o.name, target, position, stands)
	o.show(a, w, o.waiting())
}

// paramStill of /queue.html asks for the page without a refresh.
const paramStill = "still"

// stillURL returns the address of that page, for a visitor that wants to go to target.
func stillURL(room string, target []byte, position int, stands standing) string {
	address, _ := appendQueuePage(nil, room, target, position, stands, paramStill+"=1")
	return string(address)
}

// waiting returns the template of the waiting page.
func (o *Set) waiting() *page {
	if o.cfg.Work > 0 {
		return &o.design.working
	}
	return &o.design.waiting
}

// viewOf returns what all pages have in common.
func (o *Set) viewOf(words *lang.Language, p place) *view {
	return &view{variables: variables{words: words, room: o.name, place: p, now: time.Now()}, claim: o.cfg.Claim, brand: &o.cfg.Brand}
}

// render makes a page the body of an answer.
func (o *Set) render(a *Answer, v *view, p *page) {
	a.Kind = typeHTML
	a.Body, a.policy = p.render(v)
	a.policy += frameAncestors + o.cfg.FrameAncestors
}

const frameAncestors = "; frame-ancestors "

// notice makes a page without a place the body of an answer. target is what was requested.
func (o *Set) notice(words *lang.Language, target []byte, v *gate.Verdict, a Answer, n notice) Answer {
	p := place{}
	if v != nil {
		p = o.placeOf(v, a.RetryAfter)
	}
	w := o.viewOf(words, p)
	if w.notice = n; safeTarget(target) {
		w.target = target
	}
	o.render(&a, w, &o.design.notice)
	return a
}

// languageOf returns the language in which the sender of a request reads.
func (o *Set) languageOf(h *http1.Head) *lang.Language {
	asked, _ := gate.QueryValue(h.Target, paramLanguage)
	accepted, _ := http1.ValueOf(h.Fields, "accept-language")
	return o.languages.For(asked, accepted)
}

// paramLanguage of an address of owr's own names the language of the page.
const paramLanguage = "lang"

// An Asker is what an answer about the site needs of a request that the site did not answer.
type Asker struct {
	page   bool   // it gets a page
	target []byte // where it may ask again by itself; nil: nowhere, since it may have arrived
	words  *lang.Language
	reader string // as in Answer
}

// AskerOf returns the asker of a request. target is as in Asker, and the caller keeps it.
func (o *Set) AskerOf(h *http1.Head, target []byte) Asker {
	return Asker{h.Person(), target, o.languageOf(h), o.cfg.CORS.readerOf(h)}
}

// Keep returns an asker that is valid after its request.
func (a Asker) Keep() Asker {
	a.target = bytes.Clone(a.target)
	return a
}

// SiteError returns the answer for a visitor when the origin did not answer. The reason
// appears only in the metrics.
//
// A page that may repeat the request does so by itself, at growing intervals. Each try is a sign of
// life, and the longest interval is short enough to keep the visitor's slot. Only the visitor
// itself sends a form again, because the form may have arrived. The page promises nothing about the
// slot, because that ends when no sign of life arrives.
func (o *Set) SiteError(from Asker, status int, v *gate.Verdict, closes bool) Answer {
	longest := min(o.room.Limits().ActiveTTL/3, retrySiteMost)
	after := min(retrySite+int(retrySite*o.pace.random()), max(1, int(longest/time.Second)))
	a := Answer{Status: status, Closes: closes, Tell: v, RetryAfter: after, roomLines: roomLines{inRoom: true}, reader: from.reader}
	n, detail := notice{title: "site_down", hint: "site_hint"}, "The site could not be reached."
	if status == 504 {
		n.title, detail = "site_slow", "The site did not answer in time."
	}
	switch {
	case !from.page:
		o.setProblem(&a, nil, nil, detail)
		return a
	case from.target == nil:
		n.hint = "site_form"
	default:
		n.button, n.longest, n.refresh = "try_now", int(longest.Milliseconds()), after
	}
	return o.notice(from.words, from.target, nil, a, n)
}

// show makes a page about the visitor's place the body of an answer: that of the operator, or p.
//
// A page of the operator's may have been made for another waiting room, and know nothing of this
// one. If it does not ask for the place by itself, the answer has the browser ask again. A visitor
// who has no place yet takes it by loading a picture, long before that.
func (o *Set) show(a *Answer, v *view, p *page) {
	own := o.cfg.Template.page()
	switch {
	case own == nil && o.marked != nil && v.notice.title == "":
		v.words = lang.Of(o.cfg.Language) // the page itself is in one language
		a.Kind, a.Body, a.policy = typeHTML, o.marked.render(v), o.marked.policy+frameAncestors+o.cfg.FrameAncestors
	case own == nil:
		o.render(a, v, p)
	default:
		v.notice = notice{}
		if v.stands == standsJoining || v.stands == standsUnsaid { // an estimate is no place
			v.Known, v.Position, v.Ahead, v.Line = false, 0, 0, 0
		}
		o.render(a, v, &own.page)
		if own.polls {
			return
		}
		if join := v.joinURL(); join != "" {
			a.Body = append(a.Body, `<img src="`+string(template.AppendEscaped(nil, join))+`" alt="" width="1" height="1" hidden>`...)
		}
		if seconds := v.refreshIn(); seconds > 0 && !v.still {
			a.refresh = fmt.Appendf(nil, "%d;url=%s", seconds, v.Value("returnUrl"))
		}
	}
}
