package proxy

import (
	"encoding/json"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/internal/seal"
	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/identity"
	"github.com/openwaitingroom/owr/proxy/page"
	"github.com/openwaitingroom/owr/proxy/roomtest"
	"github.com/openwaitingroom/owr/queue"
)

// A gateCase is one visitor and what three requests of it are told: a navigation, a script's
// request, and a poll.
type gateCase struct {
	name string
	// prepare sets the room up and returns the Cookie line, or "".
	prepare  func(t *testing.T, r *roomtest.Room) string
	outcome  gate.Outcome
	position int
	tell     bool         // a cookie is set
	kinds    []queue.Kind // what is submitted for one request
	poll     []queue.Kind // the same for a poll; nil: as for the others
	touch    bool         // the request is noted as one of a visitor inside
	asked    bool         // it is noted as one of a visitor outside
	reserved bool         // a poll is noted as asked, and not as a touch
	unsaid   bool         // nothing can be said of the visitor, which may be inside: no redirect to the line
	stands   standing     // what it is told of its place, when that does not follow from the rest
}

// standing is what the visitor is told of its place.
func (c gateCase) standing() standing {
	switch {
	case c.stands != standsUnsaid || c.outcome != gate.Waits:
		return c.stands
	case c.asked || len(c.kinds) > 0 && c.kinds[len(c.kinds)-1] == queue.KindArrive:
		return standsIn
	}
	return standsJoining
}

func kinds(k ...queue.Kind) []queue.Kind { return append([]queue.Kind{}, k...) }

