package proxy

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/openwaitingroom/owr/proxy/identity"
	"github.com/openwaitingroom/owr/proxy/roomtest"
	"github.com/openwaitingroom/owr/queue"
)

func TestMaxConnsPerIP(t *testing.T) {
	room := roomtest.New(t, 10)
	origin := newSite(t, nil)
	s := serve(t, room, origin.URL, func(c *Config) { c.MaxConnsPerIP = 2 })
	one, two := s.dial(), s.dial()
	for _, w := range []*wire{one, two} {
		if r := w.send("%s", request("GET", "/wr_healthcheck", "")).mustAnswer("GET"); r.StatusCode != 200 {
			t.Errorf("within the limit: got %d", r.StatusCode)
		}
	}
	if *secure {
		if !s.dial().ended() {
			t.Error("beyond it: the connection stays open")
		}
	} else if r := s.dial().mustAnswer("GET"); r.StatusCode != 429 || r.Header.Get("Retry-After") == "" {
		t.Errorf("beyond it: got %d", r.StatusCode)
	}
	_ = one.Close()
	eventually(t, "a place is free again", func() bool {
		w := s.dial()
		defer w.Close()
		r, err := w.send("%s", request("GET", "/wr_healthcheck", "")).answer("GET")
		return err == nil && r.StatusCode == 200
	})
	s = serve(t, room, origin.URL, func(c *Config) {
		c.MaxConnsPerIP = 1
		c.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	})
	for range 3 {
		if r := s.dial().send("%s", request("GET", "/wr_healthcheck", "")).mustAnswer("GET"); r.StatusCode != 200 {
			t.Errorf("a trusted proxy: got %d", r.StatusCode)
		}
	}
}

func TestVisitorRPS(t *testing.T) {
	room := roomtest.New(t, 10)
	s := serve(t, room, newSite(t, nil).URL, func(c *Config) { c.Gate.VisitorRPS = 1 })
	_, cookie := room.Active(t)
	_, other := room.Active(t)
	var statuses []int
	for range 4 {
		statuses = append(statuses, s.ask("GET", "/", "Cookie: "+cookie).StatusCode)
	}
	r := s.ask("GET", "/wr_check", "Cookie: "+cookie)
	if statuses[0] != 200 || statuses[3] != 429 || r.StatusCode != 429 || r.Header.Get("Retry-After") == "" {
		t.Errorf("got %v, then %d", statuses, r.StatusCode)
	}
	if r := s.ask("GET", "/", "Cookie: "+other); r.StatusCode != 200 {
		t.Errorf("another visitor: got %d", r.StatusCode)
	}
	if got := s.metric("owr_limited_total", "visitor_rps"); got < 2 {
		t.Errorf("owr_limited_total{reason=\"visitor_rps\"}: got %v", got)
	}
}

// A request that a loop begins and a goroutine decides is one request.
func TestVisitorRPSCountsOnce(t *testing.T) {
	room := roomtest.New(t, 0)
	s := serve(t, room, newSite(t, nil).URL, func(c *Config) { c.Loops, c.Gate.VisitorRPS = 1, 1 })
	token, _ := room.Queued(t)
	for i := range uint64(2) {
		ahead := 200 + i
		room.Do(func(r *roomtest.Room) { r.Behind[ahead] = func(r *roomtest.Room) { r.Index = ahead } })
		if r := s.ask("GET", "/", "Cookie: "+room.Cookie(token, ahead)); r.StatusCode != 302 {
			t.Errorf("request %d of two that are allowed: got %d", i+1, r.StatusCode)
		}
	}
}

// A visitor that waits and polls far too often is told so from memory: nothing is submitted,
// nothing noted, and the place is kept.
func TestPollRPS(t *testing.T) {
	room := roomtest.New(t, 0)
	s := serve(t, room, newSite(t, nil).URL, func(c *Config) { c.Gate.PollRPS = 1 })
	_, cookie := room.Queued(t)
	_, other := room.Queued(t)
	w := s.dial()
	poll := func(cookie string) reply {
		return w.send("%s", request("GET", "/wr_check", "", "Cookie: "+cookie)).mustAnswer("GET")
	}
	var last reply
	counts := map[int]int{}
	for range 100 {
		last = poll(cookie)
		counts[last.StatusCode]++
	}
	ownAnswer(t, last)
	if counts[200] < 4 || counts[200] > 20 || counts[429] != 100-counts[200] {
		t.Errorf("a hundred polls at once: got %v", counts)
	}
	if last.Header.Get("Retry-After") == "" || !strings.Contains(last.text, `"status":"limited"`) || !strings.Contains(last.text, `"position":1`) {
		t.Errorf("got Retry-After %q, %.200q", last.Header.Get("Retry-After"), last.text)
	}
	if n := len(room.Commands()); n > 0 {
		t.Errorf("%d commands were submitted", n)
	}
	if n := room.Touches(); n > counts[200] {
		t.Errorf("%d touches for %d polls that were answered", n, counts[200])
	}
	if r := poll(other); r.StatusCode != 200 {
		t.Errorf("another visitor: got %d", r.StatusCode)
	}
	if got := int(s.metric("owr_limited_total", "poll_rps")); got != counts[429] {
		t.Errorf("owr_limited_total{reason=\"poll_rps\"}: got %v, want %d", got, counts[429])
	}
	if r := s.ask("GET", "/", "Cookie: "+cookie); r.StatusCode != 302 {
		t.Errorf("a page, which is no poll: got %d", r.StatusCode)
	}
}

