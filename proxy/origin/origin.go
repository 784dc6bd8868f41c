// Package origin is the site behind the proxy: the connections to it, the header lines in both
// directions, and what is done when it does not answer.
package origin

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"maps"
	"net"
	"net/url"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/openwaitingroom/owr/internal/flow"
	"github.com/openwaitingroom/owr/proxy/http1"
)

// An Fault is the reason why the origin did not answer properly. The metrics use these names.
type Fault string

// The faults.
const (
	FaultConnect Fault = "connect" // no connection
	FaultTimeout Fault = "timeout" // no byte in time
	FaultClosed  Fault = "closed"  // the connection ended before the response's head
	FaultAnswer  Fault = "answer"  // the bytes were not an HTTP response
	FaultCut     Fault = "cut"     // the response ended before its body did
	faultFiles   Fault = "files"   // this node has no descriptor for a connection

	// FaultHeaderName and the next ones: an HTTP response arrived, but one of its header lines
	// cannot be read. The log names the line.
	FaultHeaderName   = Fault(http1.BadName)
	FaultHeaderFold   = Fault(http1.BadFold)
	FaultHeaderLine   = Fault(http1.BadLine)
	FaultHeaderLength = Fault(http1.BadLength)
)

var originFaults = [...]Fault{
	FaultConnect, FaultTimeout, FaultClosed, FaultAnswer, FaultCut, faultFiles,
	FaultHeaderName, FaultHeaderFold, FaultHeaderLine, FaultHeaderLength,
}

// Unreadable reports whether the origin sent something that is not a valid response.
func (f Fault) Unreadable() bool {
	switch f {
	case FaultAnswer, FaultHeaderName, FaultHeaderFold, FaultHeaderLine, FaultHeaderLength:
		return true
	}
	return false
}

// An Error is a fault with the error that caused it.
type Error struct {
	Fault Fault
	Err   error
}

func (e *Error) Error() string { return "origin: " + string(e.Fault) + ": " + e.Err.Error() }
func (e *Error) Unwrap() error { return e.Err }

// Status returns the HTTP status that the visitor gets.
func (e *Error) Status() int {
	switch e.Fault {
	case FaultTimeout:
		return 504
	case faultFiles:
		return 503
	}
	return 502
}

// How long a connection may be idle, how old it may be, and how many may be idle.
const (
	MaxIdle      = 4 * time.Second  // below the 5 s after which many origins hang up
	MaxAge       = 60 * time.Second // limits how long a changed address stays unnoticed under load
	MaxIdleConns = 512
)

// An Config says where the site behind the proxy is.
type Config struct {
	URL *url.URL // http or https, a host, an optional port, and nothing else
	// TLS is for an https origin. Default: the system's roots, and the origin's name.
	TLS            *tls.Config
	ConnectTimeout time.Duration // for name lookup, TCP and TLS together
	Timeout        time.Duration // to the first byte of the response and between two
}

// MayRepeat reports whether a request without a body may be sent a second time after the origin has
// closed its connection without a single byte of an answer. The method must change nothing. The
// connection must have been used before: the origin may have closed it just before the request
// came.
func MayRepeat(method []byte, reused bool) bool { return reused && Repeatable(method) }

// Repeatable reports whether a request with that method changes nothing.
func Repeatable(method []byte) bool {
	switch string(method) {
	case "GET", "HEAD", "OPTIONS":
		return true
	}
	return false
}

// A waiter is the client of a request that is at the origin. The goroutine that reads from the
// origin calls it.
type waiter interface {
	// look is called when the origin has been silent for LookEvery. An error ends the request.
	Look(now time.Time) error
	// moved is called when the origin has sent something.
	Moved()
	// during calls look regularly while the request waits for something other than a read from the
	// origin. The context ends when look returns an error, which is its cause. The caller must call
	// stop.
	During(context.Context) (_ context.Context, stop func())
}

// LookEvery is how often a request that waits for its origin checks that its client is still there.
// A quick answer needs no check.
const LookEvery = 500 * time.Millisecond

// ErrClientGone ends a request whose client is gone.
var ErrClientGone = errors.New("the client is gone")

var errNoDescriptors = errors.New("no descriptor is free for it")

// Pool is the site behind the proxy: its address, and the connections to it.
type Pool struct {
	host    string // for requests that name none
	cookie  string // the name of owr's cookie, which the origin does not get
	bad     *complaint
	address string // host:port; the host is resolved at every dial
	Tls     *tls.Config
	connect time.Duration
	timeout time.Duration
	metrics *originMetrics
	log     *slog.Logger
	reach   reach
	May     func() bool // reports whether a connection may be made; nil: always
	retired atomic.Bool
	Traffic *Traffic // counts the bytes of its connections; set before the first one

	mu   sync.Mutex
	all  map[*Conn]struct{}
	idle []*Conn // the most recently used one is last
	pins map[*pin]struct{}
}