var gateCases = []gateCase{
	{name: "active", prepare: func(t *testing.T, r *roomtest.Room) string {
		_, c := r.Active(t)
		return c
	}, outcome: gate.LetIn},
	{name: "active, worth a touch", prepare: func(t *testing.T, r *roomtest.Room) string {
		_, c := r.Active(t)
		r.Advance(1500 * time.Millisecond)
		return c
	}, outcome: gate.LetIn, touch: true},
	{name: "active, without a proof", prepare: func(t *testing.T, r *roomtest.Room) string {
		token, _ := r.Active(t)
		return "wr_token=" + text(token)
	}, outcome: gate.LetIn, tell: true},
	{name: "active, proof under a key that is gone", prepare: func(t *testing.T, r *roomtest.Room) string {
		token, _ := r.Active(t)
		return "wr_token=" + string(identity.Append(nil, token, seal.NewKey(9), 5))
	}, outcome: gate.LetIn, tell: true},
	{name: "active, past its deadline", prepare: func(t *testing.T, r *roomtest.Room) string {
		_, c := r.Active(t)
		r.Advance(time.Minute)
		return c
	}, outcome: gate.LetIn, kinds: kinds(queue.KindArrive), poll: kinds(queue.KindAsk), asked: true},
	{name: "active past its deadline, and the cluster cannot say", prepare: func(t *testing.T, r *roomtest.Room) string {
		_, c := r.Active(t)
		r.Advance(time.Minute)
		r.SubmitErr = roomtest.ErrNoQuorum
		return c
	}, outcome: gate.Failed, kinds: kinds(queue.KindArrive), poll: kinds(queue.KindAsk), asked: true},
	{name: "queued", prepare: func(t *testing.T, r *roomtest.Room) string {
		r.Queued(t)
		_, c := r.Queued(t)
		return c
	}, outcome: gate.Waits, position: 2, asked: true},
	{name: "queued, without a proof", prepare: func(t *testing.T, r *roomtest.Room) string {
		token, _ := r.Queued(t)
		return "wr_token=" + text(token)
	}, outcome: gate.Waits, position: 1, tell: true, asked: true},
	{name: "queued, with a forged proof", prepare: func(t *testing.T, r *roomtest.Room) string {
		_, c := r.Queued(t)
		return flip(c, len(c)-5)
	}, outcome: gate.Waits, position: 1, tell: true, asked: true},
	{name: "queued, and the cluster cannot say", prepare: func(t *testing.T, r *roomtest.Room) string {
		_, c := r.Queued(t)
		r.SubmitErr = roomtest.ErrNoQuorum
		return c
	}, outcome: gate.Waits, position: 1, asked: true},
	{name: "queued, with a proof under the older key", prepare: func(t *testing.T, r *roomtest.Room) string {
		token, _ := r.Queued(t)
		return r.Older(token)
	}, outcome: gate.Waits, position: 1, tell: true, asked: true},
	{name: "inside, with a proof under the older key", prepare: func(t *testing.T, r *roomtest.Room) string {
		token, _ := r.Active(t)
		return r.Older(token)
	}, outcome: gate.LetIn, tell: true},
	{name: "inside, and the newer key does not sign yet", prepare: func(t *testing.T, r *roomtest.Room) string {
		token, _ := r.Active(t)
		r.Ring[0].Made = r.Clock
		return r.Older(token)
	}, outcome: gate.LetIn},
	{name: "inside, and under the newer key before it signs here", prepare: func(t *testing.T, r *roomtest.Room) string {
		_, c := r.Active(t)
		r.Ring[0].Made = r.Clock
		return c
	}, outcome: gate.LetIn},
	{name: "inside, with a proof under a key that was removed", prepare: func(t *testing.T, r *roomtest.Room) string {
		token, _ := r.Active(t)
		c := r.Older(token)
		r.Ring = r.Ring[:1]
		return c
	}, outcome: gate.LetIn, tell: true},
	{name: "queued, with a proof under a key that was removed", prepare: func(t *testing.T, r *roomtest.Room) string {
		token, _ := r.Queued(t)
		c := r.Older(token)
		r.Ring = r.Ring[:1]
		return c
	}, outcome: gate.Waits, position: 1, tell: true, asked: true},
	{name: "unknown, with a proof under a key that was removed: a first visit", prepare: func(t *testing.T, r *roomtest.Room) string {
		c := r.Older(identity.NewToken())
		r.Ring = r.Ring[:1]
		return c
	}, outcome: gate.LetIn, tell: true, kinds: kinds(queue.KindEnter)},
	{name: "unknown, under a key that this node does not hold, and there is no majority: it keeps its cookie", prepare: func(t *testing.T, r *roomtest.Room) string {
		c := r.Older(identity.NewToken())
		r.Ring, r.NoQuorum, r.SubmitErr = r.Ring[:1], true, roomtest.ErrNoQuorum
		return c
	}, outcome: gate.Failed, unsaid: true},
	{name: "unconfirmed, and back", prepare: func(t *testing.T, r *roomtest.Room) string {
		token := identity.NewToken()
		r.Set(token, queue.View{State: queue.Active, Ticket: 7, Deadline: r.Clock + 20_000})
		return r.Cookie(token, 100)
	}, outcome: gate.LetIn, touch: true},
	{name: "unconfirmed, and back too late for this node's word", prepare: func(t *testing.T, r *roomtest.Room) string {
		token := identity.NewToken()
		r.Set(token, queue.View{State: queue.Active, Ticket: 7, Deadline: r.Clock})
		return r.Cookie(token, 100)
	}, outcome: gate.LetIn, kinds: kinds(queue.KindArrive), poll: kinds(queue.KindAsk), asked: true},
	{name: "absent", prepare: func(t *testing.T, r *roomtest.Room) string {
		token, c := r.Queued(t)
		r.Set(token, queue.View{State: queue.Absent, Ticket: 1, Position: 1})
		return c
	}, outcome: gate.Waits, position: 1, kinds: kinds(queue.KindArrive), poll: kinds(queue.KindAsk), asked: true},
	{name: "absent, and the cluster cannot say", prepare: func(t *testing.T, r *roomtest.Room) string {
		token, c := r.Queued(t)
		r.Set(token, queue.View{State: queue.Absent, Ticket: 1, Position: 1})
		r.SubmitErr = roomtest.ErrNoQuorum
		return c
	}, outcome: gate.Waits, position: 1, kinds: kinds(queue.KindArrive), poll: kinds(queue.KindAsk), asked: true},
	{name: "absent, and it is its turn", prepare: func(t *testing.T, r *roomtest.Room) string {
		token, c := r.Queued(t)
		r.Set(token, queue.View{State: queue.Absent, Ticket: 1, Position: 1})
		r.Turn = token
		return c
	}, outcome: gate.LetIn, tell: true, kinds: kinds(queue.KindArrive), poll: kinds(queue.KindAsk, queue.KindReserve), asked: true},
	{name: "reserved by a poll", prepare: func(t *testing.T, r *roomtest.Room) string {
		token, c := r.Queued(t)
		r.Set(token, queue.View{State: queue.Active, Reserved: true, Ticket: 1, Seen: r.Clock, Deadline: r.Clock + 60_000})
		return c
	}, outcome: gate.LetIn, kinds: kinds(queue.KindClaim), poll: kinds(), reserved: true},
	{name: "reserved by a poll, and the cluster cannot say", prepare: func(t *testing.T, r *roomtest.Room) string {
		token, c := r.Queued(t)
		r.Set(token, queue.View{State: queue.Active, Reserved: true, Ticket: 1, Seen: r.Clock, Deadline: r.Clock + 60_000})
		r.SubmitErr = roomtest.ErrNoQuorum
		return c
	}, outcome: gate.LetIn, kinds: kinds(queue.KindClaim), poll: kinds(), touch: true, reserved: true},
	{name: "reserved by a poll, told more than this node knows, and the cluster cannot say", prepare: func(t *testing.T, r *roomtest.Room) string {
		token, _ := r.Queued(t)
		r.Set(token, queue.View{State: queue.Active, Reserved: true, Ticket: 1, Seen: r.Clock, Deadline: r.Clock + 60_000})
		r.SubmitErr = roomtest.ErrNoQuorum
		return r.Cookie(token, 500)
	}, outcome: gate.LetIn, kinds: kinds(queue.KindArrive), poll: kinds(), touch: true, reserved: true},
	{name: "reserved by a poll, past its deadline", prepare: func(t *testing.T, r *roomtest.Room) string {
		token, c := r.Queued(t)
		r.Set(token, queue.View{State: queue.Active, Reserved: true, Ticket: 1, Seen: r.Clock, Deadline: r.Clock})
		return c
	}, outcome: gate.LetIn, kinds: kinds(queue.KindArrive), poll: kinds(queue.KindAsk), asked: true},
	{name: "released", prepare: func(t *testing.T, r *roomtest.Room) string {
		token, c := r.Queued(t)
		r.Set(token, queue.View{State: queue.Released, Ticket: 1})
		return c
	}, outcome: gate.LetIn, tell: true, kinds: kinds(queue.KindClaim), poll: kinds(queue.KindReserve)},
	{name: "released, and the cluster cannot say", prepare: func(t *testing.T, r *roomtest.Room) string {
		token, c := r.Queued(t)
		r.Set(token, queue.View{State: queue.Released, Ticket: 1})
		r.SubmitErr = roomtest.ErrNoQuorum
		return c
	}, outcome: gate.Failed, kinds: kinds(queue.KindClaim), poll: kinds(queue.KindReserve), stands: standsKept},
	{name: "unknown with a good proof, and a slot is free", prepare: func(t *testing.T, r *roomtest.Room) string {
		return r.Cookie(identity.NewToken(), 0)
	}, outcome: gate.LetIn, tell: true, kinds: kinds(queue.KindArrive)},
	{name: "unknown with a good proof", prepare: func(t *testing.T, r *roomtest.Room) string {
		r.Limit.MaxActive = 0
		r.Queued(t)
		return r.Cookie(identity.NewToken(), 0)
	}, outcome: gate.Waits, position: 2, tell: true, kinds: kinds(queue.KindArrive)},
	{name: "unknown with a proof under the older key", prepare: func(t *testing.T, r *roomtest.Room) string {
		r.Limit.MaxActive = 0
		return "wr_token=" + string(identity.Append(nil, identity.NewToken(), r.Ring[1], 0))
	}, outcome: gate.Waits, position: 1, tell: true, kinds: kinds(queue.KindArrive)},
	{name: "unknown with a good proof, and the line is full", prepare: func(t *testing.T, r *roomtest.Room) string {
		r.Limit.MaxActive, r.Limit.QueueMax = 0, 1
		r.Queued(t)
		return r.Cookie(identity.NewToken(), 0)
	}, outcome: gate.Full},
	{name: "unknown with a good proof, and the line is full, which this node does not know", prepare: func(t *testing.T, r *roomtest.Room) string {
		yes := true
		r.Limit.MaxActive, r.Limit.QueueMax, r.Free = 0, 1, &yes
		r.Queued(t)
		return r.Cookie(identity.NewToken(), 0)
	}, outcome: gate.Full, kinds: kinds(queue.KindArrive)},
	{name: "unknown with a good proof, and the line has room for one", prepare: func(t *testing.T, r *roomtest.Room) string {
		r.Limit.MaxActive, r.Limit.QueueMax = 0, 2
		r.Queued(t)
		return r.Cookie(identity.NewToken(), 0)
	}, outcome: gate.Waits, position: 2, tell: true, kinds: kinds(queue.KindArrive)},
	{name: "unknown with a good proof, and the cluster cannot say", prepare: func(t *testing.T, r *roomtest.Room) string {
		r.SubmitErr = roomtest.ErrNoQuorum
		return r.Cookie(identity.NewToken(), 0)
	}, outcome: gate.Failed, kinds: kinds(queue.KindArrive), stands: standsOut},
	{name: "it had a place that is no more", prepare: func(t *testing.T, r *roomtest.Room) string {
		r.Limit.MaxActive = 0
		r.Queued(t)
		return r.Cookie(identity.NewToken(), 50)
	}, outcome: gate.Waits, position: 2, tell: true, kinds: kinds(queue.KindArrive), stands: standsMoved},
	{name: "it had a place that is no more, and the cluster cannot say", prepare: func(t *testing.T, r *roomtest.Room) string {
		r.SubmitErr = roomtest.ErrNoQuorum
		return r.Cookie(identity.NewToken(), 50)
	}, outcome: gate.Failed, kinds: kinds(queue.KindArrive), stands: standsOut},
	{name: "first visit without a majority", prepare: func(t *testing.T, r *roomtest.Room) string {
		r.Queued(t)
		r.NoQuorum, r.SubmitErr = true, roomtest.ErrNoQuorum
		return ""
	}, outcome: gate.Failed, tell: true, stands: standsOut},
	{name: "first visit without a majority, and a slot looks free", prepare: func(t *testing.T, r *roomtest.Room) string {
		r.NoQuorum, r.SubmitErr = true, roomtest.ErrNoQuorum
		return ""
	}, outcome: gate.Failed, tell: true, kinds: kinds(queue.KindEnter), stands: standsOut},
	{name: "named and never stored, without a majority", prepare: func(t *testing.T, r *roomtest.Room) string {
		r.Queued(t)
		r.NoQuorum, r.SubmitErr = true, roomtest.ErrNoQuorum
		return r.Cookie(identity.NewToken(), 0)
	}, outcome: gate.Failed, kinds: kinds(queue.KindArrive), stands: standsOut},
	{name: "queued, without a majority", prepare: func(t *testing.T, r *roomtest.Room) string {
		_, c := r.Queued(t)
		r.NoQuorum, r.SubmitErr = true, roomtest.ErrNoQuorum
		return c
	}, outcome: gate.Waits, position: 1, asked: true, stands: standsHalted},
	{name: "told something this node learns in a moment", prepare: func(t *testing.T, r *roomtest.Room) string {
		token := identity.NewToken()
		r.Behind[500] = func(r *roomtest.Room) { r.AdmitLocked(token) }
		return r.Cookie(token, 500)
	}, outcome: gate.LetIn, touch: true},
	{name: "told something this node does not learn in time", prepare: func(t *testing.T, r *roomtest.Room) string {
		return r.Cookie(identity.NewToken(), 500)
	}, outcome: gate.LetIn, tell: true, kinds: kinds(queue.KindArrive), poll: kinds(queue.KindAsk, queue.KindArrive)},
	{name: "waiting here, and told more than this node knows", prepare: func(t *testing.T, r *roomtest.Room) string {
		token, _ := r.Queued(t)
		r.SubmitErr = roomtest.ErrNoQuorum
		return r.Cookie(token, 500)
	}, outcome: gate.Failed, kinds: kinds(queue.KindArrive), poll: kinds(queue.KindAsk), unsaid: true},
	{name: "away by this node, which knows less than the visitor was told", prepare: func(t *testing.T, r *roomtest.Room) string {
		token := identity.NewToken()
		r.Set(token, queue.View{State: queue.Absent, Position: 7, Ticket: 7})
		r.SubmitErr = roomtest.ErrNoQuorum
		return r.Cookie(token, 500)
	}, outcome: gate.Failed, kinds: kinds(queue.KindArrive), poll: kinds(queue.KindAsk), unsaid: true},
	{
		name: "first visit, and a slot is free", prepare: func(t *testing.T, r *roomtest.Room) string { return "" },
		outcome: gate.LetIn, tell: true, kinds: kinds(queue.KindEnter),
	},
	{name: "first visit, and no slot is free", prepare: func(t *testing.T, r *roomtest.Room) string {
		r.Limit.MaxActive = 0
		return ""
	}, outcome: gate.Waits, position: 1, tell: true},
	{name: "first visit, and somebody waits", prepare: func(t *testing.T, r *roomtest.Room) string {
		r.Queued(t)
		r.Queued(t)
		return ""
	}, outcome: gate.Waits, position: 3, tell: true},
	{name: "first visit, and the free slot has just gone", prepare: func(t *testing.T, r *roomtest.Room) string {
		yes := true
		r.Limit.MaxActive, r.Free = 0, &yes
		return ""
	}, outcome: gate.Waits, position: 1, tell: true, kinds: kinds(queue.KindEnter)},
	{name: "first visit, and the line is full", prepare: func(t *testing.T, r *roomtest.Room) string {
		r.Limit.MaxActive, r.Limit.QueueMax = 0, 1
		r.Queued(t)
		return ""
	}, outcome: gate.Full},
	{name: "first visit, and the cluster cannot say", prepare: func(t *testing.T, r *roomtest.Room) string {
		r.SubmitErr = roomtest.ErrNoQuorum
		return ""
	}, outcome: gate.Failed, tell: true, kinds: kinds(queue.KindEnter), stands: standsOut},
	{name: "first visit before the first key", prepare: func(t *testing.T, r *roomtest.Room) string {
		r.Ring = nil
		return ""
	}, outcome: gate.Failed, stands: standsOut},
	{name: "a foreign id without a proof", prepare: func(t *testing.T, r *roomtest.Room) string {
		r.Limit.MaxActive = 0
		return "wr_token=" + text(identity.NewToken())
	}, outcome: gate.Waits, position: 1, tell: true},
	{name: "a foreign id with a forged proof", prepare: func(t *testing.T, r *roomtest.Room) string {
		r.Limit.MaxActive = 0
		return flip(r.Cookie(identity.NewToken(), 0), 60)
	}, outcome: gate.Waits, position: 1, tell: true},
	{name: "another's proof", prepare: func(t *testing.T, r *roomtest.Room) string {
		r.Limit.MaxActive = 0
		return "wr_token=" + text(identity.NewToken()) + r.Cookie(identity.NewToken(), 0)[len("wr_token=")+queue.TokenLen:]
	}, outcome: gate.Waits, position: 1, tell: true},
	{name: "two of ours: the first valid one counts", prepare: func(t *testing.T, r *roomtest.Room) string {
		_, waiting := r.Queued(t)
		_, active := r.Active(t)
		return "wr_token=bad; wr_token=" + text(identity.NewToken()) + "; " + active + "; " + waiting
	}, outcome: gate.LetIn},
}

