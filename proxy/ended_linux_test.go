package proxy

import (
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/proxy/internal/conns"
	"github.com/openwaitingroom/owr/proxy/origin"
	"github.com/openwaitingroom/owr/proxy/roomtest"
	"github.com/openwaitingroom/owr/queue"
)

// A slowSite answers when a test says so, and knows how many requests are open.
type slowSite struct {
	*site
	open  atomic.Int32
	began chan string
	gate  chan struct{}
}

// newSlowSite answers /quick at once. Other paths wait: /before with nothing said, /chunks within
// chunks, /length within a body of a known length. Together they say "head tail".
func newSlowSite(t *testing.T) *slowSite {
	s := &slowSite{began: make(chan string, 1000), gate: make(chan struct{})}
	s.site = newSite(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/quick" || r.URL.Path == "/first" {
			return
		}
		_, _ = io.Copy(io.Discard, r.Body)
		s.open.Add(1)
		defer s.open.Add(-1)
		switch r.URL.Path {
		case "/length":
			w.Header().Set("Content-Length", "9")
			flush(w, "head ")
		case "/chunks":
			flush(w, "head ")
		}
		s.began <- r.URL.Path
		select {
		case <-s.gate:
		case <-r.Context().Done():
			return
		}
		if r.URL.Path == "/before" {
			_, _ = io.WriteString(w, "head ")
		}
		_, _ = io.WriteString(w, "tail")
	})
	t.Cleanup(func() {
		select {
		case <-s.gate:
		default:
			close(s.gate)
		}
	})
	return s
}

// slowRequests are requests that each take another way through the proxy.
func slowRequests(cookie string) map[string]string {
	lines := []string{"Cookie: " + cookie}
	out := map[string]string{
		"HEAD":            request("HEAD", "/before", "", lines...),
		"POST":            request("POST", "/before", "body", lines...),
		"POST in chunks":  request("POST", "/before", "", append(lines, "Transfer-Encoding: chunked")...) + "4\r\nbody\r\n0\r\n\r\n",
		"HTTP/1.0":        "GET /before HTTP/1.0\r\nHost: shop.test\r\nCookie: " + cookie + "\r\n\r\n",
		"OPTIONS":         request("OPTIONS", "/before", "", lines...),
		"an upgrade":      "GET /before HTTP/1.1\r\nHost: shop.test\r\nCookie: " + cookie + "\r\n" + handshake + "\r\n",
		"a first visit":   request("GET", "/before", "", "Accept: text/html"),
		"POST, answering": request("POST", "/chunks", "body", lines...),
	}
	for _, path := range []string{"/before", "/chunks", "/length"} {
		out["GET "+path] = request("GET", path, "", lines...)
	}
	return out
}

// A client that hangs up is let go at the origin, whatever it asked for, whichever way it went, and
// whatever of the answer it has.
func TestAClientThatHangsUpIsLetGo(t *testing.T) {
	t.Parallel()
	for how, hangUp := range map[string]func(*wire){
		"FIN": func(w *wire) { _ = w.Close() },
		"RST": func(w *wire) {
			if tcp, ok := w.Conn.(*net.TCPConn); ok {
				_ = tcp.SetLinger(0)
			} else {
				_ = w.Conn.(interface{ NetConn() net.Conn }).NetConn().(*net.TCPConn).SetLinger(0)
			}
			_ = w.Close()
		},
		"half, then whole": func(w *wire) {
			w.closeWrite()
			<-time.After(50 * time.Millisecond)
			_ = w.Close()
		},
	} {
		t.Run(how, func(t *testing.T) {
			t.Parallel()
			site := newSlowSite(t)
			room := roomtest.New(t, 1000)
			s := serve(t, room, site.URL, func(c *Config) { c.Origin.Timeout = time.Minute })
			_, cookie := room.Active(t)
			kinds := slowRequests(cookie)
			var wires []*wire
			for _, text := range kinds {
				w := s.dial().send("%s", text)
				path := <-site.began
				if path != "/before" { // the head and what there is of the body: nothing is left that would make it a reset
					if r, err := http.ReadResponse(w.br, nil); err != nil || !readsHead(r) {
						t.Fatalf("%s: %v", path, err)
					}
				}
				wires = append(wires, w)
			}
			for _, w := range wires {
				hangUp(w)
			}
			eventually(t, "the origin has none of them open", func() bool { return site.open.Load() == 0 })
			eventually(t, "nothing is in flight", func() bool { return s.metric("owr_requests_in_flight") == 0 })
			if got := s.metric("owr_origin_errors_total", "closed") + s.metric("owr_origin_errors_total", "cut"); got != 0 {
				t.Errorf("the origin is blamed %v times", got)
			}
		})
	}
}

