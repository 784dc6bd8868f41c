package proxy

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/roomtest"
	"github.com/openwaitingroom/owr/queue"
	"github.com/openwaitingroom/owr/route"
)

// A house is a server with three rooms, each with a site of its own. The default room and "app"
// have free slots, and "sale" has none.
type house struct {
	*stand
	plan  Plan
	rules route.Config // of plan
	rooms map[string]*roomtest.Room
	sites map[string]*site
}

var houseRules = route.Config{
	Rooms: []route.Room{
		{},
		{
			Match: []route.Match{{Path: "/sale"}, {Path: "/form", Methods: []string{"POST"}}},
			Bypass: []route.Bypass{
				{Name: "hooks", Match: route.Match{Path: "/sale/hooks", Methods: []string{"POST"}}},
				{Name: "slow", Match: route.Match{Path: "/sale/slow"}, Rate: 1},
			},
		},
		{Match: []route.Match{{Host: "app.test"}}},
	},
	Bypass: []route.Bypass{{Name: "key", Secrets: [][sha256.Size]byte{sha256.Sum256([]byte("sesame"))}}},
	Cookie: "wr_token",
}

// newHouse starts a house. change is for the server and all of its rooms.
func newHouse(t *testing.T, change func(*Config)) *house {
	t.Helper()
	h := &house{rooms: map[string]*roomtest.Room{}, sites: map[string]*site{}, rules: houseRules}
	first := roomtest.New(t, 10)
	for name, slots := range map[string]int{"default": 10, "sale": 0, "app": 10} {
		h.sites[name] = newSite(t, nil)
		if h.rooms[name] = first; name != "default" {
			h.rooms[name] = first.Beside(t, slots)
		}
	}
	h.stand = serve(t, first, h.sites["default"].URL, func(c *Config) {
		c.TrustedProxies = loopback()
		if change != nil {
			change(c)
		}
	})
	for _, name := range []string{"default", "sale", "app"} {
		c := testConfig(t, h.rooms[name], h.sites[name].URL)
		if change != nil {
			change(&c)
		}
		c.Gate.Cluster = first
		h.plan.Rooms = append(h.plan.Rooms, RoomConfig{Name: name, Gate: c.Gate, Page: c.Page, Origin: c.Origin})
	}
	h.apply(h.rules, h.plan.Rooms...)
	return h
}

func (h *house) apply(rules route.Config, rooms ...RoomConfig) {
	h.t.Helper()
	if err := h.Apply(Plan{Router: route.New(rules), Rooms: rooms}); err != nil {
		h.t.Fatal(err)
	}
}

// visits returns how many requests each site has had since the last call.
func (h *house) visits() (all string) {
	for _, name := range []string{"default", "sale", "app"} {
		s := h.sites[name]
		s.mu.Lock()
		for range s.hits {
			all += name
		}
		s.hits = nil
		s.mu.Unlock()
	}
	return all
}

// TestRoomsOfRequests serves the same requests in every way, and looks at who has answered.
func TestRoomsOfRequests(t *testing.T) {
	t.Parallel()
	const json, app, inFront = "Accept: application/json", "Host: app.test", "Host: node.internal"
	for driver, d := range ways {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			h := newHouse(t, d.change)
			for _, c := range []struct {
				name, method, target string
				lines                []string
				status               int
				site                 string // "": the answer is owr's own, and
				room                 string // the room that it names
			}{
				{"no match", "GET", "/", nil, 200, "default", ""},
				{"a path", "GET", "/sale/x", []string{json}, 429, "", "sale"},
				{"a path in another spelling", "GET", "/free/..//%73ale;x=1", []string{json}, 429, "", "sale"},
				{"a path only if it is a POST", "GET", "/form", nil, 200, "default", ""},
				{"and it is one", "POST", "/form", []string{json}, 429, "", "sale"},
				{"a host", "GET", "/", []string{app}, 200, "app", ""},
				{"a host with its port", "GET", "/", []string{"Host: APP.test:8080"}, 200, "app", ""},
				{"a host that a trusted proxy names", "GET", "/", []string{inFront, "X-Forwarded-Host: app.test"}, 200, "app", ""},
				{"the more specific match", "GET", "/sale", []string{app}, 200, "app", ""},

				{"a poll that names the room", "GET", "/wr_check?room=sale", []string{json}, 200, "", "sale"},
				{"a poll for a page", "GET", "/wr_check?r=%2Fsale%2Fx", []string{json}, 200, "", "sale"},
				{"a poll for a page that is too long to be escaped", "GET", "/wr_check?p=1&raw=/sale?a&room=app", []string{json}, 200, "", "sale"},
				{"a poll for a page of an unknown room", "GET", "/wr_check?room=old&r=%2Fsale", []string{json}, 200, "", "sale"},
				{"a poll that says nothing", "GET", "/wr_check", []string{json}, 302, "", "default"},
				{"a poll of a page that says nothing", "GET", "/wr_check", []string{json, "Referer: http://shop.test/sale?x=1"}, 200, "", "sale"},
				{"a poll of such a waiting page", "GET", "/wr_check", []string{json, "Referer: http://shop.test/queue.html?room=sale"}, 200, "", "sale"},
				{"a poll of another site's page", "GET", "/wr_check", []string{json, "Referer: http://other.test/sale"}, 302, "", "default"},
				{"the waiting page", "GET", "/queue.html?r=%2Fsale", []string{asPage}, 200, "", "sale"},

				{"a rule", "POST", "/sale/hooks/1", nil, 200, "sale", ""},
				{"a rule and another method", "GET", "/sale/hooks/1", []string{json}, 429, "", "sale"},
				{"a rule under one reading of the path", "POST", "/sale/hooks/../buy", []string{json}, 429, "", "sale"},
				{"a secret", "GET", "/sale", []string{"X-WR-Bypass: sesame"}, 200, "sale", ""},
				{"a wrong secret", "GET", "/sale", []string{json, "X-WR-Bypass: barley"}, 429, "", "sale"},
				{"a preflight", "OPTIONS", "/sale", []string{"Origin: https://a.example", "Access-Control-Request-Method: PUT"}, 200, "sale", ""},
			} {
				r := h.ask(c.method, c.target, append(slices.Clone(c.lines), d.aside...)...)
				if got := h.visits(); r.StatusCode != c.status || got != c.site || r.Header.Get("X-WR-Room") != c.room {
					t.Errorf("%s: got %d from site %q, room %q; want %d, %q, %q", c.name, r.StatusCode, got, r.Header.Get("X-WR-Room"), c.status, c.site, c.room)
				}
			}
			if got := h.metric("owr_bypassed_total", "sale", "hooks") + h.metric("owr_bypassed_total", "sale", "key"); got != 2 {
				t.Errorf("%v requests have bypassed a room, want 2", got)
			}
		})
	}
}

