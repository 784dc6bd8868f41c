package proxy

import (
	"strings"
	"testing"

	"github.com/openwaitingroom/owr/proxy/identity"
	"github.com/openwaitingroom/owr/proxy/roomtest"
	"github.com/openwaitingroom/owr/queue"
)

// A room's figures say how long its visitors waited, and whether they were told so.
func TestWaitsOfARoom(t *testing.T) {
	t.Parallel()
	h := newHouse(t, nil)
	room := h.rooms["sale"]
	room.Do(func(r *roomtest.Room) { r.Limit.MaxActive, r.Called = 1, 60 })
	room.Active(t)
	if got := h.metric("owr_eta_within_range_total", "sale", "in"); got != 0 {
		t.Errorf("at first %v waits are counted", got)
	}
	token := identity.NewToken()
	answer := h.ask("GET", "/wr_check?v=2&room=sale", "Cookie: "+room.Cookie(token, 0))
	if !strings.Contains(answer.text, `"known":true`) {
		t.Fatal(answer.text)
	}
	room.Set(token, queue.View{State: queue.Released, Seen: room.Now() + 1000})
	eventually(t, "one wait as told", func() bool { return h.metric("owr_eta_within_range_total", "sale", "in") == 1 })
	if got := h.metric("owr_eta_within_range_total"); got != 1 {
		t.Errorf("%v waits are counted, want 1", got)
	}
}
