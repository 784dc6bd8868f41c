package proxy

import (
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/identity"
	"github.com/openwaitingroom/owr/proxy/roomtest"
)

// No request that could not bring the cookie takes a slot or gets one, whatever the room is like
// and whichever way it is served. With room it passes; without, only what has to pass does.
func TestUnownedRequestsTakeNothing(t *testing.T) {
	t.Parallel()
	for _, slots := range []int{0, 5} {
		for _, c := range roomtest.Unowned {
			t.Run(fmt.Sprintf("%d slots/%s", slots, c.Name), func(t *testing.T) {
				t.Parallel()
				room, site := roomtest.New(t, slots), newSite(t, nil)
				s := serve(t, room, site.URL, nil)
				r := s.askBody(c.Method, c.Target, c.Body, c.Lines...)
				passes := slots > 0 && c.Kind != "form" && c.Kind != "prefetch" || c.Kind == "preflight" || c.Kind == "site_file"
				switch {
				case passes && r.Header.Get("X-Origin") != "1":
					t.Errorf("it did not pass: %d %.200q", r.StatusCode, r.text)
				case !passes && len(site.seen()) > 0:
					t.Errorf("the site has seen it")
				case !passes && c.Kind == "form" && r.StatusCode != 200:
					t.Errorf("got %d, want the page that sends it again", r.StatusCode)
				case !passes && c.Kind != "form" && (r.StatusCode != 429 || r.Header.Get("Retry-After") == ""):
					t.Errorf("got %d, Retry-After %q", r.StatusCode, r.Header.Get("Retry-After"))
				}
				if got := r.Header.Values("Set-Cookie"); len(got) > 0 {
					t.Errorf("it gets a cookie: %q", got)
				}
				if room.Mu.Lock(); len(room.Submitted) > 0 || len(room.Touched)+len(room.AskedFor)+len(room.Stayed) > 0 {
					t.Errorf("the room has heard of it: %v", room.Submitted)
				}
				room.Mu.Unlock()
				if got := s.metric("owr_unowned_requests_total", c.Kind); got != 1 {
					t.Errorf("counted %v times", got)
				}
				if got := s.metric("owr_decisions_total", "active"); got != 0 {
					t.Errorf("%v visitors were let in", got)
				}
			})
		}
	}
}

// A visitor that does bring its cookie is the same one in all of these.
func TestOwnedByTheCookie(t *testing.T) {
	t.Parallel()
	for _, c := range roomtest.Unowned {
		t.Run(c.Name, func(t *testing.T) {
			t.Parallel()
			room, site := roomtest.New(t, 1), newSite(t, nil)
			s := serve(t, room, site.URL, nil)
			_, cookie := room.Active(t)
			if r := s.askBody(c.Method, c.Target, c.Body, append([]string{"Cookie: " + cookie}, c.Lines...)...); r.Header.Get("X-Origin") != "1" {
				t.Errorf("got %d %.200q", r.StatusCode, r.text)
			}
			if got := s.metric("owr_unowned_requests_total", c.Kind); got != 0 {
				t.Errorf("counted as nobody's")
			}
		})
	}
}

// A waiting visitor's calls are held although its cookie does not come with their preflights, and
// robots.txt passes with any cookie.
func TestUnownedBesideAWaitingVisitor(t *testing.T) {
	room, site := roomtest.New(t, 0), newSite(t, nil)
	s := serve(t, room, site.URL, nil)
	_, cookie := room.Queued(t)
	for _, target := range []string{"/robots.txt", "/.well-known/acme-challenge/" + "abc"} {
		if r := s.ask("GET", target, "Cookie: "+cookie); r.Header.Get("X-Origin") != "1" || r.ours() != "" {
			t.Errorf("%s: got %d, cookie %q", target, r.StatusCode, r.ours())
		}
	}
	if r := s.ask("PUT", "/api", "Cookie: "+cookie, "Origin: https://a.example", "Sec-Fetch-Mode: cors", "Sec-Fetch-Site: cross-site"); r.StatusCode != 429 || len(site.seen()) != 2 {
		t.Errorf("the call itself: got %d", r.StatusCode)
	}
}

