package proxy

import (
	"crypto/sha256"
	"encoding/json"
	"math/big"
	"net/netip"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/identity"
	"github.com/openwaitingroom/owr/proxy/roomtest"
	"github.com/openwaitingroom/owr/queue"
)

// solve does the work that a challenge asks for.
func solve(challenge string, bits int) string {
	for n := 0; ; n++ {
		if text := challenge + "." + strconv.Itoa(n); leadingZeros(sha256.Sum256([]byte(text))) >= bits {
			return text
		}
	}
}

func leadingZeros(sum [sha256.Size]byte) int {
	return 8*sha256.Size - new(big.Int).SetBytes(sum[:]).BitLen()
}

// A polled is what /wr_check says.
type polled struct {
	Status     string
	Position   int
	RetryAfter int `json:"retry_after"`
	Pow        *struct {
		Challenge  string
		Bits, Wait int
	}
}

func (s *stand) poll(query string, lines ...string) (reply, polled) {
	s.t.Helper()
	r := s.ask("GET", "/wr_check"+query, lines...)
	ownAnswer(s.t.(*testing.T), r)
	var p polled
	if r.StatusCode == 200 {
		if err := json.Unmarshal([]byte(r.text), &p); err != nil {
			s.t.Fatalf("%.200q: %v", r.text, err)
		}
	}
	return r, p
}

// powStand is a full room whose newcomers have to work, behind a proxy that is believed.
func powStand(t *testing.T, change func(*Config)) *stand {
	t.Helper()
	room := roomtest.New(t, 1)
	room.Active(t)
	return serve(t, room, newSite(t, nil).URL, func(c *Config) {
		c.Gate.Pow, c.Gate.PowBits, c.TrustedProxies = true, 10, []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
		if change != nil {
			change(c)
		}
	})
}

const home = "X-Forwarded-For: 192.0.2.1"

func TestAPlaceTakesWork(t *testing.T) {
	for name, change := range map[string]func(*Config){"loops": nil, "goroutines": withoutLoops} {
		t.Run(name, func(t *testing.T) {
			s := powStand(t, change)
			first := s.ask("GET", "/shop", home, "Accept: text/html")
			if first.StatusCode != 302 || first.Header.Get("Location") != "/queue.html?r=/shop&p=1" || first.ours() == "" {
				t.Fatalf("the first visit: %d %v", first.StatusCode, first.Header)
			}
			cookie := "Cookie: " + cookieOf(first)
			r, p := s.poll("?r=/shop&p=1", home, cookie)
			if p.Status != "waiting" || p.Position != 1 || r.Header.Get("Retry-After") == "" || p.Pow == nil || p.Pow.Bits != 10 || p.Pow.Wait != 30 || r.ours() != "" {
				t.Fatalf("the first poll: %d %.200q, cookie %q", r.StatusCode, r.text, r.ours())
			}
			for _, lines := range [][]string{{"Accept: text/html"}, {"Accept: application/json"}} { // no other request takes a place either
				if r := s.ask("GET", "/shop", append(lines, home, cookie)...); r.StatusCode != 302 && r.StatusCode != 429 || r.Header.Get("X-Origin") != "" {
					t.Errorf("%q: got %d", lines, r.StatusCode)
				}
			}
			if n, c := s.room.Waiting(), s.room.Commands(); n != 0 || len(c) != 0 {
				t.Fatalf("%d are in line before the work is done; submitted %v", n, c)
			}
			solution := solve(p.Pow.Challenge, p.Pow.Bits)
			r, p = s.poll("?r=/shop&p=1&pow="+solution, home, cookie)
			if p.Status != "waiting" || p.Position != 1 || p.Pow != nil || s.room.Waiting() != 1 {
				t.Fatalf("with the solution: %d %.200q, %d in line", r.StatusCode, r.text, s.room.Waiting())
			}
			for range 2 { // again it is harmless
				if _, p = s.poll("?pow="+solution, home, "Cookie: "+cookieOf(r)); p.Position != 1 || p.Pow != nil || s.room.Waiting() != 1 {
					t.Errorf("again: %+v, %d in line", p, s.room.Waiting())
				}
			}
			if got := s.metric("owr_pow_total", "solved"); got != 1 {
				t.Errorf("solved: got %v", got)
			}
		})
	}
}

// A client that sends nonsense is not looked at any more for a while; others are.
func TestWrongSolutionsAreLimited(t *testing.T) {
	s := powStand(t, nil)
	r := s.ask("GET", "/shop", home)
	cookie := "Cookie: " + cookieOf(r)
	_, p := s.poll("", home, cookie)
	for range 60 {
		s.poll("?pow=x", home, cookie)
	}
	good := solve(p.Pow.Challenge, p.Pow.Bits)
	if _, p := s.poll("?pow="+good, home, cookie); p.Pow == nil {
		t.Error("a solution is looked at")
	}
	s.room.Advance(time.Minute + time.Second)
	if _, p := s.poll("?pow="+good, home, cookie); p.Pow != nil {
		t.Error("a minute later it is not")
	}
	if got := s.metric("owr_pow_total", "refused"); got != 60 {
		t.Errorf("refused: got %v, want %v", got, 60)
	}
}

