package proxy

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"

	"github.com/openwaitingroom/owr/internal/certs/certstest"
	"github.com/openwaitingroom/owr/internal/metric"
	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/internal/dispatch"
	"github.com/openwaitingroom/owr/proxy/origin"
	"github.com/openwaitingroom/owr/proxy/page"
	"github.com/openwaitingroom/owr/proxy/roomtest"
)

// patience ends a wait for something that is stuck. It is no bound on speed.
const patience = 20 * time.Second

// A stand is a server, its room, and the way to talk to it.
type stand struct {
	*Server
	t    testing.TB
	room *roomtest.Room
	addr string
	log  *lockedBuffer

	metrics prometheus.Gatherer
}

// metric returns the value of a counter or a gauge: the sum of all series that have these values
// among their labels.
func (s *stand) metric(name string, labels ...string) float64 {
	s.t.Helper()
	families, err := s.metrics.Gather()
	if err != nil {
		s.t.Fatal(err)
	}
	sum := 0.0
	for _, f := range families {
		if f.GetName() != name {
			continue
		}
		for _, m := range f.GetMetric() {
			all := true
			for _, label := range labels {
				all = all && slices.ContainsFunc(m.GetLabel(), func(l *dto.LabelPair) bool { return l.GetValue() == label })
			}
			if all {
				sum += m.GetCounter().GetValue() + m.GetGauge().GetValue()
			}
		}
		return sum
	}
	if metric.RowOf(name) == nil {
		s.t.Fatalf("no metric %s", name)
	}
	return 0 // nothing has been counted
}

// testConfig has the defaults of package settings.
func testConfig(t testing.TB, room *roomtest.Room, site string, changes ...func(*Config)) Config {
	t.Helper()
	c := Config{
		Gate: gate.Config{
			Room: room, Cluster: room, CookieName: "wr_token", CookieSameSite: gate.SameSiteLax, CookiePartitioned: gate.PartitionedAuto, HTTPS: gate.HTTPSAuto,
			Preflight: gate.PreflightPass, Bind: gate.BindOff, PowBits: 18, PowWait: 30 * time.Second, DecisionTimeout: 3 * time.Second,
		},
		Page: page.Config{
			MainURL: "/", FrameAncestors: "'self'", QueueMode: page.ModeRedirect, QueueStatus: 503, PollMin: 2 * time.Second, PollMax: 30 * time.Second,
		},
		Origin:    origin.Config{URL: mustURL(t, site), ConnectTimeout: 5 * time.Second, Timeout: time.Minute},
		MaxHeader: 16 << 10, HeaderTimeout: 10 * time.Second, StallTimeout: 30 * time.Second, IdleTimeout: time.Minute, TunnelKeepsSlot: TunnelKeepsSlotOn,
	}
	for _, change := range changes {
		change(&c)
	}
	return c
}

// serve starts a Server in front of an origin and ends it with the test. The function before
// changes it is changed while nothing reads it.
func serve(t testing.TB, room *roomtest.Room, origin string, change func(*Config), before ...func(*Server)) *stand {
	t.Helper()
	log, registry := &lockedBuffer{}, prometheus.NewRegistry()
	cfg := testConfig(t, room, origin)
	// No time-out closes a connection within the patience, unless the test sets one.
	cfg.Gate.DecisionTimeout, cfg.HeaderTimeout, cfg.Logger, cfg.Registerer = time.Second, time.Minute, textLogger(log), registry
	if *goroutines {
		withoutLoops(&cfg)
	}
	if *secure {
		cfg.TLS = ownTLS(t)
	}
	if change != nil {
		change(&cfg)
	}
	s, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	for _, prepare := range before {
		prepare(s)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	served := make(chan error, 1)
	go func() { served <- s.Serve(l) }()
	st := &stand{Server: s, t: t, room: room, addr: l.Addr().String(), log: log, metrics: registry}
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		if err := s.Shutdown(ctx); err != nil && !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("shutdown: %v", err)
		}
		if err := <-served; err != nil && !errors.Is(err, errShutDown) { // a test may end before its server has begun
			t.Errorf("serve: %v", err)
		}
		if text := log.String(); strings.Contains(text, "defect in owr") {
			t.Errorf("a handler panicked:\n%s", text)
		}
	})
	return st
}