func TestPreflightsInTheQueue(t *testing.T) {
	for slots, want := range []int{429, 200} {
		s := serve(t, roomtest.New(t, slots), newSite(t, nil).URL, func(c *Config) { c.Gate.Preflight = gate.PreflightQueue })
		r := s.ask("OPTIONS", "/api", "Origin: https://a.example", "Access-Control-Request-Method: PUT")
		if r.StatusCode != want || r.ours() != "" {
			t.Errorf("%d slots: got %d, want %d; cookie %q", slots, r.StatusCode, want, r.ours())
		}
	}
}

// --- the form that another site sends --------------------------------------------------------

func bankPost(s *stand, body string, lines ...string) reply {
	s.t.Helper()
	return s.askBody("POST", "/pay/return?order=7", body, append([]string{roomtest.FormType, roomtest.BrowserAccept, "Sec-Fetch-Mode: navigate", "Sec-Fetch-Site: cross-site", "Sec-Fetch-Dest: document"}, lines...)...)
}

func TestAFormOfAnotherSiteIsSentAgain(t *testing.T) {
	s := serve(t, roomtest.New(t, 0), newSite(t, nil).URL, nil)
	for name, body := range map[string]string{
		"plain":          "PaRes=ok&MD=7",
		"escapes":        "a=%3Cscript%3Ealert(1)%3C%2Fscript%3E&b=%22%27%26amp%3B&c=1+2%2B3",
		"line ends":      "a=x%0D%0Ay%0Az&b=%09",
		"many, in order": "x=1&y=2&x=3&submit=a&id=b&action=c&method=d",
		"UTF-8":          "name=%C3%A4%E2%82%AC%F0%9F%8E%9F&%C3%BC=1",
		"Latin 1":        "name=%E4%80%81&%FC=%FF",
		"no value":       "a&b=&c",
		"odd escapes":    "a=100%&b=%zz&c=%4",
		"nothing":        "",
	} {
		t.Run(name, func(t *testing.T) {
			r := bankPost(s, body)
			if r.StatusCode != 200 || r.ours() != "" {
				t.Fatalf("got %d, cookie %q, %.200q", r.StatusCode, r.ours(), r.text)
			}
			checkAgain(t, r)
			want, _ := url.ParseQuery(strings.NewReplacer("100%&", "100%25&", "%zz", "%25zz", "c=%4", "c=%254").Replace(body))
			if got := hiddenFields(t, r); got.Encode() != want.Encode() {
				t.Errorf("got %q, want %q", got.Encode(), want.Encode())
			}
		})
	}
}

// checkAgain holds the page to what every page of owr's is held to.
func checkAgain(t *testing.T, r reply) {
	t.Helper()
	policy := r.Header.Get("Content-Security-Policy")
	for _, want := range []string{"default-src 'none'", "base-uri 'none'", "frame-ancestors 'self'", "script-src 'sha256-", "style-src 'sha256-"} {
		if !strings.Contains(policy, want) {
			t.Errorf("%q is missing in %q", want, policy)
		}
	}
	if strings.Contains(policy, "form-action") || strings.Contains(policy, "unsafe") {
		t.Errorf("policy %q", policy)
	}
	if r.Header.Get("Cache-Control") != "no-store" || r.Header.Get("Vary") != varyOf(r) || r.Header.Get("Referrer-Policy") != "same-origin" {
		t.Errorf("header %v", r.Header)
	}
	script, _, _ := elementOf(r.text, "script")
	if !strings.Contains(policy, sourceHash(script)) {
		t.Errorf("the page's script may not run")
	}
	for _, slot := range []string{"{{", "}}"} {
		if strings.Contains(r.text, slot) {
			t.Errorf("%q is left in the page", slot)
		}
	}
}