func text(t queue.Token) string { return string(t.AppendText(nil)) }

// flip changes one character of a cookie's proof.
func flip(cookie string, at int) string {
	c := byte('a')
	if cookie[at] == 'a' {
		c = 'b'
	}
	return cookie[:at] + string(c) + cookie[at+1:]
}

func TestGate(t *testing.T) {
	t.Parallel()
	origin := newSite(t, nil)
	for _, c := range gateCases {
		for _, mode := range []string{page.ModeRedirect, page.ModeInline} {
			t.Run(mode+"/"+c.name, func(t *testing.T) {
				t.Parallel()
				for _, request := range []string{"navigation", "script", "poll"} {
					room := roomtest.New(t, 10)
					cookie := c.prepare(t, room)
					s := serve(t, room, origin.URL, func(cfg *Config) { cfg.Page.QueueMode = mode })
					var lines []string
					if cookie != "" {
						lines = append(lines, "Cookie: "+cookie)
					}
					var r reply
					switch request {
					case "navigation":
						r = s.ask("GET", "/shop?item=7", append(lines, "Accept: text/html")...)
					case "script":
						r = s.ask("GET", "/shop?item=7", append(lines, "Accept: application/json")...)
					case "poll":
						r = s.ask("GET", "/wr_check?r=%2Fshop%3Fitem%3D7", append(lines, "Accept: */*")...)
					}
					c.check(t, room, r, request, mode)
				}
			})
		}
	}
}

