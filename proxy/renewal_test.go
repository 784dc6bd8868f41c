package proxy

import (
	"testing"
	"time"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/roomtest"
	"github.com/openwaitingroom/owr/queue"
)

// The cookie lives for longer than its visitor may be away, also when it is seen again just before
// its renewal.
func TestTheCookieLivesAsLongAsTheTablePromises(t *testing.T) {
	for name, c := range map[string]struct {
		change   func(*queue.Limits)
		at, most time.Duration
	}{
		"as ever":       {func(*queue.Limits) {}, 24 * time.Hour, 24 * time.Hour},
		"active_ttl":    {func(l *queue.Limits) { l.ActiveTTL = 72 * time.Hour }, 84 * time.Hour, 84 * time.Hour},
		"queue_ttl":     {func(l *queue.Limits) { l.QueueTTL = 48 * time.Hour }, 60 * time.Hour, 61 * time.Hour},
		"claim_ttl":     {func(l *queue.Limits) { l.ClaimTTL = 30 * time.Hour }, 42 * time.Hour, 43 * time.Hour},
		"just too long": {func(l *queue.Limits) { l.ActiveTTL = 13 * time.Hour }, 25 * time.Hour, 25 * time.Hour},
		"all they can": {func(l *queue.Limits) {
			l.ActiveTTL, l.QueueTTL, l.ClaimTTL = queue.MaxDuration, queue.MaxDuration, queue.MaxDuration
		}, 62 * 24 * time.Hour, 400 * 24 * time.Hour},
		"claim and wait": {func(l *queue.Limits) { l.ClaimTTL, l.QueueTTL = 20*time.Hour, 20*time.Hour }, 52 * time.Hour, 52 * time.Hour},
	} {
		room := roomtest.New(t, 10)
		room.Do(func(r *roomtest.Room) { c.change(&r.Limit) })
		s := serve(t, room, newSite(t, nil).URL, nil)
		for _, target := range []string{"/", gate.PathCheck} {
			got := time.Duration(s.ask("GET", target).Cookies()[0].MaxAge) * time.Second
			if got < c.at || got > c.most {
				t.Errorf("%s: %s: got %v, want from %v to %v", name, target, got, c.at, c.most)
			}
		}
	}
}

// In whatever way and state a visitor comes, an old cookie is renewed well before its end, and
// once.
func TestAnOldCookieIsRenewed(t *testing.T) {
	inside := func(r *roomtest.Room, t *testing.T) (queue.Token, string) { return r.Active(t) }
	waiting := func(r *roomtest.Room, t *testing.T) (queue.Token, string) { return r.Queued(t) }
	reserved := func(r *roomtest.Room, t *testing.T) (queue.Token, string) {
		token, cookie := r.Active(t)
		r.Do(func(r *roomtest.Room) {
			v := r.Views[token]
			v.Reserved, v.TouchAfter = true, 0
			r.Views[token] = v
		})
		return token, cookie
	}
	for _, c := range []struct {
		name   string
		make   func(*roomtest.Room, *testing.T) (queue.Token, string)
		method string
		target string
		lines  []string
	}{
		{"inside", inside, "GET", "/", nil},
		{"inside, by POST", inside, "POST", "/", nil},
		{"inside, by a poll", inside, "GET", gate.PathCheck, nil},
		{"in line, by a poll", waiting, "GET", gate.PathCheck, nil},
		{"in line, by a navigation", waiting, "GET", "/", []string{"Accept: text/html"}},
		{"in line, by a script", waiting, "POST", "/api", nil},
		{"reserved, by a poll", reserved, "GET", gate.PathCheck, nil},
	} {
		for _, bind := range []string{gate.BindOff, gate.BindUA} {
			room := roomtest.New(t, 10)
			s := serve(t, room, newSite(t, nil).URL, func(c *Config) { c.Gate.Bind = bind })
			s.ask("GET", gate.PathReady) // from here on the node remembers
			token, cookie := c.make(room, t)
			ask := func() reply { return s.ask(c.method, c.target, append(c.lines, "Cookie: "+cookie, "User-Agent: x")...) }
			if r := ask(); bind != gate.BindOff {
				if cookie = "wr_token=" + r.ours(); r.ours() == "" {
					t.Fatalf("%s, bound: the cookie was not bound", c.name)
				}
			}
			pass := func(d time.Duration) { // with entries in the log, and the visitor there
				room.Do(func(r *roomtest.Room) {
					r.Clock += d.Milliseconds()
					r.Index++
					if v := r.Views[token]; v.State == queue.Active {
						v.Deadline = r.Clock + 60_000
						r.Views[token] = v
					}
				})
			}
			for age := time.Duration(0); age < 12*time.Hour-time.Hour; age += time.Hour {
				if r := ask(); r.ours() != "" {
					t.Errorf("%s, bind %s: renewed after %v", c.name, bind, age)
				}
				pass(time.Hour)
			}
			pass(90 * time.Minute)
			pass(90 * time.Minute)
			r := ask()
			if r.ours() == "" || r.ours()[:36] != text(token) {
				t.Errorf("%s, bind %s: not renewed after %v: %q", c.name, bind, 12*time.Hour+2*time.Hour, r.ours())
				continue
			}
			if r.Header.Get("X-Origin") != "" && r.Header.Get("Cache-Control") != "private" {
				t.Errorf("%s: Cache-Control: %q", c.name, r.Header.Get("Cache-Control"))
			}
			cookie = "wr_token=" + r.ours()
			for range 3 {
				if r := ask(); r.ours() != "" {
					t.Errorf("%s, bind %s: renewed twice", c.name, bind)
				}
			}
		}
	}
}

// Nobody who is not due for a touch is looked at, and a forged index costs a visitor nothing.
func TestRenewalsWaitForATouch(t *testing.T) {
	room := roomtest.New(t, 10)
	s := serve(t, room, newSite(t, nil).URL, nil)
	s.ask("GET", gate.PathReady)
	token, _ := room.Active(t)
	old := room.Cookie(token, 3)
	if r := s.ask("GET", "/", "Cookie: "+old); r.ours() != "" {
		t.Error("renewed without a touch")
	}
	room.Advance(2 * time.Second)
	if r := s.ask("GET", "/", "Cookie: "+old); r.ours() == "" {
		t.Error("a cookie from before the node's memory was not renewed")
	}
}