// withoutLoops is for tests that look at what the goroutines share.
func withoutLoops(c *Config) { c.Loops = -1 }

func textLogger(w io.Writer) *slog.Logger {
	return slog.New(slog.NewTextHandler(w, &slog.HandlerOptions{Level: slog.LevelDebug}))
}

type lockedBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (b *lockedBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.b.Write(p)
}

func (b *lockedBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.b.String()
}

// A seen is one request as an origin saw it.
type seen struct {
	method, target, host string
	header               http.Header
	body                 string
	err                  error // of reading the body
}

// A site is an origin that remembers.
type site struct {
	*httptest.Server
	mu   sync.Mutex
	hits []seen
}

// newSite starts an origin; answer may be nil.
func newSite(t testing.TB, answer http.HandlerFunc) *site {
	t.Helper()
	s := &site{}
	s.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := seen{method: r.Method, target: r.RequestURI, host: r.Host, header: r.Header.Clone()}
		if answer == nil {
			body, err := io.ReadAll(r.Body)
			h.body, h.err = string(body), err
		}
		s.mu.Lock()
		s.hits = append(s.hits, h)
		s.mu.Unlock()
		w.Header().Set("X-Origin", "1")
		if answer != nil {
			answer(w, r)
			return
		}
		fmt.Fprintf(w, "%s %s %d", r.Method, r.URL.Path, len(h.body))
	}))
	s.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)
	t.Cleanup(s.Close)
	return s
}

func (s *site) seen() []seen {
	s.mu.Lock()
	defer s.mu.Unlock()
	return append([]seen(nil), s.hits...)
}

func (s *site) last(t testing.TB) seen {
	t.Helper()
	all := s.seen()
	if len(all) == 0 {
		t.Fatal("the origin has seen no request")
	}
	return all[len(all)-1]
}

// rawOrigin is an origin that does to each connection what a test says.
func rawOrigin(t testing.TB, serve func(net.Conn)) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var wg sync.WaitGroup
	var mu sync.Mutex
	open := make(map[net.Conn]bool)
	wg.Go(func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			mu.Lock()
			open[c] = true
			mu.Unlock()
			wg.Go(func() {
				defer c.Close()
				serve(c)
			})
		}
	})
	t.Cleanup(func() {
		_ = l.Close()
		mu.Lock()
		for c := range open {
			_ = c.Close()
		}
		mu.Unlock()
		wg.Wait()
	})
	return "http://" + l.Addr().String()
}

// answers makes a rawOrigin's function of bytes: it reads one head and body-less request after
// the other and answers each with text; then it closes, or waits for the other side.
func answers(text string, closes bool) func(net.Conn) {
	return func(c net.Conn) {
		br := bufio.NewReader(c)
		for {
			r, err := http.ReadRequest(br)
			if err != nil {
				return
			}
			_, _ = io.Copy(io.Discard, r.Body)
			if _, err := io.WriteString(c, text); err != nil || closes {
				return
			}
		}
	}
}

// A wire is one client connection, byte by byte.
type wire struct {
	net.Conn
	t  testing.TB
	br *bufio.Reader
}

func (s *stand) dial() *wire {
	s.t.Helper()
	return s.greet(s.dialPlain())
}

// dialPlain is for what goes ahead of TLS; greet goes on from there.
func (s *stand) dialPlain() *wire {
	s.t.Helper()
	c, err := net.Dial("tcp", s.addr)
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { _ = c.Close() })
	return newWire(s.t, c)
}

func (s *stand) greet(w *wire) *wire {
	if s.tls == nil {
		return w
	}
	return newWire(s.t, tls.Client(w.Conn, clientTLS()))
}

// testCA signs for all tests of this process: keys take time.
var testCA = sync.OnceValues(func() (*certstest.CA, tls.Certificate) {
	ca := certstest.NewCA(&lasting{}, "tests of the proxy")
	return ca, ca.Issue(nil, "shop.test", "127.0.0.1").TLS()
})

// lasting is a testing.TB for what outlives one test. Only its Fatal is used.
type lasting struct{ testing.TB }

func (*lasting) Helper()           {}
func (*lasting) Fatal(args ...any) { panic(fmt.Sprint(args...)) }