// A request that bypasses its room leaves nothing there, and the site does not see the secret.
func TestBypassedRequestsLeaveNoTrace(t *testing.T) {
	for driver, d := range ways {
		t.Run(driver, func(t *testing.T) {
			h := newHouse(t, d.change)
			for range 2 {
				r := h.ask("GET", "/sale", append([]string{"X-Wr-ByPass: sesame", "X-Other: 1"}, d.aside...)...)
				if seen := h.sites["sale"].last(t).header; r.StatusCode != 200 || r.ours() != "" || seen.Get("X-WR-Bypass") != "" || seen.Get("X-Other") != "1" {
					t.Errorf("got %d, cookie %q; the site saw %q", r.StatusCode, r.ours(), seen)
				}
			}
			room := h.rooms["sale"]
			if got := room.Commands(); len(got) > 0 || room.Touches() > 0 || room.Asks() > 0 {
				t.Errorf("the room has got %v", got)
			}
			r := h.ask("GET", "/", append([]string{"X-WR-Bypass: wrong"}, d.aside...)...)
			if seen := h.sites["default"].last(t).header; r.StatusCode != 200 || seen.Get("X-WR-Bypass") != "" {
				t.Errorf("got %d, and the site saw a wrong secret: %q", r.StatusCode, seen)
			}
		})
	}
}

func TestRatesOfRules(t *testing.T) {
	for driver, d := range ways {
		t.Run(driver, func(t *testing.T) {
			h := newHouse(t, d.change)
			passed, limited := 0, 0
			for range 5 {
				switch r := h.ask("GET", "/sale/slow", d.aside...); {
				case r.StatusCode == 200:
					passed++
				case r.StatusCode == 429 && r.ours() == "" && r.Header.Get("Retry-After") != "":
					limited++
				}
			}
			if passed == 0 || limited == 0 || passed+limited != 5 || h.metric("owr_limited_total", "bypass") != float64(limited) {
				t.Errorf("%d of 5 passed, and %d were told to come later", passed, limited)
			}
		})
	}
}

// Where a room is strict, nobody bypasses it while it is paused or closed.
func TestStrictRooms(t *testing.T) {
	h := newHouse(t, nil)
	for _, strict := range []bool{false, true} {
		h.plan.Rooms[1].Strict = strict
		h.apply(h.rules, h.plan.Rooms...)
		for mode, shut := range map[queue.Mode]bool{queue.ModeNormal: false, queue.ModeHold: false, queue.ModePause: true, queue.ModeReject: true} {
			h.rooms["sale"].Do(func(r *roomtest.Room) { r.Limit.Mode = mode })
			if got := h.ask("POST", "/sale/hooks").StatusCode == 200; got == (strict && shut) {
				t.Errorf("strict: %v, %s: passes: %v", strict, mode, got)
			}
		}
	}
}

