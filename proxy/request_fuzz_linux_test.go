package proxy

import (
	"bufio"
	"bytes"
	_ "embed"
	"io"
	"net"
	"net/http"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/valyala/fasthttp"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/proxy/internal/loop"
	"github.com/openwaitingroom/owr/proxy/roomtest"
	"github.com/openwaitingroom/owr/proxy/via"
)

// A scripted connection is read from and nothing else, in pieces of a size.
type scripted struct {
	net.Conn
	data  []byte
	piece int
}

func (c *scripted) Read(p []byte) (int, error) {
	if len(c.data) == 0 {
		return 0, io.EOF
	}
	n := copy(p, c.data[:min(len(c.data), max(c.piece, 1))])
	c.data = c.data[n:]
	return n, nil
}

// browserHead is what a browser sends for a page, cookies included.
//
//go:embed http1/testdata/chrome.txt
var browserHead string

// FuzzRequest gives a connection's bytes to the framer and fasthttp, as the server does, and holds
// what is forwarded against net/http's reading of it and of the bytes that came. Three readers have
// to agree about everything that is forwarded.
func FuzzRequest(f *testing.F) {
	const host = "Host: shop.test\r\n"
	for _, text := range []string{
		browserHead,
		"POST /x HTTP/1.1\r\n" + host + "Content-Length: 3\r\n\r\nabcGET /y HTTP/1.1\r\n" + host + "\r\n",
		"POST /x HTTP/1.1\r\n" + host + "Transfer-Encoding: chunked\r\n\r\n3;a=b\r\nabc\r\n0\r\nX-A: b\r\n\r\nGET /y HTTP/1.1\r\n" + host + "\r\n",
		"GET http://shop.test/x HTTP/1.1\r\n" + host + "Connection: close, X-A\r\nX-A: b\r\nCookie: a=b; wr_token=c\r\n\r\n",
		"GET /x HTTP/1.0\r\n\r\n",
		"GET /x HTTP/1.1\r\n" + host + "Expect: 100-continue\r\nUpgrade: websocket\r\nConnection: upgrade\r\n\r\n",
		"GET /x HTTP/1.1\n" + host + "\n",
		"POST http://shop.test:80/x HTTP/1.1\r\n" + host + "Content_Length: 3\r\nTransfer.Encoding: chunked\r\nContent--Length: 4\r\nX_Forwarded-For: 1.2.3.4\r\n\r\n",
		"GET /x HTTP/1.1\r\n" + host + "Authorization: WR a\r\nX-WR-Ticket: b\r\nConnection: Authorization\r\n\r\n",
		"\r\nOPTIONS * HTTP/1.1\r\n" + host + "X-Forwarded-For: 1.2.3.4\r\nX_Real_IP: a\r\n\r\n",
	} {
		f.Add([]byte(text), uint16(1<<15))
		f.Add([]byte(text), uint16(3))
	}
	s, err := New(testConfig(f, roomtest.New(f, 1), "http://origin.test", func(c *Config) { c.Loops = -1 }))
	if err != nil {
		f.Fatal(err)
	}
	from := &via.Sender{Peer: netip.MustParseAddr("192.0.2.1"), Client: netip.MustParseAddr("192.0.2.1")}
	f.Fuzz(func(t *testing.T, data []byte, piece uint16) {
		script := &scripted{data: data, piece: int(piece)}
		c := newClientConn(s, script, from.Peer)
		br := bufio.NewReaderSize(c, 16<<10)
		for range 4 {
			begun := len(data) - len(script.data) - len(c.unread)
			var req fasthttp.Request
			req.Header.DisableNormalizing()
			err := req.Header.Read(br)
			if c.x.Rec == nil || c.framer.Refusal != nil {
				return
			}
			h := &c.x.Head
			if err != nil {
				if loop.Parse(c.framer.Head, new(http1.Head)) {
					t.Errorf("a loop takes what fasthttp refuses (%v): %q", err, c.framer.Head)
				}
				return
			}
			agreesWithFasthttp(t, h, &req)
			if req.ContinueReadBodyStream(br, 1, false) != nil {
				return
			}
			var body []byte
			if stream := req.BodyStream(); stream != nil {
				if body, err = io.ReadAll(stream); err != nil {
					return
				}
			}
			if !c.framer.Whole() {
				return // fasthttp takes the end of the connection for the end of a body; upload does not
			}
			if br.Buffered() > 0 {
				t.Fatalf("fasthttp has got %d bytes of the next request", br.Buffered())
			}
			if h.Length >= 0 && int64(len(body)) != h.Length {
				t.Fatalf("a body of %d bytes, with a length of %d", len(body), h.Length)
			}
			ended := len(data) - len(script.data) - len(c.unread)
			agreesWithNetHTTP(t, "as it came", bytes.TrimLeft(data[begun:ended], "\r\n"), h, body)
			agreesWithNetHTTP(t, "as it goes", forwarded(s, h, from, body), h, body)
			c.framer.Next()
			c.finished()
		}
	})
}