func ownTLS(t testing.TB) *tls.Config {
	t.Helper()
	_, pair := testCA()
	return &tls.Config{Certificates: []tls.Certificate{pair}}
}

func clientTLS() *tls.Config {
	ca, _ := testCA()
	return &tls.Config{RootCAs: ca.Pool(), ServerName: "shop.test"}
}

// plainOnly is for tests of what is not there with TLS.
func plainOnly(t testing.TB) {
	t.Helper()
	if *secure {
		t.Skip("not with TLS")
	}
}

// ownScheme is the scheme of a visitor that comes without a proxy.
func ownScheme() string {
	if *secure {
		return "https"
	}
	return "http"
}

// closeWrite ends the client's side.
func (w *wire) closeWrite() {
	w.t.Helper()
	if err := w.Conn.(interface{ CloseWrite() error }).CloseWrite(); err != nil {
		w.t.Fatal(err)
	}
}

func newWire(t testing.TB, c net.Conn) *wire {
	_ = c.SetDeadline(time.Now().Add(patience))
	return &wire{c, t, bufio.NewReader(c)}
}

func (w *wire) send(format string, args ...any) *wire {
	w.t.Helper()
	text := format
	if len(args) > 0 {
		text = fmt.Sprintf(format, args...)
	}
	if _, err := io.WriteString(w.Conn, text); err != nil {
		w.t.Logf("send: %v", err)
	}
	return w
}

// A reply is a whole response.
type reply struct {
	*http.Response
	text string
}

// String keeps a failure to one line, also where the body is a whole page.
func (r reply) String() string {
	if r.Response == nil {
		return "no response"
	}
	return fmt.Sprintf("%d %.200q", r.StatusCode, r.text)
}

// answer reads one response to a request of that method.
func (w *wire) answer(method string) (reply, error) {
	r, err := http.ReadResponse(w.br, &http.Request{Method: method})
	if err != nil {
		return reply{}, err
	}
	defer r.Body.Close()
	body, err := io.ReadAll(r.Body)
	return reply{r, string(body)}, err
}

func (w *wire) mustAnswer(method string) reply {
	w.t.Helper()
	r, err := w.answer(method)
	if err != nil {
		w.t.Fatalf("no answer: %v", err)
	}
	_ = w.SetDeadline(time.Now().Add(patience)) // for the next one
	return r
}

// ended reports whether the server has closed the connection.
func (w *wire) ended() bool {
	_, err := w.br.ReadByte()
	return err != nil && !errors.Is(err, context.DeadlineExceeded) && !isTimeout(err)
}

func isTimeout(err error) bool {
	var n net.Error
	return errors.As(err, &n) && n.Timeout()
}

// ask makes one request on a connection of its own. lines are header lines besides Host.
func (s *stand) ask(method, target string, lines ...string) reply {
	s.t.Helper()
	return s.askBody(method, target, "", lines...)
}

func (s *stand) askBody(method, target, body string, lines ...string) reply {
	s.t.Helper()
	w := s.dial()
	defer w.Close()
	w.send("%s", request(method, target, body, lines...))
	return w.mustAnswer(method)
}

func request(method, target, body string, lines ...string) string {
	return roomtest.Request(method, target, body, lines...)
}

// ours returns the value of the cookie that a response sets, or "".
func (r reply) ours() string {
	for _, c := range r.Cookies() {
		if c.Name == "wr_token" {
			return c.Value
		}
	}
	return ""
}

// eventually polls until ok or the patience has run out.
func eventually(t testing.TB, what string, ok func() bool) {
	t.Helper()
	deadline := time.Now().Add(patience)
	for !ok() {
		if time.Now().After(deadline) {
			t.Fatalf("not within %v: %s", patience, what)
		}
		<-time.After(5 * time.Millisecond)
	}
}

func mustURL(t testing.TB, text string) *url.URL {
	t.Helper()
	u, err := url.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return u
}

func tcpAddr(t testing.TB, text string) net.Addr {
	t.Helper()
	a, err := net.ResolveTCPAddr("tcp", text)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

// first returns the default room.
func (s *Server) first() *dispatch.Room { return s.dispatcher.Rooms()[0] }
