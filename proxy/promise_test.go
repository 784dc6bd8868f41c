package proxy

import (
	"encoding/json"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/internal/seal"
	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/proxy/identity"
	"github.com/openwaitingroom/owr/proxy/page"
	"github.com/openwaitingroom/owr/proxy/roomtest"
	"github.com/openwaitingroom/owr/queue"
)

// drivers are the ways in which requests are served.
var drivers = map[string]func(*Config){"loops": nil, "goroutines": withoutLoops}

// A pollSays is what the JSON of a poll says.
type pollSays struct {
	Status     string `json:"status"`
	Position   *int   `json:"position"`
	RetryAfter int    `json:"retry_after"`
	NoQuorum   bool   `json:"no_quorum"`
	Stored     *bool  `json:"stored"`
	Lost       bool   `json:"lost"`
	QueueTTL   int    `json:"queue_ttl"`
	ActiveTTL  int    `json:"active_ttl"`
	Cookie     *bool  `json:"cookie"`
}

func (s *stand) asksPlace(query string, lines ...string) (reply, pollSays) {
	s.t.Helper()
	r := s.ask("GET", "/wr_check"+query, lines...)
	var p pollSays
	if r.StatusCode != 302 {
		if err := json.Unmarshal([]byte(r.text), &p); err != nil {
			s.t.Fatalf("%v: %.200q", err, r.text)
		}
	}
	return r, p
}

// Without a majority nobody gets a place, so nobody is told a number, nor that anything is kept:
// whether it comes with a name or without one, to a node that has been there for long or has just
// started, or is turned away in an overload. A visitor that has a place hears it.
func TestNobodyIsPromisedAPlaceThatIsNotCommitted(t *testing.T) {
	t.Parallel()
	for driver, change := range drivers {
		for name, c := range map[string]struct {
			prepare func(*roomtest.Room) string
			shed    bool
			silent  bool // it may have a place, so it is not told that it has none either
		}{
			"a newcomer":              {prepare: func(r *roomtest.Room) string { return "" }},
			"named and never stored":  {prepare: func(r *roomtest.Room) string { return r.Cookie(identity.NewToken(), 0) }},
			"its place was given up":  {prepare: func(r *roomtest.Room) string { return r.Cookie(identity.NewToken(), 50) }},
			"a node without keys":     {prepare: func(r *roomtest.Room) string { r.Ring = nil; return "" }},
			"an arrival turned away":  {shed: true, prepare: func(r *roomtest.Room) string { r.NoQuorum = false; return r.Cookie(identity.NewToken(), 0) }},
			"a newcomer turned away":  {shed: true, prepare: func(r *roomtest.Room) string { r.NoQuorum, r.Limit.MaxActive, r.Line = false, 9, nil; return "" }},
			"a key from elsewhere":    {silent: true, prepare: func(r *roomtest.Room) string { c := r.Older(identity.NewToken()); r.Ring = r.Ring[:1]; return c }},
			"told more than is known": {silent: true, prepare: func(r *roomtest.Room) string { return r.Cookie(identity.NewToken(), 500) }},
		} {
			room := roomtest.New(t, 0)
			room.Queued(t)
			room.Queued(t)
			room.Lost(true)
			var lines []string
			if cookie := c.prepare(room); cookie != "" {
				lines = append(lines, "Cookie: "+cookie)
			}
			s := serve(t, room, newSite(t, nil).URL, func(cfg *Config) {
				cfg.Page.QueueMode = page.ModeInline
				if change != nil {
					change(cfg)
				}
				if c.shed {
					cfg.Gate.Now, cfg.Gate.Random = hurried(), func() float64 { return 0 }
				}
			})
			overload := func() {
				if c.shed {
					s.overload()
				}
			}
			name = driver + ", " + name
			overload()
			r, p := s.asksPlace("", lines...)
			if r.StatusCode != 503 || p.Status != "error" || p.Position != nil || p.RetryAfter < 1 || r.Header.Get("Retry-After") == "" {
				t.Errorf("%s: a poll: got %d %.200q", name, r.StatusCode, r.text)
			}
			if said := p.Stored != nil; said == c.silent || said && *p.Stored {
				t.Errorf("%s: a poll: got %.200q", name, r.text)
			}
			overload()
			r = s.ask("GET", "/x", append(lines, "Accept: application/json")...)
			if r.StatusCode != 503 || strings.Contains(r.text, "position") || strings.Contains(r.text, "kept") || retryAfterOf(t, r) < 1 {
				t.Errorf("%s: a script: got %d %.200q", name, r.StatusCode, r.text)
			}
			overload()
			r = s.ask("GET", "/x", append(lines, "Accept: text/html")...)
			shown := markupOf(r.text)
			if r.StatusCode != 503 || strings.Contains(shown, "kept") || strings.Contains(shown, "ahead of you") || strings.Contains(shown, ">3<") {
				t.Errorf("%s: a page: got %d %s", name, r.StatusCode, shown)
			}
			if told := strings.Contains(shown, notInLine); told == c.silent && !c.shed {
				t.Errorf("%s: a page says that there is no place: %v", name, told)
			}
		}
	}
}

