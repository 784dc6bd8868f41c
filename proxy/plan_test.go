package proxy

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/internal/dispatch"
	"github.com/openwaitingroom/owr/proxy/origin"
	"github.com/openwaitingroom/owr/proxy/roomtest"
	"github.com/openwaitingroom/owr/queue"
	"github.com/openwaitingroom/owr/route"
)

// without returns the plan of a house without its room "app".
func (h *house) without() (route.Config, []RoomConfig) {
	rules := h.rules
	rules.Rooms = rules.Rooms[:2]
	return rules, h.plan.Rooms[:2]
}

// TestRequestsKeepTheirRoom changes the plan a hundred times while requests of every kind are under
// way in a room that comes and goes, and others come all the time.
func TestRequestsKeepTheirRoom(t *testing.T) {
	t.Parallel()
	for driver, d := range ways {
		t.Run(driver, func(t *testing.T) {
			h := newHouse(t, d.change)
			arrived, gate := make(chan struct{}, 10), make(chan struct{})
			open := sync.OnceFunc(func() { close(gate) })
			site := newSite(t, func(w http.ResponseWriter, r *http.Request) {
				size := 600 << 10 // more than a loop passes on itself
				if r.URL.Path == "/small" {
					size = 10
				}
				arrived <- struct{}{}
				<-gate
				_, _ = io.WriteString(w, strings.Repeat("x", size))
			})
			t.Cleanup(open)
			h.plan.Rooms[2].Origin.URL = mustURL(t, site.URL)
			h.apply(h.rules, h.plan.Rooms...)
			_, cookie := h.rooms["app"].Active(t)
			lines := append([]string{"Host: app.test", "Cookie: " + cookie}, d.aside...)
			waiting := []*wire{
				h.dial().send("%s", request("GET", "/small", "", lines...)),
				h.dial().send("%s", request("GET", "/", "", lines...)),
				h.dial().send("%s", request("POST", "/", "body", lines[:2]...)),
				h.dial().send("%s", request("GET", "/", "", append(slices.Clone(lines), "Connection: close")...)),
			}
			for range waiting {
				<-arrived
			}

			done := make(chan struct{})
			var others sync.WaitGroup
			for range 4 {
				others.Go(func() {
					w := h.dial()
					for {
						select {
						case <-done:
							return
						default:
						}
						r, err := w.send("%s", request("GET", "/x", "", append([]string{"Cookie: " + cookie}, d.aside...)...)).answer("GET")
						if err != nil || r.StatusCode != 200 || r.text != "GET /x 0" {
							t.Errorf("a request meanwhile: got %v %.200q, %v", r.Response, r.text, err)
							return
						}
					}
				})
			}
			for i := range 100 {
				rules, rooms := h.without()
				if i%2 == 1 {
					rules, rooms = h.rules, h.plan.Rooms
				}
				rooms = slices.Clone(rooms)
				rooms[0].Origin.Timeout += time.Duration(i) // so the default room gets new connections too
				h.apply(rules, rooms...)
			}
			rules, rooms := h.without()
			h.apply(rules, rooms...)
			close(done)
			others.Wait()

			open()
			for i, w := range waiting {
				if r := w.mustAnswer("GET"); r.StatusCode != 200 || len(r.text) != 600<<10 && i > 0 {
					t.Errorf("request %d: got %d with %d bytes", i, r.StatusCode, len(r.text))
				}
			}
			eventually(t, "no connection to the site of the room is left", func() bool {
				some, _ := h.pools.list()
				for _, pool := range some {
					if pool.Retired() {
						return false
					}
				}
				return true
			})
		})
	}
}

func (h *house) plan1() *dispatch.Room { return h.dispatcher.Rooms()[1] }

// A tunnel outlives the room that it belongs to, and so does its visitor's slot.
func TestTunnelsOutliveTheirRoom(t *testing.T) {
	h := newHouse(t, nil)
	h.plan.Rooms[2].Origin.URL = mustURL(t, rawOrigin(t, echo(nil)))
	h.apply(h.rules, h.plan.Rooms...)
	_, cookie := h.rooms["app"].Active(t)
	w := h.dial().send("GET /ws HTTP/1.1\r\nHost: app.test\r\nCookie: %s\r\n%s\r\n", cookie, handshake)
	if r, err := http.ReadResponse(w.br, &http.Request{Method: "GET"}); err != nil || r.StatusCode != 101 {
		t.Fatalf("got %v, %v", r, err)
	}
	rules, rooms := h.without()
	h.apply(rules, rooms...)
	w.echo("hello")
}

