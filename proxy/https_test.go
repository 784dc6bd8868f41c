package proxy

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/identity"
	"github.com/openwaitingroom/owr/proxy/roomtest"
)

const (
	byHTTP  = "X-Forwarded-Proto: http"
	byHTTPS = "X-Forwarded-Proto: https"
	asPage  = "Accept: text/html,*/*;q=0.8"
)

// ways are those in which a request without a body is served: a line makes it one for fasthttp.
var ways = map[string]struct {
	change func(*Config)
	aside  []string
}{"loops": {nil, nil}, "goroutines": {withoutLoops, nil}, "fasthttp": {nil, []string{"Expect: nothing"}}}

// behindProxies serves behind trusted proxies, in one of the ways.
func behindProxies(t *testing.T, room *roomtest.Room, driver string, change func(*Config)) (*stand, func(method, target string, lines ...string) reply) {
	s := serve(t, room, newSite(t, nil).URL, func(c *Config) {
		c.TrustedProxies = loopback()
		if d := ways[driver].change; d != nil {
			d(c)
		}
		if change != nil {
			change(c)
		}
	})
	return s, func(method, target string, lines ...string) reply {
		return s.ask(method, target, append(lines, ways[driver].aside...)...)
	}
}

// A visitor that has a cookie by https and follows an http link is sent to https; nothing is given
// to it by http, and nothing else is sent there.
func TestNavigationsByHTTPGoToHTTPS(t *testing.T) {
	for driver := range ways {
		room := roomtest.New(t, 1)
		s, ask := behindProxies(t, room, driver, nil)
		_, cookie := room.Active(t) // the room is full
		waiting := func(r reply) bool {
			return r.StatusCode == 302 && strings.HasPrefix(r.Header.Get("Location"), gate.PathQueue) && r.ours() != ""
		}
		if r := ask("GET", "/a", byHTTP, asPage); !waiting(r) {
			t.Fatalf("%s: a host that nobody has seen by https: %d %q", driver, r.StatusCode, r.Header)
		}
		if r := ask("GET", "/a", byHTTPS, asPage); !waiting(r) {
			t.Fatalf("%s: by https: %d %q", driver, r.StatusCode, r.Header)
		}
		for _, c := range []struct {
			name, method, target string
			lines                []string
			want                 string // Location; empty: the usual answer
		}{
			{"a link", "GET", "/a?b=c%20d", []string{byHTTP, asPage}, "https://shop.test/a?b=c%20d"},
			{"HEAD", "HEAD", "/a", []string{byHTTP, asPage}, "https://shop.test/a"},
			{"port 80", "GET", "/", []string{byHTTP, asPage, "Host: Shop.test:80"}, "https://shop.test/"},
			{"the waiting page", "GET", "/queue.html?r=/a&p=1", []string{byHTTP, asPage}, "https://shop.test/queue.html?r=/a&p=1"},
			{"a cookie that is nobody's", "GET", "/a", []string{byHTTP, asPage, "Cookie: wr_token=" + text(identity.NewToken())}, "https://shop.test/a"},
			{"a path of two slashes", "GET", "//evil.example/a", []string{byHTTP, asPage}, "https://shop.test//evil.example/a"},
			{"a form", "POST", "/a", []string{byHTTP, asPage, roomtest.FormType}, "https://shop.test/a"},

			{"a poll", "GET", "/wr_check?r=/a", []string{byHTTP, "Accept: application/json"}, ""},
			{"a poll that takes everything", "GET", "/wr_check", []string{byHTTP, asPage}, ""},
			{"a script", "GET", "/api", []string{byHTTP, "Accept: application/json"}, ""},
			{"a call that posts", "POST", "/a", []string{byHTTP, "Accept: */*"}, ""},
			{"another host", "GET", "/a", []string{byHTTP, asPage, "Host: www.shop.test"}, ""},
			{"https", "GET", "/a", []string{byHTTPS, asPage}, ""},
			{"a proxy that does not say", "GET", "/a", []string{asPage}, ""},
			{"a proxy that says nonsense", "GET", "/a", []string{"X-Forwarded-Proto: ws", asPage}, ""},
			{"robots", "GET", "/robots.txt", []string{byHTTP, asPage}, ""},
			{"a challenge", "GET", "/.well-known/acme-challenge/abc", []string{byHTTP, asPage}, ""},
			{"health", "GET", gate.PathHealth, []string{byHTTP, asPage}, ""},
			{"readiness", "GET", gate.PathReady, []string{byHTTP, asPage}, ""},
			{"a visitor inside by http", "GET", "/a", []string{byHTTP, asPage, "Cookie: " + cookie}, ""},
		} {
			r := ask(c.method, c.target, c.lines...)
			got := r.Header.Get("Location")
			if c.want == "" {
				if strings.HasPrefix(got, "https:") {
					t.Errorf("%s, %s: sent to %q", driver, c.name, got)
				}
				continue
			}
			status := map[bool]int{false: 302, true: 307}[c.method == "POST"]
			if r.StatusCode != status || got != c.want || r.ours() != "" || r.Header.Get("Cache-Control") != "no-store" {
				t.Errorf("%s, %s: got %d %q, want %q", driver, c.name, r.StatusCode, r.Header, c.want)
			}
		}
		room.Advance(24*time.Hour + time.Second)
		if r := ask("GET", "/a", byHTTP, asPage); !waiting(r) {
			t.Errorf("%s: a day later: %d %q", driver, r.StatusCode, r.Header)
		}
		if got := room.Commands(); len(got) != 0 {
			t.Errorf("%s: submitted %v", driver, got)
		}
		_ = s
	}
}

