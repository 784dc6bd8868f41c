package proxy

import (
	"bytes"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/openwaitingroom/owr/proxy/roomtest"
)

// overEveryLink runs a test with and without TLS, on either side of a loop.
func overEveryLink(t *testing.T, answer http.HandlerFunc, test func(*testing.T, *looped)) {
	t.Helper()
	for _, link := range []string{"http to http", "https to http", "http to https", "https to https"} {
		t.Run(link, func(t *testing.T) {
			t.Parallel()
			site := httptest.NewUnstartedServer(answer)
			if strings.HasSuffix(link, "https") {
				site.TLS = ownTLS(t)
				site.StartTLS()
			} else {
				site.Start()
			}
			t.Cleanup(site.Close)
			room := roomtest.New(t, 10)
			test(t, inLoop(t, room, serve(t, room, site.URL, func(c *Config) {
				if c.Loops, c.TLS, c.Origin.TLS = 1, nil, clientTLS(); strings.HasPrefix(link, "https") {
					c.TLS = ownTLS(t)
				}
			})))
		})
	}
}

// mustHaveServed waits until the drivers have answered so many requests, beside that of inLoop.
func (w *looped) mustHaveServed(byLoop, byFasthttp float64) {
	w.t.Helper()
	const name = "owr_http_driver_requests_total"
	eventually(w.t, "all are counted", func() bool { return w.s.metric(name) == 1+byLoop+byFasthttp })
	if got := w.s.metric(name, "fasthttp"); got != byFasthttp {
		w.t.Errorf("fasthttp has served %v requests, want %v", got, byFasthttp)
	}
}

// repeats answers with the body of the request, as many times as the query says.
func repeats(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	times, _ := strconv.Atoi(r.URL.RawQuery)
	if r.URL.Path == "/sized" {
		w.Header().Set("Content-Length", strconv.Itoa(times*len(body)))
	}
	w.Write(bytes.Repeat(body, times))
}

func TestLoopsServeWhatShopsSend(t *testing.T) {
	t.Parallel()
	overEveryLink(t, repeats, func(t *testing.T, w *looped) {
		form, served := strings.Repeat("item=7&size=42&", 40), 0.0
		for _, method := range []string{"POST", "PUT", "DELETE", "HEAD"} {
			for _, path := range []string{"/sized", "/chunked"} {
				for _, times := range []int{0, 1, 50, 3000} {
					r := w.send("%s", request(method, fmt.Sprint(path, "?", times), form, "Cookie: "+w.cookie)).mustAnswer(method)
					if served++; r.StatusCode != 200 || method != "HEAD" && r.text != strings.Repeat(form, times) {
						t.Fatalf("%s %s, %d times: got %d with %d bytes", method, path, times, r.StatusCode, len(r.text))
					}
				}
			}
		}
		if got := w.s.metric("owr_origin_connections"); got != 1 {
			t.Errorf("%v connections to the site, want 1", got)
		}
		if r := w.send("%s", request("GET", "/", "", "Cookie: "+w.cookie, "Connection: close")).mustAnswer("GET"); !r.Close || !w.ended() {
			t.Error("the connection outlives Connection: close")
		}
		w.mustHaveServed(served+1, 0)
	})
}

func TestAConnectionReturnsToTheLoops(t *testing.T) {
	t.Parallel()
	overEveryLink(t, repeats, func(t *testing.T, w *looped) {
		upload := strings.Repeat("picture ", 20_000)
		for range 5 {
			if r := w.send("%s", request("POST", "/?1", upload, "Cookie: "+w.cookie)).mustAnswer("POST"); r.text != upload {
				t.Fatalf("got %d with %d bytes", r.StatusCode, len(r.text))
			}
			w.get("/").mustAnswer("GET")
		}
		w.mustHaveServed(5, 5)
	})
}

func TestALoopSendsAPostOnce(t *testing.T) {
	t.Parallel()
	var posts sync.Map
	overEveryLink(t, func(_ http.ResponseWriter, r *http.Request) {
		if _, again := posts.LoadOrStore(r.URL.Path, true); r.Method == "POST" && !again {
			panic(http.ErrAbortHandler)
		}
	}, func(t *testing.T, w *looped) {
		for _, body := range []string{"", "a=b"} {
			if r := w.send("%s", request("POST", "/"+t.Name()+body, body, "Cookie: "+w.cookie)).mustAnswer("POST"); r.StatusCode != 502 {
				t.Errorf("body %q: got %d from a second attempt", body, r.StatusCode)
			}
			w.get("/").mustAnswer("GET")
		}
		w.mustHaveServed(4, 0)
	})
}

// dripping writes byte by byte.
type dripping struct{ net.Conn }

func (c dripping) Write(p []byte) (int, error) {
	for i := range p {
		if _, err := c.Conn.Write(p[i : i+1]); err != nil {
			return i, err
		}
		runtime.Gosched()
	}
	return len(p), nil
}

func TestALoopReadsRecordsInPieces(t *testing.T) {
	t.Parallel()
	room := roomtest.New(t, 10)
	s := serve(t, room, newSite(t, nil).URL, func(c *Config) { c.Loops, c.TLS = 1, ownTLS(t) })
	_, cookie := room.Active(t)
	for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
		config, raw := clientTLS(), s.dialPlain().Conn
		config.MaxVersion = version
		w := &looped{newWire(t, tls.Client(dripping{raw}, config)), s, cookie}
		for range 3 {
			if r := w.get("/drip").mustAnswer("GET"); r.text != "GET /drip 0" {
				t.Errorf("got %d %q", r.StatusCode, r.text)
			}
		}
		w.mustBeInLoop()
		if io.WriteString(raw, "\x17\x03\x03\x00\x20"+strings.Repeat("x", 32)); !w.ended() {
			t.Error("the connection outlives a broken record")
		}
	}
}
