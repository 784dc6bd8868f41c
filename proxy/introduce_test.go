package proxy

import (
	"encoding/binary"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/roomtest"
)

// binaryHeader is a PROXY protocol header of version 2.
func binaryHeader(command, family byte, rest ...byte) string {
	out := append([]byte("\r\n\r\n\x00\r\nQUIT\n"), command, family)
	out = binary.BigEndian.AppendUint16(out, uint16(len(rest)))
	return string(append(out, rest...))
}

var (
	four = []byte{198, 51, 100, 7, 10, 0, 0, 1, 0x30, 0x39, 0, 80}
	six  = append(append([]byte{0x20, 1, 0x0d, 0xb8, 15: 7}, make([]byte, 16)...), 0x30, 0x39, 0, 80)
)

// behindBalancer is a server that believes the PROXY headers of these networks.
func behindBalancer(t *testing.T, room *roomtest.Room, origin string, networks ...string) *stand {
	return serve(t, room, origin, func(c *Config) {
		c.ProxyProtocol = true
		for _, n := range networks {
			c.TrustedProxies = append(c.TrustedProxies, netip.MustParsePrefix(n))
		}
	})
}

// dialBehind sends a PROXY header and then, without TLS in one piece with it, what a visitor has to
// say.
func (s *stand) dialBehind(header, text string) *wire {
	s.t.Helper()
	w := s.dialPlain()
	if s.tls == nil {
		return w.send("%s", header+text)
	}
	return s.greet(w.send("%s", header)).send("%s", text)
}

func TestTheProxyHeaderNamesTheVisitor(t *testing.T) {
	room := roomtest.New(t, 10)
	site := newSite(t, nil)
	s := behindBalancer(t, room, site.URL, "127.0.0.0/8")
	_, cookie := room.Active(t)
	get := request("GET", "/x", "", "Cookie: "+cookie, "X-Forwarded-For: 6.6.6.6", "X-Forwarded-Proto: https", "Forwarded: for=6.6.6.6")
	for _, c := range []struct{ name, header, client string }{
		{"v1", "PROXY TCP4 198.51.100.7 10.0.0.1 12345 80\r\n", "198.51.100.7"},
		{"v2", binaryHeader(0x21, 0x21, six...), "2001:db8::7"},
	} {
		// Together with the request, and each byte for itself.
		for _, whole := range []bool{true, false} {
			var w *wire
			if whole {
				w = s.dialBehind(c.header, get)
			} else {
				w = s.dialPlain()
				for i := range len(c.header) {
					w.send("%s", c.header[i:i+1])
				}
				w = s.greet(w).send("%s", get)
			}
			for i := range 3 { // by a goroutine or a loop, and by a loop that it has gone to
				if i > 0 {
					w.send("%s", get)
				}
				if r := w.mustAnswer("GET"); r.StatusCode != 200 {
					t.Fatalf("%s: %d", c.name, r.StatusCode)
				}
				h := site.last(t).header
				if h.Get("X-Real-Ip") != c.client || h.Get("X-Forwarded-For") != c.client || h.Get("X-Forwarded-Proto") != ownScheme() || h.Get("Forwarded") != "" {
					t.Errorf("%s: the origin got %v, want %s and nothing of what it says of itself", c.name, h, c.client)
				}
			}
		}
	}
	// The balancer itself, which looks whether the node lives, and which is trusted as before.
	w := s.dialBehind(binaryHeader(0x20, 0), get)
	if r := w.mustAnswer("GET"); r.StatusCode != 200 || site.last(t).header.Get("X-Real-Ip") != "6.6.6.6" {
		t.Errorf("LOCAL: %d %v", r.StatusCode, site.last(t).header)
	}
}

// withoutAddress are the headers of a client whose address the balancer does not tell.
var withoutAddress = map[string]string{
	"v1": "PROXY UNKNOWN\r\n", "v1, with addresses": "PROXY UNKNOWN 127.0.0.1 127.0.0.1 1 80\r\n",
	"v2": binaryHeader(0x21, 0x00), "v2, a Unix socket": binaryHeader(0x21, 0x31, make([]byte, 216)...),
}

