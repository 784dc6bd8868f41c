package proxy

import (
	"bytes"
	"html"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/openwaitingroom/owr/proxy/page"
	"github.com/openwaitingroom/owr/proxy/roomtest"
)

func TestQueuePage(t *testing.T) {
	room := roomtest.New(t, 1)
	s := serve(t, room, newSite(t, nil).URL, func(c *Config) { c.Page.MainURL = "/welcome" })
	for _, c := range []struct{ query, url, number, ahead string }{
		{"?r=/shop%3Fa%3D1%26b%3D2&p=12", "/shop?a=1&b=2", "12", "<bdi>11</bdi> people ahead of you"},
		{"?r=/x&p=12351&s=in", "/x", "12,351", "<bdi>12,350</bdi> people ahead of you"},
		{"?p=1234567&s=still&raw=/shop?p=4&s=out&r=/y", "/shop?p=4&s=out&r=/y", "1,234,567", "<bdi>1,234,566</bdi> people ahead of you"},
		{"?r=/x&s=out&p=7", "/x", "", notInLine},
		{"?r=/x&s=kept&p=7", "/x", "", "Finding your place in line"},
		{"?r=/x&p=999999999&s=%3Cb%3E", "/x", "999,999,999", "<bdi>999,999,998</bdi> people ahead of you"},
		{"?r=/x&p=2", "/x", "2", "<bdi>1</bdi> person ahead of you"},
		{"?p=1", "/welcome", "1", "You are next"},
		{"", "/welcome", "", "Finding your place in line"},
		{"?r=//evil.test&p=NaN", "/welcome", "", "Finding your place in line"},
		{"?r=/%22%3E%3Cscript%3Ealert(7)%3C/script%3E&p=%3Cb%3E", "/%22%3E%3Cscript%3Ealert(7)%3C/script%3E", "", "Finding your place in line"},
		{"?r=/x%27y%26amp", "/x'y&amp", "", "Finding your place in line"},
		{"?x=" + roomtest.Markup, "/welcome", "", "Finding your place in line"},
	} {
		r := s.ask("GET", "/queue.html"+c.query)
		ownAnswer(t, r)
		if r.StatusCode != 200 || r.Header.Get("Content-Type") != typeHTML || r.ours() != "" || r.Header.Get("Content-Security-Policy") == "" {
			t.Errorf("%s: got %d %v", c.query, r.StatusCode, r.Header)
		}
		for _, want := range []string{
			`;url=` + html.EscapeString(c.url) + `"></noscript>`,
			`id="number">` + c.number + `</strong>`, `id="ahead">` + c.ahead + `</p>`,
		} {
			if !strings.Contains(r.text, want) {
				t.Errorf("%s: %q is missing", c.query, want)
			}
		}
		if strings.Contains(r.text, "<script>alert") || strings.Contains(r.text, "{{") {
			t.Errorf("%s: markup of the request is in the page, or a slot is left", c.query)
		}
	}
	for number, size := range map[string]string{"1": "number", "999": "number", "1234": "number long", "12351": "number long", "123456": "number longer", "1234567": "number longer", "12345678": "number longest"} {
		if r := s.ask("GET", "/queue.html?p="+number); !strings.Contains(r.text, `<strong class="`+size+`" id="number">`) {
			t.Errorf("%s: not of the size %q", number, size)
		}
	}
	if n := len(room.Commands()) + room.Touches(); n != 0 {
		t.Errorf("the page changed the room %d times", n)
	}
}

// A browser without scripts comes back as often as the page's script would: soon for a first place,
// and at the pace of the line then.
func TestRefreshWithoutScripts(t *testing.T) {
	t.Parallel()
	room := roomtest.New(t, 1)
	s := serve(t, room, newSite(t, nil).URL, func(c *Config) { c.Page.QueueMode = page.ModeInline })
	refresh := regexp.MustCompile(`http-equiv="refresh" content="(\d+);`)
	for query, within := range map[string][2]int{
		"": {20, 20}, "?p=12351": {20, 20}, "?p=12351&s=in": {20, 36}, "?p=12351&s=still": {20, 36}, "?p=12351&s=lost": {20, 36}, "?p=2&s=in": {20, 20}, "?s=out": {20, 20}, "?s=kept": {20, 20},
	} {
		for range 20 {
			found := refresh.FindStringSubmatch(s.ask("GET", "/queue.html"+query).text)
			if found == nil {
				t.Fatalf("%s: no refresh", query)
			}
			if n, err := strconv.Atoi(found[1]); err != nil || n < within[0] || n > within[1] {
				t.Errorf("%q: after %s s, want %v", query, found[1], within)
			}
		}
	}
	room.Active(t)
	for range 5000 {
		room.Queued(t)
	}
	_, cookie := room.Queued(t)
	r := s.ask("GET", "/x", "Accept: text/html", "Cookie: "+cookie)
	if found := refresh.FindStringSubmatch(r.text); found == nil || found[1] != strconv.Itoa(max(20, retryAfterOf(t, r))) || retryAfterOf(t, r) < 8 {
		t.Errorf("at the address asked for: %q, Retry-After %s", found, r.Header.Get("Retry-After"))
	}
}