// The addresses of owr's own paths name the room.
func TestAddressesNameTheRoom(t *testing.T) {
	h := newHouse(t, nil)
	h.rooms["default"].Do(func(r *roomtest.Room) { r.Limit.MaxActive = 0 })
	for target, want := range map[string]string{
		"/x": "/queue.html?r=/x&p=1&room=default", "/sale?a=1": "/queue.html?r=/sale%3Fa%3D1&p=1&room=sale",
		"/sale?" + strings.Repeat("&", 8000): "/queue.html?p=1&room=sale&raw=/sale?" + strings.Repeat("&", 8000),
	} {
		r := h.ask("GET", target, asPage)
		location := r.Header.Get("Location")
		if r.StatusCode != 302 || location != want {
			t.Errorf("%.20s: got %d to %.80s, want %.80s", target, r.StatusCode, location, want)
			continue
		}
		room, _, _ := strings.Cut(strings.TrimPrefix(target, "/"), "?")
		if room != "sale" {
			room = "default"
		}
		if got := h.ask("GET", strings.Replace(location, "/queue.html", "/wr_check", 1)).Header.Get("X-WR-Room"); got != room {
			t.Errorf("%.20s: the page polls for room %q", target, got)
		}
	}
	if r := h.ask("POST", "/form", asPage, roomtest.FormType); r.StatusCode != 429 || !strings.Contains(r.text, `href="/queue.html?room=sale"`) {
		t.Errorf("a form: got %d %.200q", r.StatusCode, r.text)
	}
}

// A page at an address of the site polls for the room of that address.
func TestInlinePagesPollForTheirRoom(t *testing.T) {
	h := newHouse(t, func(c *Config) { c.Page.QueueMode = "inline" })
	h.rooms["default"].Do(func(r *roomtest.Room) { r.Limit.MaxActive = 0 })
	for target, room := range map[string]string{"/x": "default", "/sale": "sale"} {
		if r := h.ask("GET", target, asPage); r.StatusCode != 503 || !strings.Contains(r.text, `data-room="`+room+`"`) {
			t.Errorf("%s: got %d, and the page does not ask for the right room", target, r.StatusCode)
		}
	}
}

// One room behaves as a server without rooms always has.
func TestOneRoomIsNotNamed(t *testing.T) {
	room := roomtest.New(t, 0)
	s := serve(t, room, newSite(t, nil).URL, nil)
	r := s.ask("GET", "/sale", asPage)
	if got := r.Header.Get("Location"); got != "/queue.html?r=/sale&p=1" || r.Header.Get("X-WR-Room") != "" {
		t.Errorf("got %s, room %q", got, r.Header.Get("X-WR-Room"))
	}
}

// A visitor has one cookie and a place of its own in each room.
func TestOneCookieInSeveralRooms(t *testing.T) {
	for driver, d := range ways {
		t.Run(driver, func(t *testing.T) {
			h := newHouse(t, d.change)
			in := h.ask("GET", "/", append([]string{asPage}, d.aside...)...)
			cookie := "Cookie: wr_token=" + in.ours()
			token, _ := tokenIn(cookie)
			waits := h.ask("GET", "/sale", append([]string{asPage, cookie}, d.aside...)...)
			if in.StatusCode != 200 || waits.StatusCode != 302 {
				t.Fatalf("got %d and %d", in.StatusCode, waits.StatusCode)
			}
			for name, want := range map[string]queue.State{"default": queue.Active, "sale": queue.Queued, "app": queue.Unknown} {
				if got := h.rooms[name].Lookup(token).State; got != want {
					t.Errorf("%s: got %s, want %s", name, got, want)
				}
			}
			if again := waits.ours(); again != "" && !strings.HasPrefix(again, fmt.Sprint(text(token))) {
				t.Errorf("the second room gives another name: %s", again)
			}
			if r := h.ask("GET", "/", append([]string{asPage, cookie}, d.aside...)...); r.StatusCode != http.StatusOK {
				t.Errorf("back in the first room: got %d", r.StatusCode)
			}
		})
	}
}

// The knowledge of browsers and addresses holds in all rooms.
func TestRoomsShareTheEdge(t *testing.T) {
	h := newHouse(t, func(c *Config) { c.Gate.NewPerIPPerMinute = 1 })
	if r := h.ask("GET", "/"); r.StatusCode != 200 {
		t.Fatalf("got %d", r.StatusCode)
	}
	if r := h.ask("GET", "/", "Host: app.test"); r.StatusCode != 429 {
		t.Errorf("an address has as many first visits as there are rooms: got %d", r.StatusCode)
	}
	h.rooms["app"].Do(func(r *roomtest.Room) { r.Limit.QueueTTL = 100 * 3600e9 })
	token, _ := h.rooms["default"].Active(t)
	r := h.ask("GET", "/", "Cookie: "+h.rooms["default"].Older(token))
	if r.ours() == "" || r.Cookies()[0].MaxAge < 100*3600 {
		t.Errorf("the cookie ends before a place in another room: %v", r.Cookies())
	}
	if !h.plan.Rooms[0].Gate.Shares(&h.plan.Rooms[1].Gate) || h.plan.Rooms[0].Gate.Shares(&gate.Config{}) {
		t.Error("Shares does not tell configs apart")
	}
}