// A client whose address the balancer does not know is not the balancer: nothing that it says of
// itself is believed, and it is served.
func TestTheProxyHeaderWithoutAnAddress(t *testing.T) {
	for name, header := range withoutAddress {
		room := roomtest.New(t, 10)
		site := newSite(t, nil)
		s := serve(t, room, site.URL, func(c *Config) {
			c.ProxyProtocol, c.TrustedProxies = true, []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
			c.Gate.Bind, c.Gate.Pow, c.Gate.NewPerIPPerMinute, c.MaxConnsPerIP = gate.BindIP, true, 2, 1
		})
		said := []string{"X-Forwarded-For: 6.6.6.6", "X-Real-IP: 6.6.6.6", "X-Forwarded-Proto: gopher", "X-Forwarded-User: root", "X-Forwarded-Host: evil.test", "Forwarded: for=6.6.6.6"}
		first := s.dialBehind(header, request("GET", "/x", "", said...)).mustAnswer("GET")
		if first.StatusCode != 200 || first.ours() == "" {
			t.Fatalf("%s: the first visit: %d", name, first.StatusCode)
		}
		w := s.dialBehind(header, "")
		for range 3 { // by a goroutine and by a loop
			if r := w.send("%s", request("GET", "/x", "", append(said, "Cookie: "+cookieOf(first))...)).mustAnswer("GET"); r.StatusCode != 200 || r.ours() != "" {
				t.Errorf("%s: a visitor inside: %d", name, r.StatusCode)
			}
			h := site.last(t).header
			for line, want := range map[string]string{
				"X-Real-Ip": "unknown", "X-Forwarded-For": "unknown", "X-Forwarded-Proto": ownScheme(), "X-Forwarded-User": "", "X-Forwarded-Host": "shop.test", "Forwarded": "",
			} {
				if got := strings.Join(h[line], " | "); got != want {
					t.Errorf("%s: %s: got %q, want %q", name, line, got, want)
				}
			}
		}
		// To count, they are one address; and what a balancer asks to see whether the node lives is
		// answered, however many there are.
		var statuses []int
		for range 3 {
			statuses = append(statuses, s.dialBehind(header, request("GET", "/x", "")).mustAnswer("GET").StatusCode)
		}
		if !equal(statuses, []int{200, 429, 429}) {
			t.Errorf("%s: new visitors: got %v, want two of a minute in all", name, statuses)
		}
		for _, path := range []string{gate.PathReady, gate.PathHealth} {
			if r := s.dialBehind(header, request("GET", path, "")).mustAnswer("GET"); r.StatusCode != 200 {
				t.Errorf("%s: %s: got %d", name, path, r.StatusCode)
			}
		}
	}
}

func TestATrustedProxyHasToSendItsHeader(t *testing.T) {
	t.Parallel()
	room := roomtest.New(t, 10)
	site := newSite(t, nil)
	s := behindBalancer(t, room, site.URL, "127.0.0.1/32")
	_, cookie := room.Active(t)
	sent := 0
	for name, text := range map[string]string{
		"a request":       "GET / HTTP/1.1\r\nHost: shop.test\r\n\r\n",
		"UDP":             "PROXY UDP4 198.51.100.7 10.0.0.1 1 2\r\n",
		"a bare LF":       "PROXY TCP4 198.51.100.7 10.0.0.1 1 2\n",
		"too long":        "PROXY UNKNOWN " + strings.Repeat("f", 107) + "\r\n",
		"v2, version 1":   binaryHeader(0x11, 0x11, four...),
		"v2, a long tail": binaryHeader(0x21, 0x11, make([]byte, 5<<10)...),
	} {
		w := s.dialPlain().send("%s", text+request("GET", "/x", "", "Cookie: "+cookie))
		if *secure { // there is nobody yet who would understand an answer
			if !w.ended() {
				t.Errorf("%s: the connection stays open", name)
			}
		} else if r, err := w.answer("GET"); err != nil || r.StatusCode != 400 || !r.Close {
			t.Errorf("%s: %+v, %v, want 400 and the end", name, r.Response, err)
		}
		sent++
	}
	if n := len(site.seen()); n != 0 {
		t.Errorf("the origin saw %d requests", n)
	}
	if got := s.metric("owr_refused_requests_total"); got != float64(sent) {
		t.Errorf("owr_refused_requests_total is %v, want %d", got, sent)
	}
	eventually(t, "all connections have ended", func() bool { return s.metric("owr_connections") == 0 })
}