// Without work it takes patience: any request with the cookie will do, and so a browser without
// scripts gets in line.
func TestAPlaceTakesPatience(t *testing.T) {
	s := powStand(t, nil)
	first := s.ask("GET", "/shop", home, "Accept: text/html")
	cookie := "Cookie: " + cookieOf(first)
	for i, step := range []time.Duration{10 * time.Second, 19 * time.Second} {
		s.room.Advance(step)
		r, p := s.poll("", home, cookie)
		if want := []int{20, 1}[i]; p.Pow == nil || p.Pow.Wait != want || p.RetryAfter > want || r.ours() != "" {
			t.Errorf("got %.200q, cookie %q", r.text, r.ours())
		}
	}
	s.room.Advance(time.Second)
	if r := s.ask("GET", "/shop", home, cookie, "Accept: text/html"); r.StatusCode != 302 || r.ours() == "" || s.room.Waiting() != 1 {
		t.Errorf("after the wait: got %d, %d in line", r.StatusCode, s.room.Waiting())
	}
	if got := s.metric("owr_pow_total", "waited"); got != 1 {
		t.Errorf("waited: got %v", got)
	}
	// A cookie kept for later begins to wait when it is shown.
	old := s.ask("GET", "/shop", home, "Accept: text/html")
	s.room.Advance(30*time.Second + 5*time.Minute + time.Second)
	r, p := s.poll("", home, "Cookie: "+cookieOf(old))
	if p.Pow == nil || p.Pow.Wait != 30 || r.ours() == "" || r.ours()[:36] != old.ours()[:36] || s.room.Waiting() != 1 {
		t.Errorf("a cookie of long ago: %.200q, %q, %d in line", r.text, r.ours(), s.room.Waiting())
	}
	s.room.Advance(31 * time.Second)
	if _, p := s.poll("", home, "Cookie: "+cookieOf(r)); p.Pow != nil || s.room.Waiting() != 2 {
		t.Errorf("after its wait: %+v, %d in line", p, s.room.Waiting())
	}
}

func TestPatienceOfOneAddressIsLimited(t *testing.T) {
	now := time.Now()
	s := powStand(t, func(c *Config) { c.Gate.Now = func() time.Time { return now } })
	var cookies []string
	for range 30 + 3 {
		cookies = append(cookies, "Cookie: "+cookieOf(s.ask("GET", "/", home)))
	}
	s.room.Advance(31 * time.Second)
	for _, c := range cookies {
		s.poll("", home, c)
	}
	if got := s.room.Waiting(); got != 30 {
		t.Errorf("%d of one address are in line, want %d", got, 30)
	}
	if _, p := s.poll("", "X-Forwarded-For: 198.51.100.9", cookies[len(cookies)-1]); p.Pow != nil {
		t.Error("another address waits for the first")
	}
}

// Work is for a place in line alone.
func TestWhoNeedsNoWork(t *testing.T) {
	s := powStand(t, nil)
	_, inside := s.room.Active(t)
	queued, inLine := s.room.Queued(t)
	s.room.Do(func(r *roomtest.Room) { r.Limit.MaxActive = 2 })
	if r := s.ask("GET", "/", home, "Cookie: "+inside); r.StatusCode != 200 {
		t.Errorf("inside: got %d", r.StatusCode)
	}
	if _, p := s.poll("", home, "Cookie: "+inLine); p.Position != 1 || p.Pow != nil {
		t.Errorf("in line: %+v", p)
	}
	s.room.Set(queued, queue.View{State: queue.Absent, Ticket: 1, Position: 1})
	if _, p := s.poll("", home, "Cookie: "+inLine); p.Position != 1 || p.Pow != nil {
		t.Errorf("absent: %+v", p)
	}
	s.room.Set(queued, queue.View{State: queue.Released, Ticket: 1})
	if r, _ := s.poll("", home, "Cookie: "+inLine); r.StatusCode != 302 {
		t.Errorf("released: got %d", r.StatusCode)
	}
	// A slot is free: for a first visit, and for one with a cookie, which asks for a slot and never
	// for a place.
	s.room.Do(func(r *roomtest.Room) { r.Limit.MaxActive = 10 })
	if r := s.ask("GET", "/", home); r.StatusCode != 200 {
		t.Errorf("a free slot, a first visit: got %d", r.StatusCode)
	}
	s.room.Commands()
	back := identity.NewToken()
	if r := s.ask("GET", "/", home, "Cookie: "+s.room.Cookie(back, 0)); r.StatusCode != 200 || !strings.HasPrefix(r.ours(), text(back)) {
		t.Errorf("a free slot, with a cookie: got %d %q", r.StatusCode, r.ours())
	}
	if got := s.room.Commands(); !sameKinds(got, kinds(queue.KindEnter)) {
		t.Errorf("submitted %v", got)
	}
	truth := true
	s.room.Do(func(r *roomtest.Room) { r.Limit.MaxActive, r.Free = 0, &truth }) // this replica is a moment behind
	for name, change := range map[string]func(*Config){"loops": nil, "goroutines": withoutLoops} {
		s := serve(t, s.room, newSite(t, nil).URL, func(c *Config) {
			c.Gate.Pow, c.Gate.PowBits = true, 10
			if change != nil {
				change(c)
			}
		})
		token := identity.NewToken()
		r, p := s.poll("", "Cookie: "+s.room.Cookie(token, 0))
		if p.Pow == nil || !strings.HasPrefix(r.ours(), text(token)) || s.room.Waiting() != 0 {
			t.Errorf("%s: a slot that was free: %.200q, cookie %q, %d in line", name, r.text, r.ours(), s.room.Waiting())
		}
	}
}