// A visitor inside is not one that waits, however often it asks.
func TestPollRPSLeavesThoseInsideAlone(t *testing.T) {
	room := roomtest.New(t, 10)
	s := serve(t, room, newSite(t, nil).URL, func(c *Config) { c.Gate.PollRPS = 1 })
	_, cookie := room.Active(t)
	for range 20 {
		if r := s.ask("GET", "/wr_check", "Cookie: "+cookie); r.StatusCode != 302 {
			t.Fatalf("got %d", r.StatusCode)
		}
	}
}

func TestNewPerIPPerMinute(t *testing.T) {
	room := roomtest.New(t, 10)
	s := serve(t, room, newSite(t, nil).URL, func(c *Config) {
		c.Gate.NewPerIPPerMinute = 2
		c.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	})
	_, cookie := room.Active(t)
	ask := func(address string) int { return s.ask("GET", "/", "X-Forwarded-For: "+address).StatusCode }
	if got := []int{ask("192.0.2.1"), ask("192.0.2.1"), ask("192.0.2.1"), ask("192.0.2.2"), ask("2001:db8::1"), ask("2001:db8::2"), ask("2001:db8::3"), ask("2001:db8:1::1")}; !equal(got, []int{200, 200, 429, 200, 200, 200, 429, 200}) {
		t.Errorf("got %v", got)
	}
	if r := s.ask("GET", "/", "X-Forwarded-For: 192.0.2.1", "Cookie: "+cookie); r.StatusCode != 200 {
		t.Errorf("a known visitor from there: got %d", r.StatusCode)
	}
}

// Names that were given out elsewhere, or over hours, are no way around the limit: an address takes
// so many places and no more. A visitor that has one goes on.
func TestPlacesPerAddress(t *testing.T) {
	room := roomtest.New(t, 0)
	s := serve(t, room, newSite(t, nil).URL, func(c *Config) {
		c.Gate.NewPerIPPerMinute = 2
		c.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	})
	var names []string
	for range 4 {
		names = append(names, room.Cookie(identity.NewToken(), 0))
	}
	poll := func(address, cookie string) int {
		return s.ask("GET", "/wr_check", "X-Forwarded-For: "+address, "Cookie: "+cookie).StatusCode
	}
	got := []int{
		poll("192.0.2.1", names[0]), poll("192.0.2.1", names[1]), poll("192.0.2.1", names[2]), poll("192.0.2.1", names[0]),
		poll("192.0.2.2", names[2]), poll("192.0.2.1", names[2]),
	}
	if want := []int{200, 200, 429, 200, 200, 200}; !equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	room.Do(func(r *roomtest.Room) { r.NoQuorum, r.SubmitErr = true, roomtest.ErrNoQuorum })
	for range 3 {
		if got := poll("192.0.2.3", names[3]); got != 503 {
			t.Errorf("without a majority: got %d, want 503", got)
		}
	}
	room.Do(func(r *roomtest.Room) { r.NoQuorum, r.SubmitErr = false, nil })
	if got := poll("192.0.2.3", names[3]); got != 200 {
		t.Errorf("what it asked in vain counts: got %d", got)
	}
}

// A full line is told before a place is counted against the address, since there is none.
func TestAFullLineTakesNoPlace(t *testing.T) {
	for name, change := range map[string]func(*Config){"loops": nil, "goroutines": withoutLoops} {
		room := roomtest.New(t, 0)
		s := serve(t, room, newSite(t, nil).URL, func(c *Config) {
			if c.Gate.NewPerIPPerMinute = 1; change != nil {
				change(c)
			}
		})
		token, _ := room.Queued(t)
		room.Do(func(r *roomtest.Room) { r.Limit.QueueMax = 1 })
		cookie := room.Cookie(identity.NewToken(), 0)
		var statuses []int
		for range 3 {
			statuses = append(statuses, s.ask("GET", "/wr_check", "Cookie: "+cookie).StatusCode)
		}
		if n := len(room.Commands()); n > 0 {
			t.Errorf("%s: %d commands for a line that is full", name, n)
		}
		room.Set(token, queue.View{})
		if statuses = append(statuses, s.ask("GET", "/wr_check", "Cookie: "+cookie).StatusCode); !equal(statuses, []int{503, 503, 503, 200}) {
			t.Errorf("%s: got %v", name, statuses)
		}
	}
}

func equal(a, b []int) bool {
	if len(a) != len(b) {
		return false
	}
	for i := range a {
		if a[i] != b[i] {
			return false
		}
	}
	return true
}
