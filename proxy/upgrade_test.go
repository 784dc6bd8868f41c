package proxy

import (
	"bufio"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/proxy/roomtest"
	"github.com/openwaitingroom/owr/queue"
)

const handshake = "Connection: keep-alive, Upgrade\r\nUpgrade: WebSocket\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Protocol: chat\r\n"

const switched = "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n\r\n"

// echo switches protocols at /ws and sends back what comes; other paths it answers as a site.
func echo(heads chan<- *http.Request) func(net.Conn) {
	return func(c net.Conn) {
		br := bufio.NewReader(c)
		for {
			r, err := http.ReadRequest(br)
			if err != nil {
				return
			}
			if heads != nil {
				heads <- r
			}
			switch r.URL.Path {
			case "/ws":
				if br.Buffered() > 0 {
					_, _ = io.WriteString(c, "HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\n\r\n") // bytes before our 101
					return
				}
				_, _ = io.WriteString(c, switched)
				_, _ = io.Copy(c, br)
				_ = c.(*net.TCPConn).CloseWrite()
				_, _ = io.Copy(io.Discard, br)
				return
			case "/refuses":
				_, _ = io.WriteString(c, "HTTP/1.1 403 Forbidden\r\nContent-Length: 3\r\n\r\nno\n")
			case "/other":
				_, _ = io.WriteString(c, "HTTP/1.1 101 Switching Protocols\r\nUpgrade: h2c\r\nConnection: Upgrade\r\n\r\n")
			default:
				_, _ = io.WriteString(c, "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nfine")
			}
		}
	}
}

// upgrade asks for a tunnel and returns the wire and the answer's head.
func (s *stand) upgrade(path, cookie, early string) (*wire, *http.Response) {
	s.t.Helper()
	w := s.dial().send("GET %s HTTP/1.1\r\nHost: shop.test\r\nCookie: %s\r\n%s\r\n%s", path, cookie, handshake, early)
	r, err := http.ReadResponse(w.br, &http.Request{Method: "GET"})
	if err != nil {
		s.t.Fatal(err)
	}
	return w, r
}

func (w *wire) echo(text string) {
	w.t.Helper()
	w.send("%s", text)
	w.expect(text)
}

func (w *wire) expect(text string) {
	w.t.Helper()
	got := make([]byte, len(text))
	if _, err := io.ReadFull(w.br, got); err != nil || string(got) != text {
		w.t.Fatalf("got %q, %v, want %q", got, err, text)
	}
}

func TestWebSocketIsTunnelled(t *testing.T) {
	heads := make(chan *http.Request, 10)
	room := roomtest.New(t, 10)
	s := serve(t, room, rawOrigin(t, echo(heads)), nil)
	_, cookie := room.Active(t)
	s.ask("GET", "/", "Cookie: "+cookie) // an idle connection that must not be used
	<-heads
	w, r := s.upgrade("/ws", cookie, "early ")
	if r.StatusCode != 101 || !strings.EqualFold(r.Header.Get("Upgrade"), "websocket") || r.Header.Get("Sec-WebSocket-Accept") == "" || !strings.EqualFold(r.Header.Get("Connection"), "upgrade") {
		t.Fatalf("got %d %v", r.StatusCode, r.Header)
	}
	h := (<-heads).Header
	if h.Get("Upgrade") != "websocket" || h.Get("Connection") != "Upgrade" || h.Get("Sec-WebSocket-Key") == "" || h.Get("Sec-WebSocket-Protocol") != "chat" || h.Get("Cookie") != "" || h.Get("X-Real-IP") == "" {
		t.Errorf("the origin got %v", h)
	}
	w.expect("early ")
	w.echo("hello")
	w.echo(strings.Repeat("0123456789", 20_000))
	if got := s.metric("owr_tunnels"); got != 1 {
		t.Errorf("owr_tunnels: got %v, want 1", got)
	}
	if r := s.ask("GET", "/", "Cookie: "+cookie); r.text != "fine" {
		t.Errorf("a request beside the tunnel: got %.200q", r.text)
	}
	// The client's end is passed on, what is under way still comes back, then all is over.
	w.send("last")
	w.closeWrite()
	w.expect("last")
	if !w.ended() {
		t.Error("the tunnel stays open")
	}
	eventually(t, "owr_tunnels is 0", func() bool { return s.metric("owr_tunnels") == 0 })
}