// A form that another site has written is still that site's when our page has sent it: the site
// gets the cookies that came with it at first, and hears where it is from.
func TestAFormSentAgainIsStillAnothersSites(t *testing.T) {
	site, room := newSite(t, nil), roomtest.New(t, 1)
	_, inside := room.Active(t)
	s := serve(t, room, site.URL, nil)
	for name, c := range map[string]struct{ target, origin, first, then, want string }{
		"no cookie":   {"/pay", "https://bank.example", "", "session=1; a=b", ""},
		"one of them": {"/pay?order=7&b=%26", "https://bank.example", "none=2", "session=1; none=3; nones=4", "none=3"},
		"a sandbox":   {"/pay?", "null", "a; b=\"x", "c; b=\"x; a", "b=\"x; a"},
		"no origin":   {"/a&wr_again=b?c", "", "", "=1; session=1", ""},
		"of its own":  {"/pay?x=1&wr_again=https://shop.test;session", "https://bank.example", "", "session=1", ""},
	} {
		t.Run(name, func(t *testing.T) {
			lines := []string{roomtest.FormType, roomtest.BrowserAccept, "Sec-Fetch-Mode: navigate", "Sec-Fetch-Site: cross-site"}
			if c.origin != "" {
				lines = append(lines, "Origin: "+c.origin)
			}
			if c.first != "" {
				lines = append(lines, "Cookie: "+c.first)
			}
			page := s.askBody("POST", c.target, "x=1", lines...)
			_, action, _ := strings.Cut(page.text, `method="post" action="`)
			action, _, _ = strings.Cut(action, `"`)
			path, _, _ := strings.Cut(c.target, "?")
			again := path + strings.ReplaceAll(action, "&amp;", "&")
			r := s.askBody("POST", again, "x=1", roomtest.FormType, roomtest.BrowserAccept, "Sec-Fetch-Mode: navigate", "Sec-Fetch-Site: same-origin",
				"Origin: http://shop.test", "Referer: http://shop.test/pay", "Cookie: "+c.then+"; "+inside)
			target, _, _ := strings.Cut(c.target, "&wr_again=https")
			got := site.last(t)
			if r.Header.Get("X-Origin") != "1" || got.target != target || got.body != "x=1" {
				t.Fatalf("%s: got %d; the site was asked for %q with %q", again, r.StatusCode, got.target, got.body)
			}
			if target != c.target {
				c.origin = "null" // the other site has written what only our page says
			}
			for field, want := range map[string]string{"Cookie": c.want, "Origin": c.origin, "Sec-Fetch-Site": "cross-site", "Referer": ""} {
				if got := got.header.Get(field); got != want {
					t.Errorf("%s: %s is %q, want %q", again, field, got, want)
				}
			}
		})
	}
	s.askBody("POST", "/a?wr_again=x%0D%0AEvil:%201;session", "", roomtest.FormType, "Origin: http://shop.test", "Cookie: session=1; "+inside)
	if got := site.last(t); got.header.Get("Evil") != "" || got.header.Get("Origin") != "null" || got.header.Get("Cookie") != "session=1" {
		t.Errorf("an address that somebody has written: %v", got.header)
	}
	if r := bankPost(s, "x=1"); r.ours() != "" || len(site.seen()) != 6 {
		t.Errorf("got %d, cookie %q", r.StatusCode, r.ours())
	}
	if r := s.askBody("POST", "/a?wr_again=", "x=1", roomtest.FormType, roomtest.BrowserAccept, "Sec-Fetch-Mode: navigate", "Sec-Fetch-Site: cross-site"); r.ours() != "" || r.StatusCode != 200 || len(site.seen()) != 6 {
		t.Errorf("another site that says it is our page: got %d, cookie %q", r.StatusCode, r.ours())
	}
}

// A request that cannot be sent again in the same form is not lost in silence, and takes nothing.
func TestAFormThatCannotBeSentAgain(t *testing.T) {
	for name, c := range map[string]struct {
		body string
		kind string
	}{
		"too long":   {strings.Repeat("a", (64<<10)+1), roomtest.FormType},
		"a file":     {"--x\r\n\r\n--x--", "Content-Type: multipart/form-data; boundary=x"},
		"plain text": {"a=b", "Content-Type: text/plain"},
		"a NUL":      {"a=%00", roomtest.FormType},
		"no name":    {"=b", roomtest.FormType},
	} {
		t.Run(name, func(t *testing.T) {
			room := roomtest.New(t, 0)
			s := serve(t, room, newSite(t, nil).URL, nil)
			r := s.askBody("POST", "/pay/return", c.body, c.kind, roomtest.BrowserAccept, "Sec-Fetch-Mode: navigate", "Sec-Fetch-Site: cross-site")
			if r.StatusCode != 429 || !strings.Contains(r.text, "has not reached the site") || r.ours() != "" || r.Header.Get("Retry-After") == "" {
				t.Errorf("got %d %.200q", r.StatusCode, r.text)
			}
			if got := room.Commands(); len(got) > 0 {
				t.Errorf("submitted %v", got)
			}
		})
	}
	s := serve(t, roomtest.New(t, 0), newSite(t, nil).URL, nil)
	if r := bankPost(s, "a="+strings.Repeat("b", (64<<10)-2)); r.StatusCode != 200 || len(hiddenFields(t, r).Get("a")) != (64<<10)-2 {
		t.Errorf("the longest: got %d", r.StatusCode)
	}
}

