package proxy

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/openwaitingroom/owr/proxy/roomtest"
)

// loginOrigin is an origin that logs connections in, as IIS does with NTLM and Negotiate: a request
// without credentials is the work of the user whose credentials came over the same connection
// before. The handshake takes two steps, on one connection.
func loginOrigin(scheme string) func(net.Conn) {
	return func(c net.Conn) {
		br, begun, user := bufio.NewReader(c), false, ""
		for {
			r, err := http.ReadRequest(br)
			if err != nil {
				return
			}
			_, _ = io.Copy(io.Discard, r.Body)
			challenge := ""
			switch given, credentials, _ := strings.Cut(r.Header.Get("Authorization"), " "); {
			case !strings.EqualFold(given, scheme):
				challenge = scheme
			case credentials == "type1":
				begun, challenge = true, scheme+" type2"
			case begun:
				begun, user = false, strings.TrimPrefix(credentials, "type3-")
			}
			if user == "" {
				fmt.Fprintf(c, "HTTP/1.1 401 Unauthorized\r\nWWW-Authenticate: %s\r\nContent-Length: 0\r\n\r\n", challenge)
				continue
			}
			if r.URL.Path == "/ws" {
				_, _ = io.WriteString(c, switched)
				_, _ = io.Copy(c, br)
				return
			}
			text := "hello " + user
			fmt.Fprintf(c, "HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n", len(text))
			if r.Method != "HEAD" {
				_, _ = io.WriteString(c, text)
			}
		}
	}
}

func TestLoginsOfAConnectionStayWithTheirClient(t *testing.T) {
	t.Parallel()
	for _, scheme := range []string{"NTLM", "Negotiate", "nTLM"} {
		for _, method := range []string{"GET", "HEAD", "POST"} {
			t.Run(scheme+" "+method, func(t *testing.T) {
				room := roomtest.New(t, 100)
				s := serve(t, room, rawOrigin(t, loginOrigin(scheme)), nil)
				_, alices := room.Active(t)
				body := ""
				if method == "POST" {
					body = "x=1"
				}
				alice := s.dial()
				login := func(lines ...string) int {
					t.Helper()
					return alice.send("%s", request(method, "/", body, append(lines, "Cookie: "+alices)...)).mustAnswer(method).StatusCode
				}
				for i, step := range []struct {
					line string
					want int
				}{
					{"X-Nothing: yet", 401},
					{"Authorization: " + scheme + " type1", 401},
					{"Authorization: " + scheme + " type3-alice", 200},
					{"X-Nothing: more", 200},
				} {
					if got := login(step.line); got != step.want {
						t.Fatalf("step %d of the login: got %d, want %d", i, got, step.want)
					}
					for range 2 { // eight requests of others, between all steps
						_, bobs := room.Active(t)
						if r := s.ask("GET", "/", "Cookie: "+bobs); r.StatusCode != 401 {
							t.Fatalf("after step %d another visitor gets %d %.200q", i, r.StatusCode, r.text)
						}
					}
				}
				if r := alice.send("%s", request("GET", "/", "", "Cookie: "+alices)).mustAnswer("GET"); r.text != "hello alice" {
					t.Errorf("the one who has logged in gets %d %.200q", r.StatusCode, r.text)
				}
				_ = alice.Close()
				eventually(t, "the login ends with its client", func() bool { return s.metric("owr_pinned_connections") == 0 })
				if r := s.ask("GET", "/", "Cookie: "+alices); r.StatusCode != 401 {
					t.Errorf("a new connection of the same visitor gets %d %.200q", r.StatusCode, r.text)
				}
			})
		}
	}
}

// A proxy in front sends requests of many visitors over one connection. A login is one visitor's
// all the same.
func TestLoginsBehindAProxyThatSharesItsConnection(t *testing.T) {
	room := roomtest.New(t, 100)
	s := serve(t, room, rawOrigin(t, loginOrigin("NTLM")), func(c *Config) { c.TrustedProxies = loopback() })
	_, alices := room.Active(t)
	_, bobs := room.Active(t)
	front := s.dial()
	ask := func(cookie, from string, lines ...string) reply {
		t.Helper()
		return front.send("%s", request("GET", "/", "", append(lines, "X-Forwarded-For: "+from, "Cookie: "+cookie)...)).mustAnswer("GET")
	}
	ask(alices, "192.0.2.1", "Authorization: NTLM type1")
	if r := ask(alices, "192.0.2.1", "Authorization: NTLM type3-alice"); r.text != "hello alice" {
		t.Fatalf("the login: got %d %.200q", r.StatusCode, r.text)
	}
	for _, next := range []struct{ name, cookie, from string }{
		{"another visitor", bobs, "192.0.2.2"},
		{"another visitor of the same address", bobs, "192.0.2.1"},
		{"the first one, after that", alices, "192.0.2.1"},
	} {
		if r := ask(next.cookie, next.from); r.StatusCode != 401 {
			t.Errorf("%s: got %d %.200q", next.name, r.StatusCode, r.text)
		}
	}
}

func TestWebSocketOfALoggedInConnection(t *testing.T) {
	room := roomtest.New(t, 10)
	s := serve(t, room, rawOrigin(t, loginOrigin("Negotiate")), nil)
	_, cookie := room.Active(t)
	w := s.dial()
	for _, credentials := range []string{"type1", "type3-alice"} {
		w.send("%s", request("GET", "/", "", "Cookie: "+cookie, "Authorization: Negotiate "+credentials)).mustAnswer("GET")
	}
	w.send("GET /ws HTTP/1.1\r\nHost: shop.test\r\nCookie: %s\r\n%s\r\n", cookie, handshake)
	if r, err := http.ReadResponse(w.br, &http.Request{Method: "GET"}); err != nil || r.StatusCode != 101 {
		t.Fatalf("got %v, %v, want 101", r, err)
	}
	w.echo("hello")
	if _, r := s.upgrade("/ws", cookie, ""); r.StatusCode != 401 {
		t.Errorf("a handshake over another connection: got %d, want 401", r.StatusCode)
	}
}