// An equal config has the same gate, the same pages and the same connections; a part that changes
// does not take the others with it.
func TestPartsThatDoNotChangeStay(t *testing.T) {
	h := newHouse(t, nil)
	parts := func() [3]any {
		r := h.plan1()
		return [3]any{r.Gate, r.Pages, r.Origin}
	}
	for _, c := range []struct {
		name   string
		change func(*RoomConfig)
		stays  [3]bool // gate, pages, origin
	}{
		{"nothing", func(*RoomConfig) {}, [3]bool{true, true, true}},
		{"the same URL, read again", func(c *RoomConfig) { c.Origin.URL = mustURL(t, c.Origin.URL.String()) }, [3]bool{true, true, true}},
		{"strict", func(c *RoomConfig) { c.Strict = true }, [3]bool{true, true, true}},
		{"a page", func(c *RoomConfig) { c.Page.QueueStatus = 200 }, [3]bool{true, false, true}},
		{"the site", func(c *RoomConfig) { c.Origin.URL = mustURL(t, "http://127.0.0.1:1") }, [3]bool{true, true, false}},
		{"the gate", func(c *RoomConfig) { c.Gate.VisitorConcurrency = 7 }, [3]bool{false, false, true}},
		{"the room behind the name", func(c *RoomConfig) { c.Gate.Room = h.rooms["default"].Beside(t, 1) }, [3]bool{false, false, true}},
	} {
		before := parts()
		c.change(&h.plan.Rooms[1])
		h.apply(h.rules, h.plan.Rooms...)
		after := parts()
		for i, part := range []string{"gate", "pages", "origin"} {
			if got := before[i] == after[i]; got != c.stays[i] {
				t.Errorf("%s: the %s stays: %v", c.name, part, got)
			}
		}
	}
}

// The metrics of a room have its name, and go with it.
func TestMetricsOfRooms(t *testing.T) {
	h := newHouse(t, nil)
	h.ask("GET", "/", "Host: app.test")
	h.ask("GET", "/")
	names := func() (all []string) {
		families, err := h.metrics.Gather()
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range families {
			for _, m := range f.GetMetric() {
				for _, l := range m.GetLabel() {
					if l.GetName() == "room" && !slices.Contains(all, l.GetValue()) {
						all = append(all, l.GetValue())
					}
				}
			}
		}
		slices.Sort(all)
		return all
	}
	if got := names(); !slices.Equal(got, []string{"app", "default", "sale"}) {
		t.Errorf("the rooms in the metrics: %v", got)
	}
	if got := h.metric("owr_decisions_total", "active", "app"); got != 1 {
		t.Errorf("app has let in %v", got)
	}
	h.plan.Rooms[0].Page.QueueStatus = 429
	rules, rooms := h.without()
	h.apply(rules, rooms...)
	if got := names(); !slices.Equal(got, []string{"default", "sale"}) {
		t.Errorf("the rooms in the metrics after one has gone: %v", got)
	}
	if got := h.metric("owr_decisions_total", "active"); got != 1 {
		t.Errorf("the default room has forgotten whom it let in: %v", got)
	}
}

// A counter goes on where it was when the part that counts is replaced. A gauge is the new part's.
func TestCountersNeverFall(t *testing.T) {
	h := newHouse(t, nil)
	first := &h.plan.Rooms[0]
	first.Gate.VisitorConcurrency = 9
	for round := 1; round <= 3; round++ {
		first.Gate.VisitorConcurrency++ // another gate
		first.Origin.URL = mustURL(t, "http://127.0.0.1:1")
		first.Origin.ConnectTimeout = time.Duration(round) * time.Second // another pool
		h.apply(h.rules, h.plan.Rooms...)
		h.ask("GET", "/")
		h.ask("GET", "/", "Sec-Purpose: prefetch")
		h.dispatcher.Rooms()[0].Gate.CountLimit(gate.LimitBypass)
		for _, c := range []struct {
			name   string
			labels []string
		}{
			{"owr_decisions_total", []string{"active"}},
			{"owr_unowned_requests_total", []string{"prefetch"}},
			{"owr_limited_total", []string{"bypass"}},
			{"owr_origin_errors_total", []string{string(origin.FaultConnect)}},
		} {
			if got := h.metric(c.name, c.labels...); got != float64(round) {
				t.Errorf("after %d plans %s %v is %v", round, c.name, c.labels, got)
			}
		}
	}
	if got := h.metric("owr_origin_connections"); got != 0 {
		t.Errorf("%v connections to a site that is not there", got)
	}
}

