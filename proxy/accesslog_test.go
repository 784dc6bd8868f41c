package proxy

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/internal/linelog"
	"github.com/openwaitingroom/owr/proxy/access"
	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/roomtest"
	"github.com/openwaitingroom/owr/queue"
)

// An accessLog is what a server has written.
type accessLog struct {
	t testing.TB
	lockedBuffer
	lines *linelog.Log
}

// logged makes a server write an access log, in one of the ways of serving.
func logged(t testing.TB, driver string, more func(*Config)) (*accessLog, func(*Config)) {
	a := &accessLog{t: t}
	a.lines = linelog.New(&a.lockedBuffer, slog.New(slog.DiscardHandler))
	t.Cleanup(a.lines.Close)
	return a, func(c *Config) {
		if d := ways[driver].change; d != nil {
			d(c)
		}
		c.Access = &access.Log{Lines: a.lines, Node: "n1", Sample: 1, Slow: time.Minute, IP: access.IPFull}
		if more != nil {
			more(c)
		}
	}
}

// line returns the line of the request for a path.
func (a *accessLog) line(path string) (line string) {
	a.t.Helper()
	eventually(a.t, "a line for "+path, func() bool {
		for l := range strings.Lines(a.String()) {
			if strings.Contains(l, `"path":"`+path+`"`) {
				line = l
			}
		}
		return line != ""
	})
	return line
}

// fields returns those of the line of the request for a path.
func (a *accessLog) fields(path string) (f map[string]any) {
	a.t.Helper()
	if err := json.Unmarshal([]byte(a.line(path)), &f); err != nil {
		a.t.Fatalf("%s: %v", a.line(path), err)
	}
	return f
}

// counted counts the bytes that a client reads.
type counted struct {
	net.Conn
	n atomic.Int64
}

func (c *counted) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.n.Add(int64(n))
	return n, err
}

var times = regexp.MustCompile(`(seconds":)[0-9]+\.[0-9]{6}|(time":)"20[0-9T:-]{17}\.[0-9]{3}Z"`)

// Each way of serving a request writes the same line, and the line says what the client and the
// site have seen.
func TestAccessLog(t *testing.T) {
	t.Parallel()
	const trace, secret = "0af7651916cd43dd8448eb211c80319c", "4111-1111"
	site := func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("X-Request-Id", "of the site")
		if r.URL.Path == "/long" {
			_, _ = w.Write(make([]byte, 3<<20))
		}
		fmt.Fprint(w, r.Header.Get("X-Request-Id"), " ", r.Header.Get("Traceparent"))
	}
	for _, c := range []struct {
		name, target string
		waits, down  bool
		want         string // from the status on, without bytes
	}{
		{"a page", "/shoes?card=" + secret, false, false, `200,"source":"origin","decision":"active",#"seconds":#,"origin_seconds":#,"origin_connect_seconds":#,"origin_status":200`},
		{"a long answer", "/long", false, false, `200,"source":"origin","decision":"active",#"seconds":#,"origin_seconds":#,"origin_connect_seconds":#,"origin_status":200`},
		{"no site", "/down", false, true, `502,"source":"owr","decision":"active",#"seconds":#,"reason":"connect"`},
		{"a poll", "/wr_check?r=%2F" + secret, true, false, `200,"source":"owr","decision":"queued","position":1,#"seconds":#`},
		{"a page for one who waits", "/shoes", true, false, `302,"source":"owr","decision":"queued","position":1,#"seconds":#`},
		{"the waiting page", "/queue.html", true, false, `200,"source":"owr",#"seconds":#`},
	} {
		for driver := range ways {
			t.Run(c.name+"/"+driver, func(t *testing.T) {
				t.Parallel()
				room, behind := roomtest.New(t, 1), newSite(t, site)
				token, cookie := room.Active(t)
				if c.waits {
					token, cookie = room.Queued(t)
				}
				if c.down {
					behind.Close()
				}
				a, change := logged(t, driver, nil)
				s := serve(t, room, behind.URL, change)
				text := request("GET", c.target, "", append([]string{
					asPage, "Cookie: " + cookie, "User-Agent: \"x\"\ty", "Authorization: Basic " + secret, "X-Request-Id: mine", "traceparent: 00-" + trace + "-b7ad6b7169203331-01",
				}, ways[driver].aside...)...)
				read := &counted{Conn: s.dial().Conn}
				r := newWire(t, read).send("%s", text).mustAnswer("GET")
				id := r.Header.Get("X-Request-Id")
				if len(r.Header["X-Request-Id"]) != 1 || !regexp.MustCompile("^[0-9a-f]{16}$").MatchString(id) {
					t.Errorf("the id is %q", r.Header["X-Request-Id"])
				}
				if told := id + " 00-" + trace + "-b7ad6b7169203331-01"; r.StatusCode == 200 && !c.waits && !strings.HasSuffix(r.text, told) {
					t.Errorf("the site was told %q, want %q", r.text[max(0, len(r.text)-90):], told)
				}
				path, _, _ := strings.Cut(c.target, "?")
				visitor := fmt.Sprintf(`"visitor":"%x",`, token[:4])
				if path == gate.PathQueue {
					visitor = "" // the page is the same for everybody
				}
				tls := ""
				if *secure {
					tls = `"tls":"1.3",`
				}
				want := `{"time":#,"node":"n1","room":"default","request_id":"` + id + `","trace_id":"` + trace + `",` + visitor +
					`"client":"127.0.0.1","method":"GET","host":"shop.test","path":"` + path + `","proto":"HTTP/1.1",` + tls + `"status":` +
					strings.Replace(c.want, ",#", fmt.Sprintf(`,"bytes_in":%d,"bytes_out":%d,`, len(text), read.n.Load()), 1) + `,"ua":"\"x\"\u0009y"}` + "\n"
				line := a.line(path)
				if got := times.ReplaceAllString(line, "$1$2#"); got != want {
					t.Errorf("got  %swant %s", got, want)
				}
				if strings.Contains(line, secret) || strings.Contains(line, token.String()[:8]+"-") {
					t.Errorf("a secret is in the log: %s", line)
				}
			})
		}
	}
}