func agreesWithFasthttp(t *testing.T, h *http1.Head, req *fasthttp.Request) {
	t.Helper()
	uri := req.Header.RequestURI()
	if string(req.Header.Method()) != string(h.Method) || uri[0] == '/' && string(uri) != string(h.Target) {
		t.Errorf("fasthttp reads %q %q, the proxy %q %q", req.Header.Method(), uri, h.Method, h.Target)
	}
	if n := req.Header.ContentLength(); int64(max(n, 0)) != max(h.Length, 0) || (n == -1) != (h.Length < 0) {
		t.Errorf("fasthttp reads a length of %d, the proxy one of %d", n, h.Length)
	}
	if h.Names([]byte("close")) && !req.Header.ConnectionClose() || req.Header.IsHTTP11() == h.Http10 {
		t.Errorf("fasthttp keeps a connection that is to be closed, or reads another version")
	}
}

// forwarded is a request as it goes to the origin.
func forwarded(s *Server, h *http1.Head, from *via.Sender, body []byte) []byte {
	out := s.first().Origin.AppendRequest(nil, h, from)
	if h.Length >= 0 {
		return append(out, body...)
	}
	if len(body) > 0 {
		out = append(strconv.AppendInt(out, int64(len(body)), 16), "\r\n"...)
		out = append(append(out, body...), "\r\n"...)
	}
	return append(out, http1.LastChunk...)
}

// agreesWithNetHTTP reads raw as one request and nothing else. The target is left out: net/http
// wants it to be a proper URL.
func agreesWithNetHTTP(t *testing.T, what string, raw []byte, h *http1.Head, body []byte) {
	t.Helper()
	line, rest, _ := bytes.Cut(raw, []byte("\r\n"))
	method, target, _ := bytes.Cut(line, []byte{' '})
	target, proto, _ := bytes.Cut(target, []byte{' '})
	if what == "as it goes" && (string(target) != string(h.Target) || string(proto) != "HTTP/1.1") {
		t.Errorf("%q goes as %q", h.Target, line)
	}
	text := string(method) + " / " + string(proto) + "\r\n" + string(rest)
	br := bufio.NewReader(strings.NewReader(text))
	r, err := http.ReadRequest(br)
	if err != nil {
		t.Fatalf("%s, net/http refuses it: %v\n%q", what, err, text)
	}
	got, err := io.ReadAll(r.Body)
	if err != nil || !bytes.Equal(got, body) {
		t.Fatalf("%s, net/http reads the body %q (%v), the proxy %q\n%q", what, got, err, body, text)
	}
	if n, _ := io.Copy(io.Discard, br); n > 0 {
		t.Fatalf("%s, net/http has %d bytes left\n%q", what, n, text)
	}
	if r.Method != string(h.Method) || len(h.Host) > 0 && r.Host != string(h.Host) || r.ContentLength != h.Length {
		t.Errorf("%s, net/http reads %s at %q with %d bytes, the proxy %s at %q with %d\n%q", what, r.Method, r.Host, r.ContentLength, h.Method, h.Host, h.Length, text)
	}
	if what != "as it goes" {
		return
	}
	for name := range r.Header {
		switch http1.KindOf([]byte(name)) {
		case http1.FieldHop, http1.FieldExpect, http1.FieldForwarded, http1.FieldRewrite, http1.FieldTicket:
			t.Errorf("%s goes on to the origin\n%q", name, text)
		}
		if folded := notAlphanumeric.ReplaceAllString(strings.ToLower(name), "-"); folded != strings.ToLower(name) && slices.Contains(neverByAnotherName, folded) {
			t.Errorf("%s goes on to the origin, which may take it for %s\n%q", name, folded, text)
		}
	}
	if values := r.Header["X-Forwarded-For"]; len(values) != 1 || values[0] != "192.0.2.1" {
		t.Errorf("X-Forwarded-For is %q\n%q", values, text)
	}
}