// The answer of the cluster counts, though this replica does not show it yet and nobody can say
// what comes next.
func TestAReplicaDoesNotOverruleTheCluster(t *testing.T) {
	room := roomtest.New(t, 10)
	token, cookie := room.Queued(t)
	room.Set(token, queue.View{State: queue.Active, Reserved: true, Ticket: 1, Seen: room.Clock, Deadline: room.Clock + 60_000})
	room.Gone = token
	s := serve(t, room, newSite(t, nil).URL, nil)
	r := s.ask("GET", "/shop", "Cookie: "+cookie, "Accept: application/json")
	if r.StatusCode == 200 || r.Header.Get("X-Origin") != "" {
		t.Errorf("a visitor that was taken out: %d from the origin", r.StatusCode)
	}
	if got := room.Commands(); !sameKinds(got, kinds(queue.KindClaim, queue.KindArrive)) {
		t.Errorf("submitted %v", got)
	}
}

func (c gateCase) check(t *testing.T, room *roomtest.Room, r reply, request, mode string) {
	t.Helper()
	if got := r.ours() != ""; got != c.tell {
		t.Errorf("%s: a cookie is set: got %v, want %v", request, got, c.tell)
	}
	want := c.kinds
	if request == "poll" && c.poll != nil {
		want = c.poll
	}
	if got := room.Commands(); !sameKinds(got, want) {
		t.Errorf("%s: submitted %v, want %v", request, got, want)
	}
	asks := c.asked || request == "poll" && c.reserved
	if got := room.Touches() > 0; got != (c.touch && !asks) {
		t.Errorf("%s: touched: got %v, want %v", request, got, c.touch && !asks)
	}
	if got := room.Asks() > 0; got != asks {
		t.Errorf("%s: noted as asked: got %v, want %v", request, got, asks)
	}
	fromOrigin := r.Header.Get("X-Origin") == "1"
	if fromOrigin != (c.outcome == gate.LetIn && request != "poll") {
		t.Errorf("%s: from the origin: %v", request, fromOrigin)
	}
	if !fromOrigin {
		ownAnswer(t, r)
	}
	switch request {
	case "navigation":
		c.checkNavigation(t, room, r, mode)
	case "script":
		c.checkScript(t, r)
	case "poll":
		c.checkPoll(t, r)
	}
}