// An answer that has an end of its own has its line too.
func TestAccessLogOfOtherEnds(t *testing.T) {
	t.Parallel()
	room := roomtest.New(t, 10)
	a, change := logged(t, "loops", func(c *Config) {
		withEvents(c)
		c.MaxBody, c.TrustedProxies = 1000, loopback()
	})
	s := serve(t, room, rawOrigin(t, echo(nil)), change)
	token, cookie := room.Active(t)

	s.askBody("POST", "/upload", strings.Repeat("z", 900), "Cookie: "+cookie)
	if f := a.fields("/upload"); f["method"] != "POST" || f["bytes_in"].(float64) < 900 || f["status"] != 200.0 {
		t.Errorf("an upload: %v", f)
	}
	s.askBody("POST", "/long", strings.Repeat("z", 1001), "Cookie: "+cookie)
	if f := a.fields("/long"); f["status"] != 413.0 || f["reason"] != "body" || f["source"] != "owr" {
		t.Errorf("a body that is too long: %v", f)
	}
	s.ask("GET", "/two", "Host: a.test", "Host: b.test")
	if f := a.fields("/two"); f["status"] != 400.0 || f["reason"] != "Host" {
		t.Errorf("a refused request: %v", f)
	}
	s.ask("GET", "/in-the-host", "Host: ann:hunter2@shop.test")
	if f := a.fields("/in-the-host"); f["status"] != 400.0 || f["host"] != "shop.test" {
		t.Errorf("a password before the host: %v", f)
	}
	s.ask("GET", "/behind#hunter2")
	if f := a.fields("/behind"); f["status"] != 400.0 {
		t.Errorf("a fragment: %v", f)
	}
	s.ask("GET", "/given", "Cookie: "+cookie, "X-Request-Id: from-the-proxy", "X-Forwarded-For: 203.0.113.7")
	if f := a.fields("/given"); f["request_id"] != "from-the-proxy" || f["client"] != "203.0.113.7" {
		t.Errorf("a request by way of a trusted proxy: %v", f)
	}

	_, waiting := room.Queued(t)
	events := s.listen("loops", waiting)
	if f := a.fields(gate.PathEvents); f["status"] != 200.0 || f["decision"] != "queued" {
		t.Errorf("an event stream: %v", f)
	}
	events.Close()

	w, _ := s.upgrade("/ws", cookie, "")
	w.echo(strings.Repeat("e", 5000))
	room.Set(token, queue.View{}) // an operator takes the slot back
	if f := a.fields("/ws"); f["status"] != 101.0 || f["reason"] != "evicted" || f["bytes_in"].(float64) < 5000 || f["bytes_out"].(float64) < 5000 {
		t.Errorf("a tunnel: %v", f)
	}
}

// A client that is gone before the answer has its line, and so has a request that was sent twice.
func TestAccessLogOfBrokenConnections(t *testing.T) {
	t.Parallel()
	for driver := range ways {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			arrived, hangs := make(chan struct{}, 1), atomic.Bool{}
			site := rawOrigin(t, func(c net.Conn) {
				buf, answered := make([]byte, 4096), false
				for {
					n, err := c.Read(buf)
					switch {
					case err != nil:
						return
					case bytes.HasPrefix(buf[:n], []byte("GET /silent")):
						arrived <- struct{}{}
						hangs.Store(true)
					case bytes.HasPrefix(buf[:n], []byte("GET /twice")) && answered:
						return // as if the connection had been idle for too long
					default:
						answered = true
						_, _ = io.WriteString(c, "HTTP/1.1 204 No Content\r\n\r\n")
					}
				}
			})
			room := roomtest.New(t, 10)
			a, change := logged(t, driver, func(c *Config) { c.Loops = cmp.Or(c.Loops, 1) }) // one has the idle connection
			s := serve(t, room, site, change)
			_, cookie := room.Active(t)
			lines := append([]string{"Cookie: " + cookie}, ways[driver].aside...)
			s.ask("GET", "/first", lines...)
			s.ask("GET", "/twice", lines...)
			if f := a.fields("/twice"); f["retry"] != true || f["status"] != 204.0 {
				t.Errorf("sent twice: %v", f)
			}
			w := s.dial().send("%s", request("GET", "/silent", "", lines...))
			<-arrived
			_ = w.Close()
			if f := a.fields("/silent"); f["status"] != 499.0 || f["reason"] != "client_gone" {
				t.Errorf("a client that is gone: %v", f)
			}
		})
	}
}

// With a share of 0, only what an operator wants to know has a line.
func TestAccessLogSample(t *testing.T) {
	room, site := roomtest.New(t, 10), newSite(t, nil)
	a, change := logged(t, "loops", func(c *Config) { c.Access.Sample, c.Gate.VisitorRPS = 0, 2 })
	s := serve(t, room, site.URL, change)
	_, cookie := room.Active(t)
	for range 5 { // the burst is four
		s.ask("GET", "/often", "Cookie: "+cookie)
	}
	if f := a.fields("/often"); f["status"] != 429.0 || f["decision"] != "limited" {
		t.Errorf("over a limit: %v", f)
	}
	site.Server.Close()
	_, cookie = room.Active(t)
	s.ask("GET", "/down", "Cookie: "+cookie)
	if a.fields("/down"); strings.Count(a.String(), "\n") != 2 {
		t.Errorf("there are more lines:\n%s", a.String())
	}
}