var (
	notAlphanumeric    = regexp.MustCompile("[^0-9a-z]+")
	neverByAnotherName = []string{"content-length", "transfer-encoding", "keep-alive", "proxy-connection", "x-forwarded-for", "x-forwarded-proto", "x-forwarded-host", "x-real-ip", "x-original-url"}
)

// FuzzForwarding holds what the origin is told about a visitor against net/http's reading of it.
func FuzzForwarding(f *testing.F) {
	f.Add("1.2.3.4", "", "https", "shop.test", true)
	f.Add("1.2.3.4, 192.0.2.7", "5.6.7.8", "http", "a.test, b.test", true)
	f.Add("[::1]:80", "unknown", "HTTPS,http", "", false)
	f.Add("a\tb", "1.2.3.4", "", "evil\x80", true)
	room := roomtest.New(f, 1)
	servers := map[bool]*Server{}
	for _, trusted := range []bool{false, true} {
		cfg := testConfig(f, room, "http://origin.test", func(c *Config) { c.Loops = -1 })
		if trusted {
			cfg.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("192.0.2.0/24")}
		}
		s, err := New(cfg)
		if err != nil {
			f.Fatal(err)
		}
		servers[trusted] = s
	}
	peer := netip.MustParseAddr("192.0.2.1")
	f.Fuzz(func(t *testing.T, list, realIP, proto, host string, trusted bool) {
		raw := "GET / HTTP/1.1\r\nHost: shop.test\r\nX-Forwarded-For: " + list + "\r\nX-Real-IP: " + realIP + "\r\nX-Forwarded-Proto: " + proto + "\r\nX-Forwarded-Host: " + host + "\r\nForwarded: for=" + list + "\r\n\r\n"
		var h http1.Head
		if h.ReadRaw([]byte(raw), gate.LongestTarget) != nil {
			return
		}
		s := servers[trusted]
		from := s.proxies.SenderOf(peer, h.Fields)
		r, err := http.ReadRequest(bufio.NewReader(bytes.NewReader(s.first().Origin.AppendRequest(nil, &h, &from))))
		if err != nil {
			t.Fatalf("net/http refuses the head: %v", err)
		}
		one := func(name string) string {
			if len(r.Header[name]) != 1 {
				t.Fatalf("%s: %q", name, r.Header[name])
			}
			return r.Header[name][0]
		}
		client, err := netip.ParseAddr(one("X-Real-Ip"))
		if err != nil || client != from.Client {
			t.Errorf("X-Real-IP is %v (%v), the visitor %v", client, err, from.Client)
		}
		if got := one("X-Forwarded-Proto"); got != "http" && got != "https" {
			t.Errorf("X-Forwarded-Proto is %q", got)
		}
		if !http1.ValidHost([]byte(one("X-Forwarded-Host"))) {
			t.Errorf("X-Forwarded-Host is %q", one("X-Forwarded-Host"))
		}
		if got := one("X-Forwarded-For"); got != peer.String() && (!trusted || !strings.HasSuffix(got, ", "+peer.String())) {
			t.Errorf("X-Forwarded-For is %q", got)
		}
		if !trusted && (client != peer || one("X-Forwarded-Proto") != "http" || one("X-Forwarded-Host") != "shop.test" || r.Header["Forwarded"] != nil) {
			t.Errorf("somebody who is not trusted is believed: %v", r.Header)
		}
	})
}