// The connection goes on behind the page, a client that waits for leave to send gets it, and one
// that sends nothing ends.
func TestAFormsConnection(t *testing.T) {
	room := roomtest.New(t, 1)
	_, cookie := room.Active(t)
	s := serve(t, room, newSite(t, nil).URL, func(c *Config) { c.StallTimeout = 200 * time.Millisecond })
	lines := []string{roomtest.FormType, roomtest.BrowserAccept, "Sec-Fetch-Mode: navigate", "Sec-Fetch-Site: cross-site"}
	w := s.dial()
	w.send("%s%s", request("POST", "/a", "x=1", lines...), request("GET", "/b", "", "Cookie: "+cookie))
	if r := w.mustAnswer("POST"); hiddenFields(t, r).Get("x") != "1" {
		t.Errorf("got %d %.200q", r.StatusCode, r.text)
	}
	if r := w.mustAnswer("GET"); r.Header.Get("X-Origin") != "1" {
		t.Errorf("behind it: got %d", r.StatusCode)
	}
	w = s.dial()
	w.send("%s", request("POST", "/a", "", append(lines, "Content-Length: 3", "Expect: 100-continue")...))
	if r := w.mustAnswer("POST"); r.StatusCode != 100 {
		t.Errorf("asked for leave: got %d", r.StatusCode)
	}
	w.send("y=2")
	if r := w.mustAnswer("POST"); hiddenFields(t, r).Get("y") != "2" {
		t.Errorf("with leave: got %d %.200q", r.StatusCode, r.text)
	}
	w = s.dial()
	w.send("%sx=", request("POST", "/a", "", append(lines, "Content-Length: 300")...))
	if r, err := w.answer("POST"); err == nil && r.StatusCode != 408 || !w.ended() {
		t.Errorf("half a form: got %v %v", r.Response, err)
	}
}

// With Strict a link of another site comes without the cookie, and is asked for once more from
// here. HEAD gets the same head.
func TestALinkOfAnotherSiteWithStrict(t *testing.T) {
	room, site := roomtest.New(t, 5), newSite(t, nil)
	s := serve(t, room, site.URL, func(c *Config) { c.Gate.CookieSameSite = gate.SameSiteStrict })
	r := s.ask("GET", "/offer?a=1", roomtest.BrowserAccept, "Sec-Fetch-Mode: navigate", "Sec-Fetch-Site: cross-site", "Sec-Fetch-Dest: document")
	if r.StatusCode != 200 || r.ours() != "" || !strings.Contains(r.text, `method="get"`) || !strings.Contains(r.text, `<meta http-equiv="refresh" content="0">`) {
		t.Errorf("got %d %.200q", r.StatusCode, r.text)
	}
	checkAgain(t, r)
	if got := room.Commands(); len(got)+len(site.seen()) > 0 {
		t.Errorf("it took something: %v", got)
	}
	r = s.ask("GET", "/offer?a=1", roomtest.BrowserAccept, "Sec-Fetch-Mode: navigate", "Sec-Fetch-Site: same-origin", "Sec-Fetch-Dest: document")
	if r.Header.Get("X-Origin") != "1" || r.ours() == "" {
		t.Errorf("once more: got %d, cookie %q", r.StatusCode, r.ours())
	}
}

// hiddenFields reads the fields of a page as a browser that knows its charset would.
func hiddenFields(t *testing.T, r reply) url.Values {
	t.Helper()
	fields := make(url.Values)
	for rest := r.text; ; {
		_, tag, ok := strings.Cut(rest, `<input type="hidden" `)
		if !ok {
			return fields
		}
		if tag, rest, ok = strings.Cut(tag, "\">\n"); !ok {
			t.Fatal("a field has no end")
		}
		name, value, ok := strings.Cut(strings.TrimPrefix(tag, `name="`), `" value="`)
		if !ok || strings.ContainsAny(tag, "<>\r\n") {
			t.Fatalf("field %q", tag)
		}
		unescape := strings.NewReplacer("&amp;", "&", "&#34;", `"`, "&lt;", "<", "&gt;", ">", "&#13;", "\r", "&#10;", "\n")
		fields.Add(unescape.Replace(name), unescape.Replace(value))
	}
}

