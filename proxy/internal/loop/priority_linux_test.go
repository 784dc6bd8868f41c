package loop

import (
	"strings"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/internal/seal"
	"github.com/openwaitingroom/owr/proxy/identity"
	"github.com/openwaitingroom/owr/proxy/roomtest"
	"github.com/openwaitingroom/owr/queue"
)

// In a turn that has those inside to serve, only a few of the others are; none is lost.
func TestLoopServesThoseInsideFirst(t *testing.T) {
	room := roomtest.New(t, 1)
	l := newStand(t, room, empty)
	_, cookie := room.Active(t)
	inside := l.comes()
	ask := func() { inside.get("/inside", "Cookie: "+cookie) }
	await := func() {
		t.Helper()
		eventually(t, "the visitor inside is answered", func() bool { l.turn(0); return inside.has() })
		inside.answer()
	}
	ask()
	await()
	var others []*visitor
	for range 3 * few {
		w := l.comes()
		w.get("/")
		others = append(others, w)
	}
	ask()
	l.turn(0)
	answered := func() (n int) {
		for _, w := range others {
			if w.has() {
				n++
			}
		}
		return n
	}
	if n := answered(); n != few {
		t.Errorf("beside a visitor inside %d of the others were answered in one turn, want %d", n, few)
	}
	if len(l.parked) != 2*few {
		t.Errorf("%d are parked, want %d", len(l.parked), 2*few)
	}
	// Somebody inside on a connection that nobody knew yet does not stand behind them.
	late := l.comes()
	late.get("/late", "Cookie: "+cookie)
	await()
	eventually(t, "the late one is answered", func() bool { l.turn(0); return late.has() })
	late.answer()
	eventually(t, "all are answered", func() bool { l.turn(0); return answered() == len(others) })
	for _, w := range others {
		if r := w.answer(); r.StatusCode != 302 || len(r.Cookies()) == 0 {
			t.Fatalf("one of the others got %d", r.StatusCode)
		}
	}
	if got := l.meter.InFlight.Load(); got != 0 {
		t.Errorf("%v requests are in flight", got)
	}
}

// A request that is parked for too long, or comes when too much is parked, is turned away; one that
// is gone is forgotten.
func TestLoopTurnsAwayWhatItCannotPark(t *testing.T) {
	room := roomtest.New(t, 1)
	room.Active(t)
	l := newStand(t, room, empty)
	busy := func() { l.budget = 0; l.attend() } // as in a turn whose time is up
	l.now = time.Now()
	patient := l.comes()
	patient.get("/", "Accept: application/json")
	eventually(t, "it is parked", func() bool { busy(); return len(l.parked) == 1 })
	l.comes().get("/")
	eventually(t, "both are parked", func() bool { busy(); return len(l.parked) == 2 })
	l.parked[1].c.end()
	l.now = l.now.Add(patience + time.Second)
	l.sweep()
	if r := patient.answer(); r.StatusCode != 503 || r.Header.Get("Retry-After") == "" || !strings.Contains(r.text, "Too many visitors") {
		t.Errorf("parked for too long: got %d %.200q", r.StatusCode, r.text)
	}
	for len(l.parked) < maxParked {
		l.parked = append(l.parked, &exchange{})
	}
	patient.get("/")
	eventually(t, "it is answered", func() bool { busy(); return patient.has() })
	if r := patient.answer(); r.StatusCode != 503 {
		t.Errorf("one too many: got %d", r.StatusCode)
	}
	patient.get("/queue.html")
	eventually(t, "it is answered", func() bool { busy(); return patient.has() })
	if r := patient.answer(); r.StatusCode != 200 {
		t.Errorf("one too many, the waiting page: got %d", r.StatusCode)
	}
	_, inLine := room.Queued(t)
	patient.get("/wr_check", "Cookie: "+inLine)
	eventually(t, "who has a place is answered", func() bool { busy(); return patient.has() })
	if r := patient.answer(); r.StatusCode != 200 || !strings.Contains(r.text, `"position":1`) {
		t.Errorf("one too many, who has a place: got %d %.200q", r.StatusCode, r.text)
	}
	// Only who certainly has nothing is told so.
	called, calledCookie := room.Queued(t)
	room.Set(called, queue.View{State: queue.Released, Ticket: 9})
	for name, c := range map[string]struct {
		cookie string
		none   bool
	}{
		"a newcomer":                         {"session=1", true},
		"named and never stored":             {room.Cookie(identity.NewToken(), 0), true},
		"its turn has come":                  {calledCookie, false},
		"told more than this node knows":     {room.Cookie(identity.NewToken(), 500), false},
		"under a key that is not known here": {"wr_token=" + string(identity.Append(nil, identity.NewToken(), seal.NewKey(9), 5)), false},
	} {
		patient.get("/wr_check", "Cookie: "+c.cookie)
		eventually(t, name+" is answered", func() bool { busy(); return patient.has() })
		if r := patient.answer(); r.StatusCode != 503 || strings.Contains(r.text, "position") || strings.Contains(r.text, `"stored":false`) != c.none || strings.Contains(r.text, `"stored":true`) {
			t.Errorf("one too many, %s: got %d %.200q", name, r.StatusCode, r.text)
		}
	}
	l.turn(0)
	for len(l.parked) > 0 {
		l.turn(0)
	}
	patient.get("/")
	eventually(t, "it is answered", func() bool { l.turn(0); return patient.has() })
	if r := patient.answer(); r.StatusCode != 302 {
		t.Errorf("after that: got %d", r.StatusCode)
	}
}

// A visitor that comes for its first page after a poll has a slot: it does not wait behind those
// who have none.
func TestLoopParksNobodyWhoHoldsASlot(t *testing.T) {
	room := roomtest.New(t, 10)
	token, cookie := room.Queued(t)
	room.Set(token, queue.View{State: queue.Active, Reserved: true, Ticket: 1, Seen: room.Clock, Deadline: room.Clock + 60_000})
	l := newStand(t, room, empty)
	l.now = time.Now()
	visitor := l.comes()
	visitor.get("/", "Cookie: "+cookie)
	var got []queue.Command
	eventually(t, "its page is asked for", func() bool {
		l.budget = 0
		l.attend()
		got = append(got, room.Commands()...)
		return len(got) > 0 || len(l.parked) > 0
	})
	if len(got) != 1 || got[0].Kind != queue.KindClaim || len(l.parked) > 0 {
		t.Errorf("submitted %v, and %d are parked", got, len(l.parked))
	}
	eventually(t, "it is answered", func() bool { l.turn(0); return visitor.has() })
	if r := visitor.answer(); r.StatusCode != 200 {
		t.Errorf("got %d", r.StatusCode)
	}
}
