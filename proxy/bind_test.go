package proxy

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/roomtest"
)

// cookieOf is the pair that a browser sends after that answer.
func cookieOf(r reply) string { return "wr_token=" + r.ours() }

// bindStand is a room with one slot behind a proxy that is believed, so that a test may come from
// anywhere.
func bindStand(t *testing.T, bind string) *stand {
	t.Helper()
	room := roomtest.New(t, 1)
	return serve(t, room, newSite(t, nil).URL, func(c *Config) {
		c.Gate.Bind, c.TrustedProxies = bind, []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	})
}

func place(from, agent string) []string {
	return []string{"X-Forwarded-For: " + from, "User-Agent: " + agent, "Accept: text/html"}
}

// A cookie is worth something where it was given, and nothing elsewhere. There it is a first visit,
// and the slot stays whose it is.
func TestBinding(t *testing.T) {
	const here, near, far = "192.0.2.1", "192.0.2.77", "198.51.100.1"
	for _, c := range []struct {
		bind, from, agent string
		taken             bool
	}{
		{"off", far, roomtest.ChromeWin, true},
		{"ip", here, roomtest.Firefox, true},
		{"ip", near, roomtest.ChromeWin, true},
		{"ip", far, roomtest.Firefox, false},
		{"ip", "2001:db8::1", roomtest.Firefox, false},
		{"ua", far, roomtest.Firefox2, true},
		{"ua", here, roomtest.ChromeLin, false},
		{"ua", here, "", false},
		{"ip+ua", near, roomtest.Firefox2, true},
		{"ip+ua", near, roomtest.ChromeWin, false},
		{"ip+ua", far, roomtest.Firefox, false},
	} {
		s := bindStand(t, c.bind)
		first := s.ask("GET", "/", place(here, roomtest.Firefox)...)
		if first.StatusCode != 200 || first.ours() == "" || !strings.Contains(first.Header.Get("Cache-Control"), "private") {
			t.Fatalf("%s: the first visit: %d %v", c.bind, first.StatusCode, first.Header)
		}
		for range 3 {
			r := s.ask("GET", "/", append(place(c.from, c.agent), "Cookie: "+cookieOf(first))...)
			if got := r.StatusCode == 200; got != c.taken {
				t.Errorf("%s from %s with %.20s: taken: got %v, want %v", c.bind, c.from, c.agent, got, c.taken)
			}
			if got := r.ours() == ""; got != c.taken {
				t.Errorf("%s from %s with %.20s: sets %q", c.bind, c.from, c.agent, r.ours())
			}
			if id := first.ours()[:36]; !c.taken && strings.Contains(r.ours(), id) {
				t.Errorf("%s: a stranger gets the visitor's id", c.bind)
			}
		}
		// Nothing that was done elsewhere has cost the visitor its slot.
		if r := s.ask("GET", "/", append(place(here, roomtest.Firefox), "Cookie: "+cookieOf(first))...); r.StatusCode != 200 || r.ours() != "" {
			t.Errorf("%s: the visitor itself: got %d", c.bind, r.StatusCode)
		}
		if c.bind != gate.BindOff {
			want := 0.0
			if !c.taken {
				want = 3
			}
			if got := s.metric("owr_binding_refused_total"); got != want {
				t.Errorf("%s: refused: got %v, want %v", c.bind, got, want)
			}
		}
	}
}

// A place in line is bound too, and a bound cookie is as good as any once the setting is off.
func TestPlacesAreBound(t *testing.T) {
	const here, far = "192.0.2.1", "198.51.100.1"
	s := bindStand(t, "ip")
	s.room.Active(t)
	named := s.ask("GET", "/wr_check", place(here, "")...)
	placed := s.ask("GET", "/wr_check", append(place(here, ""), "Cookie: "+cookieOf(named))...)
	if placed.StatusCode != 200 || placed.ours() == "" || s.room.Waiting() != 1 {
		t.Fatalf("got %d, %d in line", placed.StatusCode, s.room.Waiting())
	}
	if r := s.ask("GET", "/wr_check", append(place(far, ""), "Cookie: "+cookieOf(placed))...); r.ours()[:36] == placed.ours()[:36] {
		t.Error("the place is another's too")
	}
	if r := s.ask("GET", "/wr_check", append(place(here, ""), "Cookie: "+cookieOf(placed))...); r.ours() != "" {
		t.Error("the cookie is written anew each time")
	}
	off := serve(t, s.room, newSite(t, nil).URL, nil)
	if r := off.ask("GET", "/wr_check", "Cookie: "+cookieOf(placed)); r.StatusCode != 200 || r.ours() != "" {
		t.Errorf("with the setting off: got %d and %q", r.StatusCode, r.ours())
	}
}