// A page that was given a cookie, and whose polls bring none, is told so, and hears no number: in a
// frame of another site, behind a cookie of https, or where cookies are off. It costs nothing, and
// one whose cookie does come waits as ever.
func TestAPageWithoutItsCookie(t *testing.T) {
	for driver, change := range drivers {
		room := roomtest.New(t, 0)
		_, waiting := room.Queued(t)
		_, inside := room.Active(t)
		s := serve(t, room, newSite(t, nil).URL, change)
		r, p := s.asksPlace("?r=/x")
		if r.StatusCode != 200 || p.Status != "waiting" || p.Cookie == nil || *p.Cookie || r.ours() == "" || p.Stored == nil || *p.Stored {
			t.Errorf("%s: the first poll: got %d %.200q", driver, r.StatusCode, r.text)
		}
		for name, lines := range map[string][]string{
			"no cookie at all": nil, "cookies of the site": {"Cookie: session=1; wr_tokens=x"}, "a cookie that is none": {"Cookie: wr_token=deleted"},
			"a name that nobody knows": {"Cookie: wr_token=" + text(identity.NewToken())},
		} {
			r, p := s.asksPlace("?c=1&r=/x", lines...)
			ownAnswer(t, r)
			if r.StatusCode != 200 || p.Status != "no_cookies" || p.Position != nil || p.RetryAfter < 30 || r.ours() == "" {
				t.Errorf("%s, %s: got %d %.200q", driver, name, r.StatusCode, r.text)
			}
		}
		if got := room.Commands(); len(got) != 0 {
			t.Errorf("%s: the cluster was asked: %v", driver, got)
		}
		if got := s.metric("owr_decisions_total", "no_cookies"); got != 4 {
			t.Errorf("%s: %v are counted, want 4", driver, got)
		}
		// A slot is nothing for who cannot keep it.
		room.Do(func(r *roomtest.Room) { r.Limit.MaxActive, r.Line = 9, nil })
		if _, p := s.asksPlace("?c=1"); p.Status != "no_cookies" {
			t.Errorf("%s: with slots free: got %+v", driver, p)
		}
		if r, _ := s.asksPlace("?c=1&r=/x", "Cookie: "+inside); r.StatusCode != 302 || r.Header.Get("Location") != "/x" {
			t.Errorf("%s: a visitor inside: got %d %q", driver, r.StatusCode, r.Header.Get("Location"))
		}
		if _, p := s.asksPlace("?c=1&r=/x", "Cookie: "+waiting); p.Status != "waiting" || p.Cookie != nil {
			t.Errorf("%s: a visitor in line: got %+v", driver, p)
		}
		// A way back that looks like it says so is the site's own.
		if r, _ := s.asksPlace("?raw=/x?a&c=1"); r.StatusCode != 302 || r.Header.Get("Location") != "/x?a&c=1" {
			t.Errorf("%s: a way back with c=1: got %d %q", driver, r.StatusCode, r.Header.Get("Location"))
		}
		room.Do(func(r *roomtest.Room) { r.Ring, r.NotReady = seal.Ring{seal.NewKey(9)}, roomtest.ErrNoQuorum })
		if r, p := s.asksPlace("?c=1", "Cookie: wr_token="+text(identity.NewToken())+waiting[len("wr_token=")+queue.TokenLen:]); r.StatusCode != 503 || p.Stored != nil {
			t.Errorf("%s: a key that this node does not know: got %d %.200q", driver, r.StatusCode, r.text)
		}
	}
}