// New returns an origin without connections. cookie is the name of owr's cookie. The error is
// about metrics that registerer has already.
func New(cfg Config, cookie string, log *slog.Logger, registerer prometheus.Registerer) (*Pool, error) {
	m, err := newOriginMetrics(registerer)
	if err != nil {
		return nil, err
	}
	o := &Pool{
		host: cfg.URL.Host, cookie: cookie, bad: newComplaint(log),
		Traffic: new(Traffic), address: backendAddress(cfg.URL), connect: cfg.ConnectTimeout, timeout: cfg.Timeout, metrics: m, log: log,
		all: make(map[*Conn]struct{}), pins: make(map[*pin]struct{}),
	}
	if cfg.URL.Scheme == "https" {
		o.Tls = &tls.Config{MinVersion: tls.VersionTLS12}
		if cfg.TLS != nil {
			o.Tls = cfg.TLS.Clone()
		}
		if o.Tls.ServerName == "" {
			o.Tls.ServerName = cfg.URL.Hostname()
		}
		o.Tls.MinVersion = max(o.Tls.MinVersion, tls.VersionTLS12)
		o.Tls.NextProtos = []string{"http/1.1"}
		o.Tls.ClientSessionCache = tls.NewLRUClientSessionCache(0)
	}
	return o, nil
}

func backendAddress(u *url.URL) string {
	port := u.Port()
	if port == "" {
		port = "80"
		if u.Scheme == "https" {
			port = "443"
		}
	}
	return net.JoinHostPort(u.Hostname(), port)
}

// Traffic counts the bytes that goroutines read from the origin and write to it, without TLS.
type Traffic struct{ In, Out atomic.Int64 }

// An Conn is one connection to the origin. One request uses it at a time.
type Conn struct {
	net.Conn          // TCP, or TLS over TCP
	raw      net.Conn // the TCP connection
	origin   *Pool
	Reader   *bufio.Reader
	Timeout  time.Duration
	born     time.Time
	idleFrom time.Time
	Reused   bool
	unread   []byte // what an event loop has read

	reading, writing flow.Deadline
	probe            *probe
	waits            waiter // the current request; nil: nobody checks on its client
	pin              *pin   // the client that alone may use it; nil: any client may

	// patient is set while a request body is being sent. Until its end nobody can expect the
	// response, so reads have no time-out. The code that clears patient also sets a time-out.
	patient atomic.Bool
	until   atomic.Int64 // when the time-out ends, Unix nanoseconds; not valid while patient
}

// Read fails when the origin has sent nothing for the whole time-out, or when the client is gone.
func (c *Conn) Read(p []byte) (int, error) {
	if len(c.unread) > 0 {
		n := copy(p, c.unread)
		c.unread = c.unread[n:]
		return n, nil
	}
	n, err := c.read(p)
	c.origin.Traffic.In.Add(int64(n))
	return n, err
}

func (c *Conn) read(p []byte) (int, error) {
	w := c.waits
	if w == nil {
		if !c.patient.Load() {
			if err := c.reading.Move(c.Timeout, c.Conn.SetReadDeadline); err != nil {
				return 0, err
			}
		}
		return c.Conn.Read(p)
	}
	now := time.Now()
	if !c.patient.Load() {
		c.until.Store(now.Add(c.Timeout).UnixNano())
	}
	for {
		if err := c.untilLook(now); err != nil {
			return 0, err
		}
		n, err := c.Conn.Read(p)
		if n > 0 || !errors.Is(err, os.ErrDeadlineExceeded) {
			w.Moved()
			return n, err
		}
		now = time.Now()
		if !c.patient.Load() && now.UnixNano() >= c.until.Load() {
			return 0, err
		}
		if err := w.Look(now); err != nil {
			return 0, err
		}
	}
}

// untilLook sets the deadline of the next read: the time of the next check on the client, or the
// time-out if that is earlier. Like move, it keeps an existing deadline that is close enough. A
// deadline that comes too early only costs one more round.
func (c *Conn) untilLook(now time.Time) error {
	at := now.Add(LookEvery)
	latest := at
	if !c.patient.Load() {
		if until := time.Unix(0, c.until.Load()); until.Before(at) {
			at, latest = until, until.Add(c.Timeout/8)
		}
	}
	return c.reading.Within(now.Add(LookEvery/2), latest, at, c.Conn.SetReadDeadline)
}