func readsHead(r *http.Response) bool {
	text := make([]byte, 5)
	_, err := io.ReadFull(r.Body, text)
	return err == nil && string(text) == "head "
}

// A client that ends its side and reads is there: it gets its answer, byte by byte the one that it
// would have got, however long it takes.
func TestAClientThatEndsItsSideGetsItsAnswer(t *testing.T) {
	t.Parallel()
	site := newSlowSite(t)
	room := roomtest.New(t, 1000)
	s := serve(t, room, site.URL, func(c *Config) { c.Origin.Timeout = time.Minute })
	_, cookie := room.Active(t)
	kinds := slowRequests(cookie)
	wires := make(map[string]*wire)
	for name, text := range kinds {
		w := s.dial().send("%s", text)
		path := <-site.began
		if path == "/length" {
			continue // it ends its side within a body whose end is told: see TestAQuietBody
		}
		w.closeWrite()
		if w.tcp() != nil {
			_ = w.tcp().CloseWrite()
		}
		wires[name] = w
	}
	<-time.After(2500 * time.Millisecond) // past the looks and the bytes sent ahead
	close(site.gate)
	for name, w := range wires {
		method := strings.Fields(kinds[name])[0]
		r, err := w.answer(method)
		if err != nil || r.StatusCode != 200 || method != "HEAD" && r.text != "head tail" {
			t.Errorf("%s: got %v, %v", name, r.Response, err)
		}
	}
}

// tcp is what lies below TLS, or nil.
func (w *wire) tcp() *net.TCPConn {
	if secure, ok := w.Conn.(interface{ NetConn() net.Conn }); ok {
		return secure.NetConn().(*net.TCPConn)
	}
	return nil
}

// In a body of a known length nothing can be sent ahead. A client that ended its side before the
// answer began is there if it took the beginning without a reset.
func TestAQuietBody(t *testing.T) {
	t.Parallel()
	step := make(chan struct{})
	site := newSite(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/first" {
			return
		}
		<-step
		w.Header().Set("Content-Length", "9")
		flush(w, "head ")
		<-step
		_, _ = io.WriteString(w, "tail")
	})
	room := roomtest.New(t, 10)
	_, cookie := room.Active(t)
	s := serve(t, room, site.URL, func(c *Config) { c.Origin.Timeout = time.Minute })
	for _, method := range []string{"GET", "POST"} {
		w := s.dial().send("%s", request(method, "/", "", "Cookie: "+cookie))
		w.closeWrite()
		step <- struct{}{}
		<-time.After(conns.QuietGrace + 2*origin.LookEvery)
		step <- struct{}{}
		if r, err := w.answer(method); err != nil || r.text != "head tail" {
			t.Errorf("%s: got %.200q, %v", method, r.text, err)
		}
	}
}