func TestUpgradeThatIsRefused(t *testing.T) {
	room := roomtest.New(t, 10)
	s := serve(t, room, rawOrigin(t, echo(nil)), nil)
	_, cookie := room.Active(t)
	w, r := s.upgrade("/refuses", cookie, "")
	if body, _ := io.ReadAll(r.Body); r.StatusCode != 403 || string(body) != "no\n" {
		t.Errorf("got %d %q", r.StatusCode, body)
	}
	if r := w.send("%s", request("GET", "/", "", "Cookie: "+cookie)).mustAnswer("GET"); r.text != "fine" {
		t.Errorf("the connection after it: got %d %.200q", r.StatusCode, r.text)
	}
	if _, r := s.upgrade("/other", cookie, ""); r.StatusCode != 502 {
		t.Errorf("another protocol than asked for: got %d", r.StatusCode)
	}
	_, r = s.upgrade("/none", cookie, "")
	if body, _ := io.ReadAll(r.Body); string(body) != "fine" {
		t.Errorf("an origin that ignores it: got %q", body)
	}
}

func TestOtherUpgradesAreOrdinaryRequests(t *testing.T) {
	heads := make(chan *http.Request, 10)
	room := roomtest.New(t, 10)
	s := serve(t, room, rawOrigin(t, echo(heads)), nil)
	_, cookie := room.Active(t)
	for name, text := range map[string]string{
		"h2c":                      "GET /x HTTP/1.1\r\nHost: a\r\nConnection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: A\r\nCookie: " + cookie + "\r\n\r\n",
		"not named in Connection":  "GET /x HTTP/1.1\r\nHost: a\r\nUpgrade: websocket\r\nCookie: " + cookie + "\r\n\r\n",
		"with a body":              "GET /x HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nContent-Length: 3\r\nCookie: " + cookie + "\r\n\r\nabc",
		"another method":           "POST /x HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nContent-Length: 0\r\nCookie: " + cookie + "\r\n\r\n",
		"HTTP/1.0":                 "GET /x HTTP/1.0\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nCookie: " + cookie + "\r\n\r\n",
		"two protocols, one of us": "GET /x HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket, h2c\r\nCookie: " + cookie + "\r\n\r\n",
	} {
		if r := s.dial().send("%s", text).mustAnswer("GET"); r.StatusCode != 200 {
			t.Errorf("%s: got %d", name, r.StatusCode)
		}
		if h := (<-heads).Header; h.Get("Upgrade") != "" || h.Get("Connection") != "" || h.Get("Http2-Settings") != "" {
			t.Errorf("%s: the origin got %v", name, h)
		}
	}
}

func TestWaitingVisitorGetsNoTunnel(t *testing.T) {
	room := roomtest.New(t, 10)
	s := serve(t, room, rawOrigin(t, echo(nil)), nil)
	_, cookie := room.Queued(t)
	if _, r := s.upgrade("/ws", cookie, ""); r.StatusCode != 302 {
		t.Errorf("got %d", r.StatusCode)
	}
}

func TestTunnelKeepsTheSlotAndEndsWithIt(t *testing.T) {
	t.Parallel()
	room := roomtest.New(t, 10)
	s := serve(t, room, rawOrigin(t, echo(nil)), nil)
	token, cookie := room.Active(t)
	w, _ := s.upgrade("/ws", cookie, "")
	room.Touches()
	room.Advance(2 * time.Second)
	w.echo("x")
	if room.Touches() == 0 {
		t.Error("bytes in the tunnel are no sign of life")
	}
	room.Set(token, queue.View{}) // an operator has taken the slot back
	if !w.ended() {
		t.Error("the tunnel outlives the slot")
	}

	token, cookie = room.Active(t)
	w, _ = s.upgrade("/ws", cookie, "")
	room.Do(func(r *roomtest.Room) { r.SubmitErr = roomtest.ErrNoQuorum })
	room.Advance(2 * time.Minute) // past the deadline, and the cluster cannot say (I5)
	if !w.ended() {
		t.Errorf("the tunnel outlives the deadline of %v", token)
	}
}

func TestTunnelIsCutAtTheEndOfADrain(t *testing.T) {
	room := roomtest.New(t, 10)
	s := serve(t, room, rawOrigin(t, echo(nil)), nil)
	_, cookie := room.Active(t)
	w, _ := s.upgrade("/ws", cookie, "")
	w.echo("before")
	ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
	defer cancel()
	done := make(chan error, 1)
	go func() { done <- s.Shutdown(ctx) }()
	eventually(t, "draining", s.dispatcher.Draining.Load)
	w.echo("meanwhile")
	if err := <-done; err == nil {
		t.Error("the drain did not run out of time")
	}
	if !w.ended() {
		t.Error("the tunnel survived")
	}
}