// A place that is no more is told with the one that takes its stead, and once.
func TestALostPlaceIsTold(t *testing.T) {
	for driver, change := range drivers {
		room := roomtest.New(t, 1)
		room.Active(t)
		room.Queued(t)
		s := serve(t, room, newSite(t, nil).URL, change)
		for name, request := range map[string]func(cookie string) (lost bool, cookieNow string){
			"a poll": func(cookie string) (bool, string) {
				r, p := s.asksPlace("", "Cookie: "+cookie)
				if p.Lost && (p.QueueTTL != 1800 || p.ActiveTTL != 60) || p.Position == nil {
					t.Errorf("%s: got %.200q", driver, r.text)
				}
				return p.Lost, cookieOf(r)
			},
			"a page": func(cookie string) (bool, string) {
				r := s.ask("GET", "/x", "Accept: text/html", "Cookie: "+cookie)
				page := s.ask("GET", r.Header.Get("Location"))
				return strings.Contains(page.text, `id="note" role="status">The earlier place was given up`), cookieOf(r)
			},
			"a script": func(cookie string) (bool, string) {
				r := s.ask("GET", "/x", "Accept: application/json", "Cookie: "+cookie)
				return strings.Contains(r.text, "The earlier place was given up"), cookieOf(r)
			},
		} {
			for _, had := range []queue.State{queue.Queued, queue.Active, queue.Released} { // its time ran out, or somebody took it out
				token := identity.NewToken()
				room.Set(token, queue.View{State: had})
				cookie := room.Cookie(token, room.Applied())
				room.Set(token, queue.View{})
				lost, now := request(cookie)
				if !lost {
					t.Errorf("%s, %s: a visitor that was %v is not told", driver, name, had)
				}
				if lost, _ := request(now); lost {
					t.Errorf("%s, %s: it is told again", driver, name)
				}
			}
			if lost, _ := request(room.Cookie(identity.NewToken(), 0)); lost {
				t.Errorf("%s, %s: who had no place hears that it was given up", driver, name)
			}
		}
	}
}

// The page for a site that does not answer promises nothing, asks again by itself where that does
// no harm, and each time is a sign of life.
func TestSiteErrors(t *testing.T) {
	t.Parallel()
	var how atomic.Int32
	origin := rawOrigin(t, func(c net.Conn) {
		switch how.Load() {
		case 0: // hangs up
		case 1: // says nothing
			_, _ = c.Read(make([]byte, 4096))
			_, _ = c.Read(make([]byte, 1))
		}
	})
	for driver, change := range drivers {
		room := roomtest.New(t, 1)
		_, cookie := room.Active(t)
		s := serve(t, room, origin, func(c *Config) {
			c.Origin.Timeout = 200 * time.Millisecond
			if change != nil {
				change(c)
			}
		})
		for _, c := range []struct {
			name, method, accept string
			how                  int32
			status               int
			page, again          bool
		}{
			{"a page", "GET", "text/html", 0, 502, true, true},
			{"a slow page", "GET", "text/html", 1, 504, true, true},
			{"the head of a page", "HEAD", "text/html", 0, 502, true, true},
			{"a script", "GET", "application/json", 0, 502, false, false},
			{"a slow script", "GET", "application/json", 1, 504, false, false},
			{"a script's form", "POST", "application/json", 0, 502, false, false},
			{"a form", "POST", "text/html", 0, 502, true, false},
			{"a slow form", "POST", "text/html", 1, 504, true, false},
		} {
			how.Store(c.how)
			room.Advance(1500 * time.Millisecond) // each request is worth a touch
			room.Touches()
			r := s.ask(c.method, "/shop", "Accept: "+c.accept, "Cookie: "+cookie, roomtest.FormType)
			name := driver + ", " + c.name
			if r.StatusCode != c.status || retryAfterOf(t, r) < 5 || retryAfterOf(t, r) > 10 || room.Touches() == 0 {
				t.Errorf("%s: got %d, Retry-After %q, or no sign of life", name, r.StatusCode, r.Header.Get("Retry-After"))
			}
			if strings.Contains(r.text, "is kept") {
				t.Errorf("%s: it promises: %.200q", name, r.text)
			}
			if c.method == "HEAD" {
				continue
			}
			if got := r.Header.Get("Content-Type") == typeHTML; got != c.page {
				t.Errorf("%s: a page: %v", name, got)
			}
			if c.page {
				checkSiteErrorPage(t, name, r, c.again)
				continue
			}
			var p problem
			if err := json.Unmarshal([]byte(r.text), &p); err != nil || p.RetryAfter != retryAfterOf(t, r) || p.Status != c.status {
				t.Errorf("%s: %v: %.200q", name, err, r.text)
			}
		}
		// It asks often enough to keep the slot, however short that is.
		room.Do(func(r *roomtest.Room) { r.Limit.ActiveTTL = 6 * time.Second })
		r := s.ask("GET", "/shop", "Accept: text/html", "Cookie: "+cookie)
		if got := retryAfterOf(t, r); got > 2 || !strings.Contains(r.text, `data-longest="2000"`) {
			t.Errorf("%s: with a short time inside: Retry-After %d, %.300s", driver, got, r.text)
		}
		for _, target := range []string{"//evil.example/x", "/%2fevil.example"} {
			if r := s.ask("GET", target, "Accept: text/html", "Cookie: "+cookie); r.StatusCode < 500 || strings.Contains(r.text, "evil") || !strings.Contains(r.text, `content="2">`) {
				t.Errorf("%s: %s: got %d %.600s", driver, target, r.StatusCode, r.text)
			}
		}
		// A form is not sent again by anybody but its visitor.
		a := s.first().Pages.SiteError(s.first().Pages.AskerOf(personHead(t), nil), 502, &gate.Verdict{}, false)
		if text := string(a.Body); strings.Contains(text, "<script") || strings.Contains(text, "refresh") || !strings.Contains(text, "not known whether what you sent has arrived") || a.RetryAfter == 0 {
			t.Errorf("%s: a form: %s", driver, text)
		}
	}
}

