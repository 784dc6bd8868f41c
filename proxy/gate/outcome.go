package gate

import "github.com/openwaitingroom/owr/proxy/internal/meaning"

// An Outcome is the kind of answer that a request gets.
type Outcome uint8

// The outcomes.
const (
	LetIn     Outcome = iota // the origin's answer
	Waits                    // the visitor's place in the queue
	Full                     // the queue is full
	Failed                   // the table would have to change, which is not possible now
	Limited                  // too many requests from one visitor or address
	Shed                     // a new visitor for which the cluster has no time or no memory
	Works                    // WR_POW: the visitor has to work for a place, or to wait for one
	NoCookies                // the page was given a cookie, and its poll does not bring it
	Withheld                 // an unowned request (owner.go); new visitors are not let in either
	Resent                   // caused by another site; a page of ours asks to send it again
	Elsewhere                // the browser came by http and is sent to https
	Paused                   // ModePause: the visitor keeps its slot, and nobody gets to the site
	Closed                   // ModeReject
	Draining                 // ModeDrain: the visitor is new, and nobody joins the queue any more
	Called                   // it is the visitor's turn, and its poll takes no slot
	Away                     // the visitor was called and did not come; its poll does not bring it back
	Ambiguous                // the request names two visitors
	outcomes
)

// meanings says what each outcome means. A new outcome needs its constant and its row.
var meanings = [outcomes]meaning.Of{
	LetIn:     {Name: "active", Poll: meaning.Called},
	Resent:    {Name: "resent"},
	Elsewhere: {Name: "to_https"},
	Waits:     {Name: "queued", Word: "waiting", Code: "queued", Poll: meaning.Waiting},
	Called:    {Name: "released", Word: "released", Poll: meaning.Called, Retry: meaning.AsFirst},
	Away:      {Name: "away", Word: "away", Poll: meaning.Waiting},
	// A page without a cookie cannot wait for a place. It polls to find out whether cookies work
	// now.
	NoCookies: {Name: "no_cookies", Word: "no_cookies", Retry: 60},
	Works: {
		Name: "challenged", Word: "waiting", Code: "queued", Poll: meaning.Waiting, Retry: meaning.AfterWork,
		Text: "You have no place in the waiting line yet.",
	},
	Withheld: {
		Name: "withheld", Word: "waiting", Code: "queued", Retry: meaning.AsLast,
		Text: "The site is full, and this request came without a cookie that says whose it is.",
	},
	Full: {
		Name: "full", Word: "full", Status: 503, Retry: 30, Title: "full", Hint: "full_hint", Reloads: true,
		Text: "The waiting line is full.",
	},
	Failed: {
		Name: "failed", Word: "error", Code: "unavailable", Status: 503, Retry: 2,
		Text: "The waiting room cannot decide at the moment.",
	},
	Shed: {
		Name: "shed", Word: "error", Code: "unavailable", Status: 503, Retry: meaning.Spread,
		Title: "arriving", Hint: "arriving_hint", Reloads: true, Text: "Too many visitors are arriving at the moment.",
	},
	Limited: {
		Name: "limited", Word: "limited", Poll: meaning.TooSoon, Status: 429, Retry: 2, Title: "arriving", Hint: "limited_hint",
		Text: "Too many requests.",
	},
	Paused: {
		Name: "paused", Word: "paused", Poll: meaning.Waiting, Status: 503, Retry: meaning.KeepSlot, ByMode: true,
		Title: "paused", Hint: "paused_hint", Reloads: true, Text: "The site takes a short break. You are still inside.",
	},
	Closed: {
		Name: "closed", Word: "closed", Status: 503, Retry: 60, ByMode: true, Title: "closed", Hint: "closed_hint",
		Text: "It is closed here at the moment.",
	},
	Draining: {
		Name: "draining", Word: "draining", Status: 503, Retry: 30, ByMode: true,
		Title: "draining", Hint: "draining_hint", Reloads: true, Text: "Nobody can join the waiting line any more.",
	},
	Ambiguous: {
		Name: "ambiguous", Word: "ambiguous", Status: 400, Retry: meaning.Never,
		Text: "The request names two visitors, in its tickets or cookies. Send one of them.",
	},
}

// Meaning returns how metrics, logs and answers present the outcome. The caller must not change it.
func (o Outcome) Meaning() *meaning.Of { return &meanings[o] }

// String returns the name that the metrics use.
func (o Outcome) String() string { return meanings[o].Name }

var outcomeNames = func() (names [outcomes]string) {
	for o := range outcomes {
		names[o] = o.String()
	}
	return names
}()