func sameKinds(got []queue.Command, want []queue.Kind) bool {
	if len(got) != len(want) {
		return false
	}
	for i := range got {
		if got[i].Kind != want[i] {
			return false
		}
	}
	return true
}

// ownAnswer checks what every answer of owr's own has.
func ownAnswer(t *testing.T, r reply) {
	t.Helper()
	for name, want := range map[string]string{"Cache-Control": "no-store", "Vary": varyOf(r), "X-Content-Type-Options": "nosniff"} {
		if got := r.Header.Get(name); got != want {
			t.Errorf("%d: %s: got %q, want %q", r.StatusCode, name, got, want)
		}
	}
	if r.Header.Get("Date") == "" {
		t.Errorf("%d: no Date", r.StatusCode)
	}
}

func (c gateCase) checkNavigation(t *testing.T, room *roomtest.Room, r reply, mode string) {
	t.Helper()
	retry := r.Header.Get("Retry-After")
	switch {
	case c.outcome == gate.LetIn:
		if r.StatusCode != 200 {
			t.Errorf("navigation: got %d", r.StatusCode)
		}
	case c.outcome == gate.Full:
		if r.StatusCode != 503 || retry == "" || !strings.Contains(r.text, "line is full") {
			t.Errorf("navigation, full: got %d, Retry-After %q", r.StatusCode, retry)
		}
	case mode == page.ModeInline || len(room.Keys()) == 0 || c.unsaid:
		if r.StatusCode != 503 || retry == "" || !strings.Contains(r.text, "/wr_check") || r.Header.Get("Content-Security-Policy") == "" {
			t.Errorf("navigation: want the page: got %d, Retry-After %q, %.60q", r.StatusCode, retry, r.text)
		}
		stands := c.standing()
		for _, want := range []string{stands.ahead(c.position), `data-standing="` + string(stands) + `"`, stands.hint(), stands.headline()} {
			if !strings.Contains(r.text, want) {
				t.Errorf("navigation: the page does not say %q", want)
			}
		}
		c.checkPromise(t, "navigation", markupOf(r.text))
	default:
		want := "/queue.html?r=/shop%3Fitem%3D7"
		if c.position > 0 {
			want += "&p=" + strconv.Itoa(c.position)
		}
		if stands := c.standing(); stands != standsUnsaid && stands != standsJoining {
			want += "&s=" + string(stands)
		}
		if got := r.Header.Get("Location"); r.StatusCode != 302 || got != want {
			t.Errorf("navigation: got %d %q, want 302 %q", r.StatusCode, got, want)
		}
	}
}