// Write fails when the origin has taken no bytes for the whole time-out.
func (c *Conn) Write(p []byte) (n int, err error) {
	if c.Conn != c.raw {
		n, err = c.Conn.Write(p) // flow.Conn sets the deadlines
	} else {
		n, err = flow.Write(c.Conn, &c.writing, p, c.Timeout, &flow.Rate{})
	}
	c.origin.Traffic.Out.Add(int64(n))
	return n, err
}

// CloseWrite closes our side of a tunnel.
func (c *Conn) CloseWrite() error {
	if half, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return nil
}

// WaitFor makes w the client that waits for the next reads. nil: nobody checks on a client.
func (c *Conn) WaitFor(w waiter) { c.waits = w }

// Cut closes the connection at once, also while other goroutines use it.
func (c *Conn) Cut() { _ = c.raw.Close() }

// Pinned reports whether only one client may use the connection.
func (c *Conn) Pinned() bool { return c.pin != nil }

// Wait removes the time-out of reads while a request body is being sent.
func (c *Conn) Wait() {
	c.reading.Forget()
	_ = c.Conn.SetReadDeadline(time.Time{})
	c.patient.Store(true)
}

// Hurry ends wait: from now on the origin has d for its next byte.
func (c *Conn) Hurry(d time.Duration) {
	c.until.Store(time.Now().Add(d).UnixNano()) // a running read sees it at its next check
	c.patient.Store(false)
}

// Get returns a connection for a request. It prefers an idle one, unless fresh is set. A pinned
// client gets its own connection.
func (o *Pool) Get(ctx context.Context, fresh bool, client *Login, w waiter) (*Conn, error) {
	if p := client.at(o); p != nil {
		return p.connFor(ctx, fresh, w)
	}
	for !fresh {
		c := o.popIdle()
		if c == nil {
			break
		}
		if now := time.Now(); now.Sub(c.born) < MaxAge && now.Sub(c.idleFrom) < MaxIdle && !c.probe.stale() {
			c.Reused = true
			c.attach()
			c.waits = w
			return c, nil
		}
		o.Discard(c)
	}
	return o.dial(ctx, w)
}

func (o *Pool) popIdle() *Conn {
	o.mu.Lock()
	defer o.mu.Unlock()
	n := len(o.idle) - 1
	if n < 0 {
		return nil
	}
	c := o.idle[n]
	o.idle[n] = nil
	o.idle = o.idle[:n]
	return c
}

// dial makes a connection for a request. It resolves the name each time, so it follows a changed
// address.
func (o *Pool) dial(ctx context.Context, w waiter) (*Conn, error) {
	ctx, stop := w.During(ctx)
	raw, conn, err := o.Dial(ctx)
	stop()
	if err != nil {
		return nil, err
	}
	c := o.newConn(raw, conn, time.Now())
	c.waits = w
	return c, nil
}

// Dial makes a TCP connection, with TLS over it if the origin uses TLS. originConns counts
// the connection from the start; the code that closes the connection must also decrement
// originConns.
func (o *Pool) Dial(ctx context.Context) (raw, conn net.Conn, err error) {
	o.metrics.conns.Inc()
	made := false
	defer func() {
		if made {
			return
		}
		o.metrics.conns.Dec()
		if raw != nil { // only after a panic: errors have already closed raw
			_ = raw.Close()
		}
	}()
	if o.May != nil && !o.May() {
		return nil, nil, &Error{faultFiles, errNoDescriptors}
	}
	ctx, cancel := context.WithTimeout(ctx, o.connect)
	defer cancel()
	if raw, err = (&net.Dialer{}).DialContext(ctx, "tcp", o.address); err != nil {
		return nil, nil, o.noConnection(ctx, err)
	}
	conn = raw
	if o.Tls != nil {
		secure := tls.Client(flow.NewConn(raw, o.timeout, flow.Rate{}), o.Tls)
		if err := secure.HandshakeContext(ctx); err != nil {
			_ = raw.Close()
			return nil, nil, o.noConnection(ctx, err)
		}
		conn = secure
	}
	o.attempted(nil)
	made = true
	return raw, conn, nil
}

// Open returns how many connections are open. It counts those that are being made.
func (o *Pool) Open() int64 { return o.metrics.conns.n.Load() }

// Busy returns how many connections serve a request.
func (o *Pool) Busy() int {
	o.mu.Lock()
	defer o.mu.Unlock()
	return len(o.all) - len(o.idle)
}

// Lost records that a connection is closed that connection has returned and that adopt has not
// taken.
func (o *Pool) Lost() { o.metrics.conns.Dec() }