// A plan that cannot be used changes nothing.
func TestPlansThatCannotBe(t *testing.T) {
	h := newHouse(t, nil)
	before := h.first()
	for name, change := range map[string]func(p *Plan){
		"at least the default room": func(p *Plan) { p.Rooms = nil },
		"knows 3 rooms":             func(p *Plan) { p.Rooms = p.Rooms[:2] },
		"two rooms":                 func(p *Plan) { p.Rooms[2].Name = "sale" },
		"letters in lower case":     func(p *Plan) { p.Rooms[2].Name = "a\r\nb" },
		"another cookie":            func(p *Plan) { p.Rooms[2].Gate.CookieName = "other" },
		"Room is missing":           func(p *Plan) { p.Rooms[2].Gate.Room = nil },
		"waiting page":              func(p *Plan) { p.Rooms[2].Page.File = []byte("\x00\x01\x02") },
	} {
		p := Plan{Router: route.New(h.rules), Rooms: slices.Clone(h.plan.Rooms)}
		change(&p)
		if err := h.Apply(p); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: got %v", name, err)
		}
		if h.first() != before {
			t.Errorf("%s: there is another plan", name)
		}
	}
	if r := h.ask("GET", "/", "Host: app.test"); r.StatusCode != 200 || h.metric("owr_decisions_total", "active", "app") != 1 {
		t.Errorf("after that: got %d", r.StatusCode)
	}
	_ = h.Shutdown(t.Context())
	if err := h.Apply(h.plan); !errors.Is(err, errShutDown) {
		t.Errorf("after the shutdown: got %v", err)
	}
}

// A room whose site speaks TLS is served beside the others, whoever serves those.
func TestSitesWithAndWithoutTLS(t *testing.T) {
	for driver, d := range ways {
		t.Run(driver, func(t *testing.T) {
			h := newHouse(t, d.change)
			secured := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "by TLS") }))
			secured.TLS = ownTLS(t)
			secured.StartTLS()
			t.Cleanup(secured.Close)
			h.plan.Rooms[2].Origin.URL, h.plan.Rooms[2].Origin.TLS = mustURL(t, secured.URL), clientTLS()
			h.apply(h.rules, h.plan.Rooms...)
			_, cookie := h.rooms["app"].Active(t)
			w := h.dial()
			for i := range 6 { // one connection, and both sites in turn
				host, want := "shop.test", "GET / 0"
				if i%3 > 0 {
					host, want = "app.test", "by TLS"
				}
				lines := append([]string{"Host: " + host, "Cookie: " + cookie}, d.aside...)
				if r := w.send("%s", request("GET", "/", "", lines...)).mustAnswer("GET"); r.StatusCode != 200 || r.text != want {
					t.Errorf("request %d: got %d %.200q, want %q", i, r.StatusCode, r.text, want)
				}
			}
			room := h.rooms["app"]
			room.Do(func(r *roomtest.Room) { r.Limit.MaxActive = 0; r.Views = map[queue.Token]queue.View{} })
			if r := w.send("%s", request("GET", "/", "", "Host: app.test", asPage)).mustAnswer("GET"); r.StatusCode != 302 {
				t.Errorf("one without a slot: got %d", r.StatusCode)
			}
		})
	}
}

// Two rooms can have one site that logs connections in. A client's login in one room is none in the
// other, and both last.
func TestLoginsInTwoRooms(t *testing.T) {
	h := newHouse(t, nil)
	site := rawOrigin(t, loginOrigin("NTLM"))
	h.plan.Rooms[0].Origin.URL, h.plan.Rooms[2].Origin.URL = mustURL(t, site), mustURL(t, site)
	h.apply(h.rules, h.plan.Rooms...)
	_, cookie := h.rooms["default"].Active(t)
	token, _ := tokenIn(cookie)
	h.rooms["app"].Do(func(r *roomtest.Room) { r.AdmitLocked(token) })
	alice := h.dial()
	ask := func(host string, lines ...string) reply {
		t.Helper()
		return alice.send("%s", request("GET", "/", "", append(lines, "Host: "+host, "Cookie: "+cookie)...)).mustAnswer("GET")
	}
	for _, host := range []string{"shop.test", "app.test"} {
		if r := ask(host); r.StatusCode != 401 {
			t.Errorf("%s before the login: got %d", host, r.StatusCode)
		}
		ask(host, "Authorization: NTLM type1")
		ask(host, "Authorization: NTLM type3-"+host)
	}
	for range 2 {
		for _, host := range []string{"shop.test", "app.test"} {
			if r := ask(host); r.text != "hello "+host {
				t.Errorf("%s: got %d %.200q", host, r.StatusCode, r.text)
			}
		}
	}
	if got := h.metric("owr_pinned_connections"); got != 2 {
		t.Errorf("%v connections are pinned, want 2", got)
	}
	rules, rooms := h.without()
	h.apply(rules, rooms...)
	if r := ask("shop.test"); r.text != "hello shop.test" {
		t.Errorf("after the other room has gone: got %d %.200q", r.StatusCode, r.text)
	}
}