// Visitors that reload a slow page are refused nothing afterwards: what they went away from counts
// no more.
func TestReloadsDoNotPileUp(t *testing.T) {
	t.Parallel()
	site := newSlowSite(t)
	room := roomtest.New(t, 10)
	_, cookie := room.Active(t)
	s := serve(t, room, site.URL, func(c *Config) { c.Gate.VisitorConcurrency, c.Origin.Timeout = 3, time.Minute })
	for _, method := range []string{"GET", "HEAD", "POST"} {
		for range 7 {
			eventually(t, method+" is let in", func() bool {
				w := s.dial().send("%s", request(method, "/before", "", "Cookie: "+cookie))
				defer w.Close()
				select {
				case <-site.began:
					return true
				case <-time.After(200 * time.Millisecond):
					return false // 429
				}
			})
		}
		eventually(t, "the origin has none of them open", func() bool { return site.open.Load() == 0 })
		eventually(t, "the visitor is not refused", func() bool {
			return s.ask("GET", "/quick", "Cookie: "+cookie).StatusCode == 200
		})
	}
}

// A request at the origin is a sign of life for as long as its client is there: before the first
// byte, and while the answer pauses.
func TestASlowAnswerKeepsTheSlot(t *testing.T) {
	t.Parallel()
	site := newSlowSite(t)
	room := roomtest.New(t, 1000)
	s := serve(t, room, site.URL, func(c *Config) { c.Origin.Timeout = time.Minute })
	room.Do(func(r *roomtest.Room) { r.Limit.ActiveTTL = 2 * time.Second })
	signs := func(token queue.Token) (n int) {
		room.Do(func(r *roomtest.Room) {
			for _, t := range slices.Concat(r.Touched, r.Stayed) {
				if t == token {
					n++
				}
			}
		})
		return n
	}
	type visit struct {
		token queue.Token
		wire  *wire
	}
	visits := make(map[string]visit)
	for name := range slowRequests("") {
		token, cookie := room.Active(t)
		room.Do(func(r *roomtest.Room) {
			v := r.Views[token]
			v.Deadline = r.Clock + 2000
			r.Views[token] = v
		})
		w := s.dial().send("%s", slowRequests(cookie)[name])
		<-site.began
		if name == "a first visit" {
			room.Do(func(r *roomtest.Room) { token = r.Submitted[len(r.Submitted)-1].Token })
		}
		visits[name] = visit{token, w}
	}
	for range 3 {
		before := make(map[string]int)
		for name, v := range visits {
			before[name] = signs(v.token)
		}
		room.Advance(61 * time.Second) // all deadlines are near, or past
		for name, v := range visits {
			eventually(t, name+": a sign of life", func() bool { return signs(v.token) > before[name] })
		}
	}
	for _, v := range visits {
		_ = v.wire.Close()
	}
	eventually(t, "the origin has none of them open", func() bool { return site.open.Load() == 0 })
	eventually(t, "nothing is in flight", func() bool { return s.metric("owr_requests_in_flight") == 0 })
	after := make(map[string]int)
	for name, v := range visits {
		after[name] = signs(v.token)
	}
	room.Advance(61 * time.Second)
	<-time.After(3 * origin.LookEvery)
	for name, v := range visits {
		if got := signs(v.token); got != after[name] {
			t.Errorf("%s: %d signs of life after the client has gone", name, got-after[name])
		}
	}
}

// While a connection to the origin is being made, the client is looked at too.
func TestAClientThatHangsUpDuringADial(t *testing.T) {
	t.Parallel()
	room := roomtest.New(t, 10)
	_, cookie := room.Active(t)
	origin, err := net.Listen("tcp", "127.0.0.1:0") // accepts nobody, and never speaks TLS
	if err != nil {
		t.Fatal(err)
	}
	defer origin.Close()
	s := serve(t, room, "https://"+origin.Addr().String(), func(c *Config) { c.Origin.ConnectTimeout = time.Minute })
	for _, method := range []string{"GET", "HEAD", "POST"} {
		w := s.dial().send("%s", request(method, "/", "", "Cookie: "+cookie))
		eventually(t, "it dials", func() bool { return s.metric("owr_requests_in_flight") == 1 })
		_ = w.Close()
		eventually(t, method+" is given up", func() bool { return s.metric("owr_requests_in_flight") == 0 })
	}
	if got := s.metric("owr_origin_errors_total", "connect"); got != 0 || strings.Contains(s.log.String(), "unreachable") {
		t.Errorf("the origin is blamed %v times", got)
	}
}
