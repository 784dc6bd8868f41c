package proxy

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/roomtest"
)

// Whatever a program sends with its ticket, the site does not get to see the ticket, and the answer
// brings the new one.
func TestTicketsEndHere(t *testing.T) {
	heads := make(chan http.Header, 1)
	site := rawOrigin(t, func(c net.Conn) {
		for br := bufio.NewReader(c); ; {
			r, err := http.ReadRequest(br)
			if err != nil {
				return
			}
			_, _ = io.Copy(io.Discard, r.Body)
			heads <- r.Header
			if r.URL.Path == "/ws" {
				_, _ = io.WriteString(c, switched)
				return
			}
			_, _ = io.WriteString(c, "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nfine")
		}
	})
	for way, driver := range ways {
		room := roomtest.New(t, 1)
		token, _ := room.Active(t)
		s := serve(t, room, site, driver.change)
		ticket := strings.TrimPrefix(room.Older(token), "wr_token=") // it is due for a new one
		for name, request := range map[string]string{
			"a page":    request("GET", "/", "", driver.aside...),
			"a body":    request("POST", "/", "a=b"),
			"a tunnel":  "GET /ws HTTP/1.1\r\nHost: shop.test\r\n" + handshake + "\r\n",
			"no tunnel": "GET / HTTP/1.1\r\nHost: shop.test\r\n" + handshake + "\r\n",
		} {
			for _, header := range []string{"Authorization: WR ", "X-WR-Ticket: "} {
				w := s.dial().send("%s", strings.Replace(request, "\r\n\r\n", "\r\n"+header+ticket+"\r\n\r\n", 1))
				r, err := http.ReadResponse(w.br, &http.Request{Method: "GET"})
				if err != nil {
					t.Fatalf("%s, %s: %v", way, name, err)
				}
				for line, values := range <-heads {
					if line == "Authorization" || strings.Contains(strings.Join(values, " "), ticket[:36]) {
						t.Errorf("%s, %s: the site got %s: %s", way, name, line, values)
					}
				}
				got := r.Header.Get("X-WR-Ticket")
				if len(got) != len(ticket) || got[:36] != ticket[:36] || got == ticket || r.Header["Set-Cookie"] != nil {
					t.Errorf("%s, %s: got %v", way, name, r.Header)
				}
				if r.StatusCode != 101 && !strings.HasPrefix(r.Header.Get("Cache-Control"), "private") {
					t.Errorf("%s, %s: a cache may keep the ticket: %v", way, name, r.Header)
				}
				_ = w.Close()
			}
		}
		if _, other := room.Queued(t); s.ask("GET", "/", "X-WR-Ticket: "+ticket, "Cookie: "+other).StatusCode != 400 || s.ask("GET", gate.PathCheck, "X-WR-Ticket: "+ticket, "Cookie: "+other).StatusCode != 400 {
			t.Errorf("%s: a request that names two visitors is not refused", way)
		}
	}
}

// Work for a place is the same for a program without cookies.
func TestWorkForATicket(t *testing.T) {
	s := powStand(t, nil)
	const header = "X-WR-Ticket: "
	first := s.ask("GET", "/api", home, "Accept: application/json", header+"new")
	ticket := header + first.Header.Get("X-WR-Ticket")
	_, p := s.poll("", home, ticket)
	if p.Pow == nil || s.room.Waiting() != 0 {
		t.Fatalf("%d %v: the first poll says %+v, %d in line", first.StatusCode, first.Header, p, s.room.Waiting())
	}
	r, p := s.poll("?pow="+solve(p.Pow.Challenge, p.Pow.Bits), home, ticket)
	if p.Position != 1 || p.Pow != nil || s.room.Waiting() != 1 || len(r.Header.Get("X-WR-Ticket")) < 36 || r.ours() != "" {
		t.Errorf("with the solution: %d %v %.200q, %d in line", r.StatusCode, r.Header, r.text, s.room.Waiting())
	}
}