// Each side may end what it has to say and go on listening, whichever is first, whoever has said
// something before, and with TLS or without.
func TestTunnelThatIsHalfClosed(t *testing.T) {
	for _, secure := range []bool{false, true} {
		t.Run(fmt.Sprintf("origin with TLS %v", secure), func(t *testing.T) { tunnelIsHalfClosed(t, secure) })
	}
}

func tunnelIsHalfClosed(t *testing.T, secure bool) {
	heard := make(chan string, 1)
	origin := rawOrigin(t, func(c net.Conn) {
		if secure {
			c = tls.Server(c, ownTLS(t))
			defer c.Close()
		}
		br := bufio.NewReader(c)
		r, err := http.ReadRequest(br)
		if err != nil {
			return
		}
		_, _ = io.WriteString(c, switched)
		switch r.URL.Path {
		case "/last": // it says something after the client's end
			text, _ := io.ReadAll(br)
			_, _ = io.WriteString(c, "you said "+string(text))
		case "/bye": // it ends its side first, behind some words
			_, _ = io.WriteString(c, "bye")
			fallthrough
		case "/mute":
			_ = c.(halfCloser).CloseWrite()
			text, _ := io.ReadAll(br)
			heard <- string(text)
		}
	})
	if secure {
		origin = "https" + strings.TrimPrefix(origin, "http")
	}
	room := roomtest.New(t, 10)
	s := serve(t, room, origin, func(c *Config) { c.Origin.TLS = clientTLS() })
	_, cookie := room.Active(t)
	for path, says := range map[string]string{"/bye": "bye", "/mute": ""} {
		w, _ := s.upgrade(path, cookie, "early ")
		if text, err := io.ReadAll(w.br); err != nil || string(text) != says {
			t.Errorf("%s: the client heard %q, %v", path, text, err)
		}
		for range 3 {
			w.send("more ")
			<-time.After(50 * time.Millisecond) // a packet of its own
		}
		w.closeWrite()
		select {
		case text := <-heard:
			if text != "early more more more " {
				t.Errorf("%s: the origin heard %q", path, text)
			}
		case <-time.After(patience):
			t.Errorf("%s: the origin does not hear the end", path)
		}
	}
	w, _ := s.upgrade("/last", cookie, "")
	w.send("words")
	w.closeWrite()
	w.expect("you said words")
	if !w.ended() {
		t.Error("the tunnel stays open")
	}
	eventually(t, "owr_tunnels is 0", func() bool { return s.metric("owr_tunnels") == 0 })
}

// A tunnel that says nothing keeps its visitor's slot for as long as its client is there, unless
// TunnelKeepsSlot is off. It ends with the slot in any case.
func TestAQuietTunnelKeepsTheSlot(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		keeps  string
		change func(*wire)
		want   bool
	}{
		"on":  {TunnelKeepsSlotOn, nil, true},
		"off": {TunnelKeepsSlotOff, nil, false},
		"on, its client has ended its side": {TunnelKeepsSlotOn, func(w *wire) {
			if w.tcp() != nil {
				_ = w.tcp().CloseWrite()
			} else {
				w.closeWrite()
			}
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			room := roomtest.New(t, 10)
			room.Do(func(r *roomtest.Room) { r.Limit.ActiveTTL = 2 * time.Second })
			s := serve(t, room, rawOrigin(t, func(c net.Conn) {
				br := bufio.NewReader(c)
				if _, err := http.ReadRequest(br); err != nil {
					return
				}
				_, _ = io.WriteString(c, switched)
				_, _ = io.Copy(io.Discard, br)
				<-t.Context().Done() // its own side stays open after the client's end
			}), func(cfg *Config) { cfg.TunnelKeepsSlot = c.keeps })
			token, cookie := room.Active(t)
			w, _ := s.upgrade("/ws", cookie, "")
			if c.change != nil {
				c.change(w)
			}
			room.Touches()
			room.Advance(59 * time.Second) // a second is left
			<-time.After(2*watchEvery + watchEvery/2)
			if got := room.Touches(); (got > 0) != c.want || got > 3 {
				t.Errorf("%d touches, want some: %v", got, c.want)
			}
			room.Advance(30 * time.Second)
			room.Set(token, queue.View{}) // an operator has taken it out, or the touches did not commit
			if !w.ended() {
				t.Error("the tunnel outlives the slot")
			}
		})
	}
}