// Nor does it take work or patience, which would be for nothing: they count when there is a place.
func TestAFullLineAsksForNoWork(t *testing.T) {
	for name, change := range map[string]func(*Config){"loops": nil, "goroutines": withoutLoops} {
		s := powStand(t, change)
		first := s.ask("GET", "/", home)
		_, p := s.poll("", home, "Cookie: "+cookieOf(first))
		solution := "?pow=" + solve(p.Pow.Challenge, p.Pow.Bits)
		token, _ := s.room.Queued(t)
		s.room.Do(func(r *roomtest.Room) { r.Limit.QueueMax = 1 })
		s.room.Advance(31 * time.Second)
		for range 30 + 1 {
			for _, query := range []string{"", solution} {
				r := s.ask("GET", "/wr_check"+query, home, "Cookie: "+cookieOf(first))
				if r.StatusCode != 503 || !strings.Contains(r.text, `"full"`) || strings.Contains(r.text, "pow") {
					t.Fatalf("%s: got %d %.200q", name, r.StatusCode, r.text)
				}
			}
		}
		if c := s.room.Commands(); len(c) > 0 {
			t.Errorf("%s: submitted %v", name, c)
		}
		if solved, waited := s.metric("owr_pow_total", "solved"), s.metric("owr_pow_total", "waited"); solved+waited > 0 {
			t.Errorf("%s: %v solved and %v waited for nothing", name, solved, waited)
		}
		s.room.Set(token, queue.View{})
		if _, p := s.poll("", home, "Cookie: "+cookieOf(first)); p.Pow != nil || s.room.Waiting() != 1 || s.metric("owr_pow_total", "waited") != 1 {
			t.Errorf("%s: with a place free: %+v, %d in line", name, p, s.room.Waiting())
		}
	}
}

// With both settings on a newcomer's cookie says both.
func TestWorkAndBinding(t *testing.T) {
	s := powStand(t, func(c *Config) { c.Gate.Bind = gate.BindIP })
	first := s.ask("GET", "/", home)
	long, ok := identity.ReadLong([]byte(first.ours()))
	if !ok || long.Bound != 1 || int64(long.Issued) != s.room.Now()/1000 {
		t.Fatalf("got %+v %v", long, ok)
	}
	cookie := "Cookie: " + cookieOf(first)
	r, p := s.poll("", home, cookie)
	if p.Pow == nil || r.ours() != "" {
		t.Fatalf("got %.200q, cookie %q", r.text, r.ours())
	}
	r, p = s.poll("?pow="+solve(p.Pow.Challenge, p.Pow.Bits), home, cookie)
	if long, ok := identity.ReadLong([]byte(r.ours())); p.Pow != nil || !ok || long.Bound != 1 || long.Issued != 0 {
		t.Errorf("got %.200q and %+v", r.text, long)
	}
}

func TestPageThatWorks(t *testing.T) {
	s := powStand(t, nil)
	r := s.ask("GET", "/queue.html?r=/x")
	policy := r.Header.Get("Content-Security-Policy")
	for rest, n := r.text, 0; ; n++ {
		script, after, ok := elementOf(rest, "script")
		if !ok {
			if n != 2 {
				t.Errorf("%d scripts", n)
			}
			break
		}
		if rest = after; strings.HasPrefix(script, "{") {
			n-- // data
			continue
		}
		if !strings.Contains(policy, sourceHash(script)) {
			t.Errorf("script %d is not in %q", n, policy)
		}
	}
	for _, want := range []string{"owrWork", "Scripts are off", "It takes 30 seconds"} {
		if !strings.Contains(r.text, want) {
			t.Errorf("%q is missing", want)
		}
	}
	if !strings.Contains(policy, "; worker-src blob:") || strings.Contains(policy, "unsafe") {
		t.Errorf("policy: %q", policy)
	}
	off := serve(t, s.room, newSite(t, nil).URL, nil).ask("GET", "/queue.html?r=/x")
	if strings.Contains(off.Header.Get("Content-Security-Policy"), "worker-src") || strings.Contains(off.text, "window.owrWork = ") || strings.Contains(off.text, "Scripts are off") {
		t.Error("the page works though nobody asks it to")
	}
}