func (c gateCase) checkScript(t *testing.T, r reply) {
	t.Helper()
	status := map[gate.Outcome]int{gate.LetIn: 200, gate.Waits: 429, gate.Full: 503, gate.Failed: 503}[c.outcome]
	if r.StatusCode != status {
		t.Errorf("script: got %d, want %d", r.StatusCode, status)
	}
	if c.outcome == gate.LetIn {
		return
	}
	var p problem
	if err := json.Unmarshal([]byte(r.text), &p); err != nil {
		t.Fatalf("script: %v in %.200q", err, r.text)
	}
	if r.Header.Get("Content-Type") != "application/problem+json" || p.Status != status || p.RetryAfter < 1 || p.Title != http.StatusText(status) || p.Type == "" {
		t.Errorf("script: got %.200q as %q", r.text, r.Header.Get("Content-Type"))
	}
	if r.Header.Get("Retry-After") != strconv.Itoa(p.RetryAfter) {
		t.Errorf("script: Retry-After %q, in the body %d", r.Header.Get("Retry-After"), p.RetryAfter)
	}
	if p.Position != c.position {
		t.Errorf("script: position: got %d, want %d", p.Position, c.position)
	}
	c.checkPromise(t, "script", r.text)
}

// markupOf is a page without its script and its style.
func markupOf(page string) string {
	for _, name := range []string{"style", "script"} {
		if at, end := strings.Index(page, "<"+name), strings.LastIndex(page, "</"+name); at >= 0 && end > at {
			page = page[:at] + page[end:]
		}
	}
	return page
}