// A PROXY header of somebody else is a malformed request, and a request without one is
// served as ever.
func TestTheProxyHeaderOfAStranger(t *testing.T) {
	room := roomtest.New(t, 10)
	site := newSite(t, nil)
	s := behindBalancer(t, room, site.URL, "192.0.2.0/24")
	_, cookie := room.Active(t)
	get := request("GET", "/x", "", "Cookie: "+cookie)
	for name, header := range map[string]string{"v1": "PROXY TCP4 198.51.100.7 10.0.0.1 12345 80\r\n", "v2": binaryHeader(0x21, 0x11, four...)} {
		if r, err := s.dial().send("%s", header+get).answer("GET"); err != nil || r.StatusCode != 400 || !r.Close {
			t.Errorf("%s: %+v, %v, want 400 and the end", name, r.Response, err)
		}
	}
	if n := len(site.seen()); n != 0 {
		t.Errorf("the origin saw %d requests", n)
	}
	if r := s.dial().send("%s", get).mustAnswer("GET"); r.StatusCode != 200 || site.last(t).header.Get("X-Real-Ip") != "127.0.0.1" {
		t.Errorf("without one: %d", r.StatusCode)
	}
}

func TestAProxyHeaderThatDoesNotCome(t *testing.T) {
	t.Parallel()
	room := roomtest.New(t, 10)
	s := behindBalancer(t, room, newSite(t, nil).URL, "127.0.0.0/8")
	silent, half := s.dialPlain(), s.dialPlain().send("PROXY TCP4 198.")
	begun := time.Now()
	if !silent.ended() || !half.ended() {
		t.Error("a connection without its header stays open")
	}
	if took := time.Since(begun); took < proxyHeaderTimeout/2 {
		t.Errorf("it ended after %v: the header has %v to come", took, proxyHeaderTimeout)
	}
}

// The limit per address counts who is behind the balancer, and not the balancer.
func TestTheProxyHeaderIsWhatCounts(t *testing.T) {
	room := roomtest.New(t, 10)
	s := serve(t, room, newSite(t, nil).URL, func(c *Config) {
		c.ProxyProtocol, c.TrustedProxies, c.MaxConnsPerIP = true, []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}, 2
	})
	header := func(client string) string { return "PROXY TCP4 " + client + " 10.0.0.1 1 80\r\n" }
	var open []*wire
	get := func(client string) int {
		w := s.dialBehind(header(client), request("GET", "/wr_healthcheck", ""))
		open = append(open, w)
		if r, err := w.answer("GET"); err == nil {
			return r.StatusCode
		} else if !*secure || isTimeout(err) {
			t.Fatalf("no answer: %v", err)
		}
		return 429 // over TLS it is closed without a word
	}
	for i, want := range []int{200, 200, 429, 429} {
		if got := get("198.51.100.7"); got != want {
			t.Errorf("connection %d of one client: %d, want %d", i+1, got, want)
		}
	}
	if got := get("198.51.100.8"); got != 200 {
		t.Errorf("another client: %d", got)
	}
	for _, w := range open {
		_ = w.Close()
	}
	eventually(t, "nobody is counted any more", func() bool {
		_, addresses := s.count.Open()
		return addresses == 0
	})
}
