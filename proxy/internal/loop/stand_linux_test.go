package loop

import (
	"bufio"
	"bytes"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"runtime"
	"runtime/debug"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sys/unix"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/internal/conns"
	"github.com/openwaitingroom/owr/proxy/internal/dispatch"
	"github.com/openwaitingroom/owr/proxy/origin"
	"github.com/openwaitingroom/owr/proxy/page"
	"github.com/openwaitingroom/owr/proxy/push"
	"github.com/openwaitingroom/owr/proxy/roomtest"
)

const patience = 20 * time.Second

// A stand is a loop whose turns a test takes, in front of a site.
type stand struct {
	*loop
	t   *testing.T
	log bytes.Buffer
}

func newStand(t *testing.T, room *roomtest.Room, answer http.HandlerFunc) *stand {
	t.Helper()
	site := httptest.NewServer(answer)
	t.Cleanup(site.Close)
	s, registry := &stand{t: t}, prometheus.NewRegistry()
	g := &Group{Config: Config{
		Log: slog.New(slog.NewTextHandler(&s.log, nil)), Base: t.Context(), Work: new(sync.WaitGroup),
		Push:      must(push.New(push.Config{}, time.Now(), registry)),
		MaxHeader: 16 << 10, HeaderTimeout: time.Minute, StallTimeout: time.Minute, IdleTimeout: time.Minute,
		HandOver: func(_ Conn, unread []byte) { t.Errorf("handed over: %q", unread) },
		Panicked: func(r any) { t.Errorf("panic: %v\n%s", r, debug.Stack()) },
	}}
	g.Dispatcher = must(dispatch.New(
		dispatch.Config{Log: g.Log, Registerer: registry, Push: g.Push, MayDial: func(*origin.Pool) bool { return true }},
		dispatch.RoomConfig{
			Name:   dispatch.DefaultRoom,
			Gate:   gate.Config{Room: room, Cluster: room, CookieName: "wr_token", HTTPS: gate.HTTPSAuto, Bind: gate.BindOff, DecisionTimeout: patience},
			Page:   page.Config{MainURL: "/", QueueMode: page.ModeRedirect, QueueStatus: 503, PollMin: time.Second, PollMax: time.Second},
			Origin: origin.Config{URL: must(url.Parse(site.URL)), ConnectTimeout: patience, Timeout: patience},
		}))
	g.Count = &conns.Count{Limited: g.Dispatcher.CountLimit, Gauge: prometheus.NewGauge(prometheus.GaugeOpts{Name: "open"})}
	s.loop = must(newLoop(g, 0))
	g.all = []*loop{s.loop}
	t.Cleanup(func() {
		s.cutOff()
		g.Work.Wait()
		s.turn(0)
		s.stop()
		s.close()
	})
	return s
}

func empty(http.ResponseWriter, *http.Request) {}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func eventually(t *testing.T, what string, ok func() bool) {
	t.Helper()
	for deadline := time.Now().Add(patience); !ok(); <-time.After(time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("not within %v: %s", patience, what)
		}
	}
}

// A visitor is the far end of a client's connection.
type visitor struct {
	net.Conn
	br   *bufio.Reader
	near *client
}

// comes returns a connection that the loop has just taken in.
func (s *stand) comes() *visitor {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	defer listener.Close()
	far := must(net.Dial("tcp", listener.Addr().String()))
	s.t.Cleanup(func() { far.Close() })
	far.SetDeadline(time.Now().Add(3 * patience))
	near := must(listener.Accept())
	defer near.Close()
	fd := must(dupOf(near.(*net.TCPConn)))
	s.welcome(fd, netip.Addr{}, s.loop)
	return &visitor{far, bufio.NewReader(far), s.files[fd].client}
}

// get returns when the request has arrived.
func (v *visitor) get(target string, lines ...string) {
	must(io.WriteString(v, roomtest.Request("GET", target, "", lines...)))
	for !readable(v.near.fd) {
		runtime.Gosched()
	}
}

func readable(fd int) bool { return must(unix.IoctlGetInt(fd, unix.SIOCINQ)) > 0 }

// has reports whether something has come for the visitor, without waiting.
func (v *visitor) has() (some bool) {
	must(v.Conn.(*net.TCPConn).SyscallConn()).Control(func(fd uintptr) { some = readable(int(fd)) })
	return some
}

type reply struct {
	*http.Response
	text string
}

func (v *visitor) answer() reply {
	r := must(http.ReadResponse(v.br, nil))
	defer r.Body.Close()
	return reply{r, string(must(io.ReadAll(r.Body)))}
}