// checkPromise checks that nobody without a committed place is told that it is kept, and nobody
// hears of an earlier place that had none.
func (c gateCase) checkPromise(t *testing.T, what, text string) {
	t.Helper()
	if stands := c.standing(); strings.Contains(text, "kept") && stands != standsHalted && stands != standsKept {
		t.Errorf("%s: a place is promised that is none: %.300s", what, text)
	}
	if got := strings.Contains(text, "The earlier place was given up"); got != (c.stands == standsMoved) {
		t.Errorf("%s: an earlier place was given up: got %v", what, got)
	}
}

func (c gateCase) checkPoll(t *testing.T, r reply) {
	t.Helper()
	if c.outcome == gate.LetIn {
		if got := r.Header.Get("Location"); r.StatusCode != 302 || got != "/shop?item=7" {
			t.Errorf("poll: got %d %q, want 302 /shop?item=7", r.StatusCode, got)
		}
		return
	}
	var p struct {
		Status   string `json:"status"`
		Position int    `json:"position"`
		Stored   *bool  `json:"stored"`
		Lost     bool   `json:"lost"`
		QueueTTL int    `json:"queue_ttl"`
		Cookie   *bool  `json:"cookie"`
	}
	if err := json.Unmarshal([]byte(r.text), &p); err != nil {
		t.Fatalf("poll: %v in %.200q", err, r.text)
	}
	status := map[gate.Outcome]int{gate.Waits: 200, gate.Full: 503, gate.Failed: 503}[c.outcome]
	word := map[gate.Outcome]string{gate.Waits: "waiting", gate.Full: "full", gate.Failed: "error"}[c.outcome]
	if r.StatusCode != status || p.Status != word || r.Header.Get("Content-Type") != "application/json" || r.Header.Get("Retry-After") == "" {
		t.Errorf("poll: got %d %.200q, want %d %s", r.StatusCode, r.text, status, word)
	}
	if p.Position != c.position {
		t.Errorf("poll: position: got %d, want %d", p.Position, c.position)
	}
	switch stands := c.standing(); {
	case c.outcome == gate.Full || stands == standsJoining || stands == standsOut:
		if p.Stored == nil || *p.Stored {
			t.Errorf("poll: it is not said that nothing is stored: %.200q", r.text)
		}
	case stands == standsUnsaid:
		if p.Stored != nil {
			t.Errorf("poll: said of whom nothing can be said: %.200q", r.text)
		}
	case p.Stored == nil || !*p.Stored:
		t.Errorf("poll: it is not said that the place is stored: %.200q", r.text)
	}
	if p.Lost != (c.stands == standsMoved) || p.Lost && p.QueueTTL != 1800 {
		t.Errorf("poll: lost: %.200q", r.text)
	}
	if missing := p.Cookie != nil; missing && (*p.Cookie || !c.tell) {
		t.Errorf("poll: cookie: %.200q", r.text)
	}
}