func checkSiteErrorPage(t *testing.T, name string, r reply, again bool) {
	t.Helper()
	policy := r.Header.Get("Content-Security-Policy")
	script, _, _ := elementOf(r.text, "script")
	for _, c := range []struct {
		text, part string
		want       bool
	}{
		{r.text, "<noscript><meta http-equiv=\"refresh\" content=\"" + r.Header.Get("Retry-After") + ";url=/shop\"></noscript>", again},
		{r.text, ">Try again now</a>", again},
		{policy, "script-src " + sourceHash(script), again},
		{policy, "unsafe", false},
	} {
		if got := strings.Contains(c.text, c.part); got != c.want {
			t.Errorf("%s: %q: got %v", name, c.part, got)
		}
	}
}

// A long address waits in both modes, and comes back as it was: by the page's polls, by its
// refresh, and by a page that hands its query on.
func TestLongAddresses(t *testing.T) {
	t.Parallel()
	for driver, change := range drivers {
		for _, mode := range []string{page.ModeRedirect, page.ModeInline} {
			for name, target := range roomtest.LongTargets {
				name = driver + ", " + mode + ", " + name
				room := roomtest.New(t, 1)
				inside, _ := room.Active(t)
				s := serve(t, room, newSite(t, func(w http.ResponseWriter, r *http.Request) { w.Header().Set("X-Asked", r.RequestURI) }).URL, func(c *Config) {
					c.Page.QueueMode = mode
					if change != nil {
						change(c)
					}
				})
				r := s.ask("GET", target, "Accept: text/html")
				cookie, at := "Cookie: "+cookieOf(r), "/wr_check"
				if mode == page.ModeRedirect {
					location := r.Header.Get("Location")
					if r.StatusCode != 302 {
						t.Fatalf("%s: got %d", name, r.StatusCode)
					}
					_, query, _ := strings.Cut(location, "?")
					at += "?c=1&" + query
					r = s.ask("GET", location, cookie)
				}
				if refresh := "url=" + strings.ReplaceAll(target, "&", "&amp;") + `"`; !strings.Contains(r.text, refresh) {
					t.Errorf("%s: the page does not lead back: %d", name, r.StatusCode)
				}
				poll := s.ask("GET", at, cookie)
				if poll.StatusCode != 200 || !strings.Contains(poll.text, `"position":1,`) {
					t.Fatalf("%s: a poll: got %d %.200q", name, poll.StatusCode, poll.text)
				}
				cookie = "Cookie: " + cookieOf(poll)
				room.Set(inside, queue.View{})
				room.Do(func(r *roomtest.Room) {
					for token := range r.Views {
						r.Views[token] = queue.View{State: queue.Released, Ticket: 1}
					}
					r.Line = nil
				})
				poll = s.ask("GET", at, cookie)
				if got := poll.Header.Get("Location"); poll.StatusCode != 302 || mode == page.ModeRedirect && got != target {
					t.Errorf("%s: let in: got %d %.60q", name, poll.StatusCode, got)
				}
				if r := s.ask("GET", target, cookie); r.Header.Get("X-Asked") != target {
					t.Errorf("%s: the site was asked for %.60q", name, r.Header.Get("X-Asked"))
				}
			}
		}
	}
	// A target that cannot be carried is not left behind: the page is where it was asked for.
	room := roomtest.New(t, 0)
	s := serve(t, room, newSite(t, nil).URL, func(c *Config) { c.Page.QueueStatus = 429 })
	target := "/x?" + strings.Repeat("<'>", 2000)
	if r := s.ask("GET", target, "Accept: text/html"); r.StatusCode != 429 || !strings.Contains(r.text, `data-standing="new"`) || retryAfterOf(t, r) < 1 {
		t.Errorf("got %d %.100s", r.StatusCode, r.text)
	}
}

// personHead is that of somebody with a browser.
func personHead(t *testing.T) *http1.Head {
	t.Helper()
	h := &http1.Head{}
	if r := h.ReadRaw([]byte("GET / HTTP/1.1\r\nHost: a\r\nAccept: text/html\r\n\r\n"), gate.LongestTarget); r != nil {
		t.Fatal(r)
	}
	return h
}