// A host is known as it was seen by https: under the port that it had there.
func TestTheHostIsTheOneSeenByHTTPS(t *testing.T) {
	for seen, want := range map[string]string{
		"shop.test": "https://shop.test/", "SHOP.test:443": "https://shop.test/", "shop.test:8443": "https://shop.test:8443/",
	} {
		room := roomtest.New(t, 0)
		s := serve(t, room, newSite(t, nil).URL, func(c *Config) { c.TrustedProxies = loopback() })
		s.ask("GET", gate.PathCheck, byHTTPS, "Host: "+seen)
		for _, host := range []string{"shop.test", "shop.test:80", "Shop.Test:8080"} {
			if got := s.ask("GET", "/", byHTTP, asPage, "Host: "+host).Header.Get("Location"); got != want {
				t.Errorf("seen as %s, asked as %s: sent to %q", seen, host, got)
			}
		}
	}
}

// Some proxies write this node's own name into Host, and the visitor's into X-Forwarded-Host. That
// one is the host that counts, for where a visitor is sent and for its cookie's domain; and only a
// trusted proxy is believed.
func TestTheHostIsTheVisitors(t *testing.T) {
	for _, c := range []struct{ host, forwarded, location, domain string }{
		{"127.0.0.1:8080", "shop.test", "https://shop.test/a", "; Domain=shop.test"},
		{"owr:8080", "www.shop.test:443, cdn.example", "https://www.shop.test/a", "; Domain=shop.test"},
		{"www.shop.test", "other.example:8443", "https://other.example:8443/a", ""},
		{"www.shop.test", "a b", "https://www.shop.test/a", "; Domain=shop.test"},
		{"www.shop.test", "", "https://www.shop.test/a", "; Domain=shop.test"},
	} {
		for driver := range ways {
			_, ask := behindProxies(t, roomtest.New(t, 0), driver, func(c *Config) { c.Gate.CookieDomain = "shop.test" })
			names := []string{"Host: " + c.host, "X-Forwarded-Host: " + c.forwarded, asPage}
			cookie := ask("GET", "/", append(names, byHTTPS)...).Header.Get("Set-Cookie")
			if got := strings.Contains(cookie, "; Domain="); got != (c.domain != "") || !strings.Contains(cookie, c.domain) {
				t.Errorf("%s: %+v: cookie %q", driver, c, cookie)
			}
			if got := ask("GET", "/a", append(names, byHTTP)...).Header.Get("Location"); got != c.location {
				t.Errorf("%s: %+v: sent to %q", driver, c, got)
			}
		}
	}
	s := serve(t, roomtest.New(t, 0), newSite(t, nil).URL, func(c *Config) { c.Gate.CookieDomain = "shop.test" })
	if r := s.ask("GET", "/", "Host: other.example", "X-Forwarded-Host: shop.test"); strings.Contains(r.Header.Get("Set-Cookie"), "Domain") {
		t.Errorf("a stranger is believed: %q", r.Header.Get("Set-Cookie"))
	}
}

// A stranger neither makes a host one of https nor is sent there, and nobody can make the memory
// grow.
func TestStrangersShowNoHost(t *testing.T) {
	for driver := range ways {
		room := roomtest.New(t, 0)
		_, ask := behindProxies(t, room, driver, func(c *Config) { c.TrustedProxies = nil })
		for i := range 10 {
			ask("GET", "/", byHTTPS, asPage, fmt.Sprintf("Host: h%d.test", i))
		}
		if r := ask("GET", "/", byHTTP, asPage, "Host: h0.test"); !strings.HasPrefix(r.Header.Get("Location"), gate.PathQueue) {
			t.Errorf("%s: a stranger is sent to %q", driver, r.Header.Get("Location"))
		}
	}
}

// With WR_HTTPS=only every navigation by http goes to https, whoever asks, and nothing that could
// go in circles.
func TestHTTPSOnly(t *testing.T) {
	for driver := range ways {
		room := roomtest.New(t, 10)
		_, ask := behindProxies(t, room, driver, func(c *Config) { c.Gate.HTTPS = gate.HTTPSOnly })
		_, inside := room.Active(t)
		_, waits := room.Queued(t)
		for _, cookie := range []string{"", inside, waits} {
			for _, target := range []string{"/a?b", "/queue.html?r=/a"} {
				r := ask("GET", target, byHTTP, asPage, "Host: shop.test:8080", "Cookie: "+cookie)
				if r.StatusCode != 302 || r.Header.Get("Location") != "https://shop.test"+target || r.ours() != "" {
					t.Errorf("%s: %q %s: got %d %q", driver, cookie, target, r.StatusCode, r.Header)
				}
			}
		}
		for name, lines := range map[string][]string{
			"by https": {byHTTPS, asPage}, "a proxy that does not say": {asPage}, "a script": {byHTTP, "Accept: application/json"},
		} {
			if r := ask("GET", "/a", append(lines, "Cookie: "+inside)...); r.StatusCode != 200 {
				t.Errorf("%s: %s: got %d %q", driver, name, r.StatusCode, r.Header)
			}
		}
		for _, target := range []string{gate.PathHealth, gate.PathReady} {
			if r := ask("GET", target, byHTTP, asPage); r.StatusCode != 200 {
				t.Errorf("%s: %s: got %d", driver, target, r.StatusCode)
			}
		}
		if r := ask("GET", gate.PathCheck, byHTTP, "Cookie: "+waits); r.StatusCode != 200 {
			t.Errorf("%s: a poll: got %d", driver, r.StatusCode)
		}
		if got := room.Commands(); len(got) != 0 {
			t.Errorf("%s: submitted %v", driver, got)
		}
	}
}