// A visitor that is told something new can show at which index it was told, so that no other
// node takes it back (I6).
func TestNewCookieCarriesTheDecisionsIndex(t *testing.T) {
	room := roomtest.New(t, 0)
	s := serve(t, room, newSite(t, nil).URL, nil)
	first := s.ask("GET", "/wr_check").ours()
	if index, ok := identity.Check([]byte(first), room.Keys()); !ok || index != 0 {
		t.Errorf("a first visit that is not stored: got index %d (%v), want 0", index, ok)
	}
	second := s.ask("GET", "/wr_check", "Cookie: wr_token="+first).ours()
	if index, ok := identity.Check([]byte(second), room.Keys()); !ok || index != room.Applied() {
		t.Errorf("after the arrival: got index %d (%v), want %d", index, ok, room.Applied())
	}
	if first[:queue.TokenLen] != second[:queue.TokenLen] {
		t.Errorf("the visitor changed its name: %s, then %s", first, second)
	}
}

// The page of the original polls /wr_check without a query and goes where the redirect ends.
func TestOriginalPagesLogic(t *testing.T) {
	room := roomtest.New(t, 1)
	s := serve(t, room, newSite(t, nil).URL, func(c *Config) { c.Page.MainURL = "/welcome?a=1" })
	inside, _ := room.Active(t)
	jar := "Cookie: wr_token=" + s.ask("GET", "/x", "Accept: text/html").ours()
	r := s.ask("GET", "/wr_check", jar)
	if r.StatusCode != 200 || !strings.Contains(r.text, `"position":1`) {
		t.Fatalf("the first poll: got %d %.200q", r.StatusCode, r.text)
	}
	jar = "Cookie: wr_token=" + r.ours()
	room.Set(inside, queue.View{})
	room.Do(func(r *roomtest.Room) {
		for token, v := range r.Views {
			if v.State == queue.Queued {
				r.Views[token] = queue.View{State: queue.Released, Ticket: 1}
				r.Line = nil
			}
		}
	})
	r = s.ask("GET", "/wr_check", jar)
	if r.StatusCode != 302 || r.Header.Get("Location") != "/welcome?a=1" {
		t.Fatalf("the poll in turn: got %d %q", r.StatusCode, r.Header.Get("Location"))
	}
	if r = s.ask("GET", r.Header.Get("Location"), jar); r.Header.Get("X-Origin") != "1" {
		t.Errorf("behind the redirect: got %d", r.StatusCode)
	}
}