// --- who gets a page ---------------------------------------------------------------------------

// A person that has sent a form of this site and has to wait is told so on a page, and nothing is
// thrown away in silence.
func TestAFormOfThisSiteThatHasToWait(t *testing.T) {
	lines := []string{roomtest.FormType, roomtest.BrowserAccept, "Origin: http://shop.test", "Sec-Fetch-Mode: navigate", "Sec-Fetch-Site: same-origin"}
	for name, c := range map[string]struct {
		change func(*roomtest.Room)
		status int
	}{
		"the line":    {func(*roomtest.Room) {}, 429},
		"full":        {func(r *roomtest.Room) { r.Limit.QueueMax = 1; r.Line = append(r.Line, identity.NewToken()) }, 503},
		"no majority": {func(r *roomtest.Room) { r.NoQuorum, r.SubmitErr = true, roomtest.ErrNoQuorum }, 0},
		"no keys":     {func(r *roomtest.Room) { r.Ring = nil }, 503},
	} {
		for _, accept := range [][]string{lines, {roomtest.FormType, roomtest.BrowserAccept}} {
			room := roomtest.New(t, 0)
			room.Do(c.change)
			site := newSite(t, nil)
			s := serve(t, room, site.URL, nil)
			r := s.askBody("POST", "/order", "a=b", accept...)
			if c.status == 0 {
				c.status = r.StatusCode
			}
			if r.StatusCode != c.status || r.Header.Get("Content-Type") != typeHTML || !strings.Contains(r.text, "your form is still there when you go back") ||
				r.Header.Get("Retry-After") == "" || len(site.seen()) > 0 {
				t.Errorf("%s: got %d %s %.200q", name, r.StatusCode, r.Header.Get("Content-Type"), r.text)
			}
			if strings.Contains(r.text, "refresh") {
				t.Errorf("%s: the page reloads, and the form is lost", name)
			}
		}
	}
}

// Scripts, images and calls never get the page as their answer, and people do.
func TestWhoGetsAPage(t *testing.T) {
	s := serve(t, roomtest.New(t, 0), newSite(t, nil).URL, nil)
	for _, c := range []struct {
		name   string
		method string
		lines  []string
		want   int
		html   bool
	}{
		{"a click", "GET", []string{roomtest.BrowserAccept, "Sec-Fetch-Mode: navigate", "Sec-Fetch-Site: same-origin"}, 302, false},
		{"curl", "GET", []string{"Accept: */*"}, 302, false},
		{"nothing said", "GET", nil, 302, false},
		{"a navigation that takes anything", "GET", []string{"Accept: */*", "Sec-Fetch-Mode: navigate"}, 302, false},
		{"a navigation that takes images", "GET", []string{"Accept: image/png", "Sec-Fetch-Mode: navigate"}, 302, false},
		{"fetch", "GET", []string{"Accept: */*", "Sec-Fetch-Mode: cors", "Sec-Fetch-Site: same-origin", "Sec-Fetch-Dest: empty"}, 429, false},
		{"axios", "GET", []string{"Accept: application/json, text/plain, */*", "Sec-Fetch-Mode: cors", "Sec-Fetch-Site: same-origin"}, 429, false},
		{"axios in a program", "GET", []string{"Accept: application/json, text/plain, */*"}, 429, false},
		{"fetch that takes HTML", "GET", []string{"Accept: text/html", "Sec-Fetch-Mode: same-origin", "Sec-Fetch-Site: same-origin"}, 302, false},
		{"an image", "GET", []string{"Accept: image/avif,image/webp,*/*;q=0.8", "Sec-Fetch-Mode: no-cors", "Sec-Fetch-Site: same-origin", "Sec-Fetch-Dest: image"}, 429, false},
		{"a script", "GET", []string{"Accept: */*", "Sec-Fetch-Mode: no-cors", "Sec-Fetch-Dest: script"}, 429, false},
		{"a form", "POST", []string{roomtest.BrowserAccept, "Sec-Fetch-Mode: navigate"}, 429, true},
		{"a form, an old browser", "POST", []string{roomtest.FormType, roomtest.BrowserAccept}, 429, true},
		{"a file in a form, an old browser", "POST", []string{"Content-Type: multipart/form-data; boundary=x", roomtest.BrowserAccept}, 429, true},
		{"a program that posts JSON", "POST", []string{"Content-Type: application/json", roomtest.BrowserAccept}, 429, false},
		{"a call that posts", "POST", []string{"Accept: */*"}, 429, false},
		{"a call that posts and takes HTML", "POST", []string{"Accept: text/html, */*", "Sec-Fetch-Mode: cors", "Sec-Fetch-Site: same-origin"}, 429, false},
		{"PUT", "PUT", []string{roomtest.BrowserAccept}, 429, false},
	} {
		r := s.ask(c.method, "/x", c.lines...)
		if r.StatusCode != c.want || strings.Contains(r.text, "<html") != c.html {
			t.Errorf("%s: got %d %.80q", c.name, r.StatusCode, r.text)
		}
	}
}