func (o *Pool) newConn(raw, conn net.Conn, born time.Time) *Conn {
	c := &Conn{Conn: conn, raw: raw, origin: o, Timeout: o.timeout, born: born, probe: newProbe(raw)}
	c.attach()
	o.mu.Lock()
	o.all[c] = struct{}{}
	o.mu.Unlock()
	return c
}

// Adopt takes over a connection from an event loop, with the bytes that the loop has read and not
// forwarded. originConns counts the connection already.
//
// Deprecated: event loops finish the requests that they begin.
func (o *Pool) Adopt(conn net.Conn, born time.Time, unread []byte) *Conn {
	c := o.newConn(conn, conn, born)
	c.unread = append(c.unread, unread...)
	return c
}

// noConnection returns the error for a connection that could not be made.
func (o *Pool) noConnection(ctx context.Context, err error) error {
	if errors.Is(context.Cause(ctx), ErrClientGone) {
		return ErrClientGone
	}
	o.attempted(err)
	return &Error{FaultConnect, err}
}

var originReaders = sync.Pool{New: func() any { return bufio.NewReaderSize(nil, http1.MaxResponseHead) }}

// attach gives the connection a reader for the time that a request uses it.
func (c *Conn) attach() {
	c.Reader = originReaders.Get().(*bufio.Reader)
	c.Reader.Reset(c)
}

func (c *Conn) detach() {
	c.waits = nil
	if c.Reader != nil {
		c.Reader.Reset(nil)
		originReaders.Put(c.Reader)
		c.Reader = nil
	}
}

// Put keeps a connection for the next request. The caller must have read the whole response, and
// nothing after it.
func (o *Pool) Put(c *Conn) {
	if c.Reader.Buffered() > 0 || c.patient.Load() {
		o.Discard(c)
		return
	}
	if c.pin != nil {
		c.pin.keep(c)
		return
	}
	c.detach()
	c.idleFrom = time.Now()
	o.mu.Lock()
	_, ours := o.all[c] // false if CloseAll has run
	keep := ours && !o.retired.Load() && len(o.idle) < MaxIdleConns
	if keep {
		o.idle = append(o.idle, c)
	}
	o.mu.Unlock()
	if !keep {
		o.Discard(c)
	}
}

// Discard closes a connection that get or dial returned. No goroutine may be reading from it.
func (o *Pool) Discard(c *Conn) {
	o.mu.Lock()
	_, ours := o.all[c]
	delete(o.all, c)
	o.mu.Unlock()
	if secure, ok := c.Conn.(*tls.Conn); ok {
		secure.NetConn().(*flow.Conn).Finish(flow.LastWords)
	}
	_ = c.Conn.Close()
	if ours {
		o.metrics.conns.Dec()
	}
	c.detach()
}

// Sweep closes connections that have been idle for too long. It has to be called about once a
// second.
func (o *Pool) Sweep() {
	var old []*Conn
	o.mu.Lock()
	for len(o.idle) > 0 && time.Since(o.idle[0].idleFrom) >= MaxIdle {
		old = append(old, o.idle[0])
		o.idle = o.idle[1:]
	}
	o.mu.Unlock()
	for _, c := range old {
		o.Discard(c)
	}
}

// Retire ends a pool that no new request uses. Its idle connections close at once, and the others
// after their requests. A request that began before may still get a new connection.
func (o *Pool) Retire() {
	o.retired.Store(true)
	o.mu.Lock()
	idle, pins := o.idle, slices.Collect(maps.Keys(o.pins))
	o.idle = nil
	o.mu.Unlock()
	for _, c := range idle {
		o.Discard(c)
	}
	for _, p := range pins {
		p.end()
	}
}

// Retired reports whether Retire has been called.
func (o *Pool) Retired() bool { return o.retired.Load() }

// CloseAll closes every connection. Requests that still use one end with an error.
func (o *Pool) CloseAll() {
	o.mu.Lock()
	defer o.mu.Unlock()
	for c := range o.all {
		_ = c.raw.Close()
	}
	for range o.all {
		o.metrics.conns.Dec()
	}
	clear(o.all)
	o.idle = nil
}

// AsError turns an error of a read from the origin into an Error. ended is the fault to
// use when the connection is over.
func AsError(err error, ended Fault) *Error {
	var known *Error
	var header *http1.HeaderError
	switch {
	case errors.As(err, &known):
		return known
	case errors.As(err, &header):
		return &Error{Fault(header.Fault), err}
	case errors.Is(err, os.ErrDeadlineExceeded):
		return &Error{FaultTimeout, err}
	case errors.As(err, new(http1.ResponseError)):
		return &Error{FaultAnswer, err}
	}
	return &Error{ended, err}
}
