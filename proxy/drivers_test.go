package proxy

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/proxy/identity"
	"github.com/openwaitingroom/owr/proxy/page"
	"github.com/openwaitingroom/owr/proxy/roomtest"
	"github.com/openwaitingroom/owr/proxy/via"
	"github.com/openwaitingroom/owr/queue"
)

// TestDriversAgree serves each request in every way, from equal rooms. All that the client, the
// site, the room and the metrics get of it has to be the same: the gate decides, and its drivers
// carry that out.
func TestDriversAgree(t *testing.T) {
	t.Parallel()
	const json, poll = "Accept: application/json", "/wr_check?r=%2Fshop"
	requests := []struct {
		name, method, target string
		lines                []string
	}{
		{"navigation", "GET", "/shop?item=7", []string{asPage}},
		{"script", "GET", "/shop?item=7", []string{json}},
		{"poll", "GET", poll, []string{json}},
		{"poll of a page that was given a cookie", "GET", poll + "&c=1", []string{json}},
		{"a part of a page", "GET", "/a.png", []string{"Sec-Fetch-Mode: no-cors", "Sec-Fetch-Site: same-origin", "Sec-Fetch-Dest: image"}},
		{"a call of another site", "GET", "/api", []string{json, "Sec-Fetch-Mode: cors", "Sec-Fetch-Site: cross-site", "Sec-Fetch-Dest: empty"}},
		{"a form", "POST", "/cart", []string{asPage, "Content-Length: 0"}},
		{"HEAD", "HEAD", "/shop", []string{asPage}},
		{"a wrong method", "DELETE", poll, nil},
		{"readiness", "GET", "/wr_ready", nil},
		{"the waiting page", "GET", "/queue.html?r=%2Fshop&p=3", []string{asPage}},
	}
	settings := map[string]func(*Config){
		"by default": nil,
		"busy":       func(c *Config) { c.Gate.VisitorConcurrency = 1 }, // see below
		"to https":   func(c *Config) { c.Gate.HTTPS, c.TrustedProxies = gate.HTTPSOnly, loopback() },
		"with work":  func(c *Config) { c.Gate.Pow = true },
		"by ticket":  func(c *Config) { c.Gate.Name = "sale" }, // see below
		"for programs elsewhere": func(c *Config) {
			c.Gate.Name, c.Page.JSON, c.Page.QueueStatus = "sale", page.JSONCloudflare, 202
			c.Page.CORS = page.CORS{Origins: []string{"https://app.example"}, Credentials: true}
		},
	}
	for _, m := range []queue.Mode{queue.ModePause, queue.ModeReject, queue.ModeSuspended, queue.ModeShadow} {
		settings["in the mode "+m.String()] = func(c *Config) {
			c.Gate.Name = "sale"
			c.Gate.Room.(*roomtest.Room).Do(func(r *roomtest.Room) { r.Limit.Mode = m })
		}
	}
	for setting, change := range settings {
		for i, c := range gateCases {
			some := slices.Clone(requests[i%len(requests):][:1]) // all requests take their turn
			if change == nil {
				some = append(some, requests[:3]...)
			}
			t.Run(setting+"/"+c.name, func(t *testing.T) {
				t.Parallel()
				for _, r := range some {
					seen := map[string]string{}
					for way, driver := range ways {
						room, registry := roomtest.New(t, 10), prometheus.NewRegistry()
						cookie := c.prepare(t, room)
						site := newSite(t, nil)
						s := serve(t, room, site.URL, func(cfg *Config) {
							cfg.Registerer = registry
							if driver.change != nil {
								driver.change(cfg)
							}
							if change != nil {
								change(cfg)
							}
						})
						lines := append(slices.Clone(r.lines), driver.aside...)
						switch _, ticket, _ := strings.Cut(cookie, "wr_token="); {
						case setting == "by ticket":
							lines = append(lines, "Authorization: WR "+ticket)
						case cookie != "":
							lines = append(lines, "Cookie: "+cookie)
						}
						if setting == "for programs elsewhere" {
							lines = append(lines, "Origin: https://app.example")
						}
						if setting == "to https" {
							lines = append(lines, byHTTP)
						}
						if token, ok := tokenIn(cookie); ok && setting == "busy" {
							other := gate.Verdict{Outcome: gate.LetIn, Token: token} // the visitor has another request at the site
							s.first().Gate.Conclude(&http1.Head{}, &via.Sender{}, &other)
						}
						seen[way] = effects(t, s.ask(r.method, r.target, lines...), site, room, registry)
					}
					if seen["loops"] != seen["fasthttp"] || seen["goroutines"] != seen["fasthttp"] {
						t.Errorf("%s:\nby an event loop\n%s\nby fasthttp alone\n%s\nhanded to fasthttp\n%s", r.name, seen["loops"], seen["goroutines"], seen["fasthttp"])
					}
				}
			})
		}
	}
}

func tokenIn(cookie string) (queue.Token, bool) {
	_, value, _ := strings.Cut(cookie, "wr_token=")
	token, _, ok := identity.Parse([]byte(value))
	return token, ok
}

// changing is what differs from one request to the next: names, times, and what is up to chance.
var changing = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|\.[A-Za-z0-9_-]{30,}|"challenge":"[^"]*"|[0-9]+`)

// effects are all that a request has brought about, in words.
func effects(t *testing.T, r reply, site *site, room *roomtest.Room, registry *prometheus.Registry) string {
	t.Helper()
	var lines []string
	for name, values := range r.Header {
		if name != "Date" && name != "Connection" && name != "X-Request-Id" {
			lines = append(lines, fmt.Sprintf("%s: %s", name, changing.ReplaceAllString(strings.Join(values, "; "), "#")))
		}
	}
	for _, h := range site.seen() {
		lines = append(lines, fmt.Sprintf("the site: %s %s, cookies %q, credentials %q", h.method, h.target, h.header["Cookie"], h.header["Authorization"]))
	}
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		switch f.GetName() {
		case "owr_decisions_total", "owr_unowned_requests_total", "owr_limited_total", "owr_visitor_concurrency_refused_total", "owr_pow_total", "owr_invalid_cookies_total":
			for _, m := range f.GetMetric() {
				if n := m.GetCounter().GetValue(); n > 0 {
					lines = append(lines, fmt.Sprintf("%s%v %v", f.GetName(), m.GetLabel(), n))
				}
			}
		}
	}
	for _, c := range room.Commands() {
		lines = append(lines, fmt.Sprintf("the cluster: a command of kind %d", c.Kind))
	}
	lines = append(lines, fmt.Sprintf("the room: %d touches, %d asks", room.Touches(), room.Asks()))
	slices.Sort(lines)
	return fmt.Sprintf("%d\n%s\n%s", r.StatusCode, strings.Join(lines, "\n"), changing.ReplaceAllString(r.text, "#"))
}