// A crawler that has to wait is told where it is, with 503, to come back.
func TestCrawlersAreNotSentAway(t *testing.T) {
	s := serve(t, roomtest.New(t, 0), newSite(t, nil).URL, nil)
	for _, agent := range []string{
		"Mozilla/5.0 (compatible; Googlebot/2.1; +http://www.google.com/bot.html)", "Mozilla/5.0 (compatible; bingbot/2.0; +http://www.bing.com/bingbot.htm)",
		"Mozilla/5.0 (compatible; Yahoo! Slurp; http://help.yahoo.com/help/us/ysearch/slurp)", "Mozilla/5.0 (compatible; Baiduspider/2.0)", "ia_archiver", "SomeCrawler/1.0",
		"Mozilla/5.0 (compatible; Yeti/1.1; +https://naver.me/spd)", "Mozilla/5.0 (X11; Linux x86_64; GoogleOther) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36",
	} {
		r := s.ask("GET", "/shop", roomtest.BrowserAccept, "User-Agent: "+agent)
		if r.StatusCode != 503 || r.Header.Get("Retry-After") == "" || r.Header.Get("Location") != "" {
			t.Errorf("%s: got %d, Location %q", agent, r.StatusCode, r.Header.Get("Location"))
		}
	}
	if r := s.ask("GET", "/shop", roomtest.BrowserAccept, "User-Agent: Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36"); r.StatusCode != 302 {
		t.Errorf("a browser: got %d", r.StatusCode)
	}
}

// A form whose answer the origin does not give gets a page too.
func TestAFormAndAnOriginThatIsAway(t *testing.T) {
	room := roomtest.New(t, 1)
	_, cookie := room.Active(t)
	s := serve(t, room, "http://127.0.0.1:1", nil)
	for name, c := range map[string]struct {
		lines []string
		kind  string
	}{
		"a form":  {[]string{roomtest.FormType, roomtest.BrowserAccept, "Sec-Fetch-Mode: navigate"}, typeHTML},
		"a call":  {[]string{"Accept: */*", "Sec-Fetch-Mode: cors"}, typeProblem},
		"old one": {[]string{roomtest.FormType, roomtest.BrowserAccept}, typeHTML},
	} {
		if r := s.askBody("POST", "/x", "a=b", append(c.lines, "Cookie: "+cookie)...); r.StatusCode != 502 || r.Header.Get("Content-Type") != c.kind {
			t.Errorf("%s: got %d %s", name, r.StatusCode, r.Header.Get("Content-Type"))
		}
	}
	for name, c := range map[string]struct {
		lines []string
		kind  string
	}{
		"a click":  {[]string{roomtest.BrowserAccept, "Sec-Fetch-Mode: navigate"}, typeHTML},
		"an image": {[]string{"Accept: image/webp,*/*", "Sec-Fetch-Mode: no-cors"}, typeProblem},
		"curl":     {[]string{"Accept: */*"}, typeHTML},
	} {
		if r := s.ask("GET", "/x", append(c.lines, "Cookie: "+cookie)...); r.StatusCode != 502 || r.Header.Get("Content-Type") != c.kind {
			t.Errorf("%s: got %d %s", name, r.StatusCode, r.Header.Get("Content-Type"))
		}
	}
}