func TestNothingOfARequestComesBackUnescaped(t *testing.T) {
	room := roomtest.New(t, 0)
	s := serve(t, room, newSite(t, nil).URL, func(c *Config) { c.Page.QueueMode = page.ModeInline })
	_, cookie := room.Queued(t)
	for _, lines := range [][]string{
		{"Accept: text/html"}, {"Accept: application/json"}, {"User-Agent: " + roomtest.Markup, "Referer: " + roomtest.Markup}, {"Cookie: wr_token=" + roomtest.Markup}, {"X-Forwarded-Host: " + roomtest.Markup},
	} {
		for _, target := range []string{"/x?q=" + roomtest.Markup, "/" + roomtest.Markup, "/wr_check?r=/" + roomtest.Markup, "/wr_check?r=/x&q=" + roomtest.Markup} {
			w := s.dial().send("%s", request("GET", target, "", append(lines, "Cookie: "+cookie)...))
			head := w.rawHead()
			rest := make([]byte, w.br.Buffered())
			_, _ = w.br.Read(rest)
			if strings.Contains(head+string(rest), "<script>alert") {
				t.Errorf("%s with %q: it comes back", target, lines)
			}
		}
	}
}

func TestInlinePageLeadsBackToItself(t *testing.T) {
	room := roomtest.New(t, 0)
	for _, status := range []int{200, 202, 429, 503} {
		s := serve(t, room, newSite(t, nil).URL, func(c *Config) { c.Page.QueueMode, c.Page.QueueStatus = page.ModeInline, status })
		r := s.ask("GET", "/shop?item=7&x=%22")
		if r.StatusCode != status || r.Header.Get("Retry-After") == "" || !strings.Contains(r.text, `;url=/shop?item=7&amp;x=%22"`) {
			t.Errorf("got %d", r.StatusCode)
		}
	}
}

func TestCustomPage(t *testing.T) {
	room := roomtest.New(t, 0)
	page := []byte("<!doctype html><html><head>{{wr:refresh}}<SCRIPT>one()</SCRIPT><script src=\"/x.js\"></script></head><body>{{wr:position}} {{wr:ahead}} 100% {{other}}<script>two()\r\n</script></body></html>")
	s := serve(t, room, newSite(t, nil).URL, func(c *Config) { c.Page.File = page })
	r := s.ask("GET", "/queue.html?r=/a&p=3")
	for _, want := range []string{`;url=/a"`, "3 2 people ahead of you 100% {{other}}"} {
		if !strings.Contains(r.text, want) {
			t.Errorf("%q is missing in %.200q", want, r.text)
		}
	}
	policy := r.Header.Get("Content-Security-Policy")
	script := regexp.MustCompile(`script-src ([^;]*)`).FindStringSubmatch(policy)
	if script == nil || !strings.Contains(script[1], sourceHash("one()")) || !strings.Contains(script[1], sourceHash("two()\n")) || strings.Contains(script[1], "unsafe") || strings.Contains(script[1], "*") {
		t.Errorf("policy: %q", policy)
	}
	for name, bad := range map[string][]byte{"an image": []byte("\x89PNG\r\n\x1a\n\x00\x00"), "too large": bytes.Repeat([]byte("a"), 1<<20+1)} {
		if _, err := New(testConfig(t, room, "http://x", func(c *Config) { c.Page.File = bad })); err == nil {
			t.Errorf("%s is taken for a page", name)
		}
	}
}

func TestFullPage(t *testing.T) {
	room := roomtest.New(t, 0)
	s := serve(t, room, newSite(t, nil).URL, nil)
	_, _ = room.Queued(t)
	room.Do(func(r *roomtest.Room) { r.Limit.QueueMax = 1 })
	r := s.ask("GET", "/x", "Accept: text/html")
	ownAnswer(t, r)
	if r.StatusCode != 503 || !strings.Contains(r.text, `http-equiv="refresh" content="30;url=/x"`) || strings.Contains(r.text, "<script") {
		t.Errorf("got %d %.200q", r.StatusCode, r.text)
	}
}
