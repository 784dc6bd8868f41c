// Package proxy is owr's public side. For every request it decides whether the visitor may pass. It
// forwards the request of a visitor that may pass to the origin, and tells the others their place
// in the queue.
//
// The decision reads this node's replica of the queue. It waits for the cluster only when the
// visitor's state has to change (package gate). Everything that is forwarded is streamed.
//
// Package dispatch decides, and two drivers move the bytes. This package holds the one built on
// fasthttp, which serves every request. Package loop serves the common ones faster.
package proxy

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"runtime/debug"
	"sync"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/openwaitingroom/owr/internal/flow"
	"github.com/openwaitingroom/owr/proxy/crawler"
	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/internal/conns"
	"github.com/openwaitingroom/owr/proxy/internal/dispatch"
	"github.com/openwaitingroom/owr/proxy/internal/loop"
	"github.com/openwaitingroom/owr/proxy/origin"
	"github.com/openwaitingroom/owr/proxy/page"
	"github.com/openwaitingroom/owr/proxy/push"
	"github.com/openwaitingroom/owr/proxy/via"
)

// A Server is one public listener, or several listeners with the same settings.
type Server struct {
	cfg        Config // without Gate, Page and Origin, which the plan has
	log        *slog.Logger
	metrics    *metrics
	proxies    *via.Proxies // for connections; requests ask those of the plan
	dispatcher *dispatch.Dispatcher
	pools      pools
	crawlers   *crawler.Register
	http       *fasthttp.Server
	tls        *tls.Config // nil: plain HTTP
	turns      *flow.Turns // limits how many TLS handshakes compute at once

	base   context.Context // canceled when a shutdown runs out of time
	cancel context.CancelFunc

	conns     clientConns
	work      sync.WaitGroup // accept loops, connections, tunnels, background goroutines
	count     conns.Count    // of both drivers
	loops     loop.Group
	apart     apartStreams
	starter   sync.Once  // starts the background goroutines and the event loops
	mu        sync.Mutex // also held while the plan changes
	listeners map[net.Listener]struct{}
	closed    bool          // mu
	closing   chan struct{} // closed by the first Shutdown
}

// New makes a Server. It serves nothing and starts no goroutine until Serve is called.
func New(cfg Config) (*Server, error) {
	cfg, err := cfg.complete()
	if err != nil {
		return nil, fmt.Errorf("proxy: %w", err)
	}
	only := dispatch.RoomConfig{Name: dispatch.DefaultRoom, Gate: cfg.Gate, Page: cfg.Page, Origin: cfg.Origin}
	cfg.Gate, cfg.Page, cfg.Origin = gate.Config{}, page.Config{}, origin.Config{}
	s := &Server{
		cfg: cfg, log: cfg.Logger, proxies: via.NewProxies(cfg.TrustedProxies, cfg.TLS != nil, ""),
		tls: serverTLS(cfg.TLS), turns: flow.NewTurns(cfg.Loops, 0), listeners: make(map[net.Listener]struct{}), closing: make(chan struct{}),
		crawlers: crawler.New(net.DefaultResolver),
	}
	if s.metrics, err = newMetrics(&cfg); err != nil {
		return nil, fmt.Errorf("proxy: register metrics: %w", err)
	}
	hub, err := push.New(cfg.Push, time.Now(), cfg.Registerer)
	if err != nil {
		return nil, fmt.Errorf("proxy: %w", err)
	}
	s.apart.s, s.apart.all = s, hub.Streams(true)
	s.dispatcher, err = dispatch.New(dispatch.Config{
		Log: s.log, Registerer: cfg.Registerer, Access: cfg.Access, Tracer: cfg.Tracer, Assets: cfg.Assets, Push: hub,
		TrustedProxies: cfg.TrustedProxies, HTTPS: s.tls != nil, Loops: cfg.Loops, MayDial: s.mayDial,
		Go: func(f func(context.Context)) { s.work.Go(func() { f(s.base) }) },
	}, only)
	if err != nil {
		return nil, fmt.Errorf("proxy: %w", err)
	}
	s.base, s.cancel = context.WithCancel(context.Background())
	s.conns.all = make(map[*clientConn]struct{})
	s.count = conns.Count{
		Max: cfg.MaxConns, PerAddress: cfg.MaxConnsPerIP, Proxies: s.proxies, Limited: s.dispatcher.CountLimit, Gauge: s.metrics.connections,
	}
	s.loops.Config = loop.Config{
		Dispatcher: s.dispatcher, Count: &s.count, Push: hub, Log: s.log, Base: s.base, Work: &s.work,
		MaxHeader: cfg.MaxHeader, MaxBody: cfg.MaxBody, MinRate: cfg.MinRate,
		HeaderTimeout: cfg.HeaderTimeout, StallTimeout: cfg.StallTimeout, IdleTimeout: cfg.IdleTimeout,
		HandOver: s.fromLoop, CloseIdle: s.conns.closeIdle, Panicked: s.panicked,
	}
	s.http = s.newHTTP()
	return s, nil
}

// newHTTP configures fasthttp for a proxy: it buffers no bodies, adds no headers, and parses
// nothing that belongs to the origin.
func (s *Server) newHTTP() *fasthttp.Server {
	return &fasthttp.Server{
		Handler:        s.handle,
		ErrorHandler:   s.malformed,
		HeaderReceived: s.headReceived,
		ExpectHandler:  s.expect,
		ConnState:      s.connState,
		Logger:         fasthttpLog{s.log},

		ReadBufferSize: s.cfg.MaxHeader,
		ReadTimeout:    s.cfg.HeaderTimeout,
		IdleTimeout:    s.cfg.IdleTimeout,
		Concurrency:    1 << 30, // no limit here: file descriptors are the limit

		StreamRequestBody: true,
		// This is how much of a body is read before the handler runs. A streamed body has no limit
		// here.
		MaxRequestBodySize: 1,

		DisablePreParseMultipartForm:  true,
		DisableHeaderNamesNormalizing: true,
		NoDefaultServerHeader:         true,
		NoDefaultDate:                 true,
		NoDefaultContentType:          true,
		SecureErrorLogMessage:         true,
	}
}

var errShutDown = errors.New("the server has been shut down")

// Serve accepts connections from l until Shutdown, and then closes l. It returns nil after a
// Shutdown. Several goroutines may call it at once, each with its own listener.
func (s *Server) Serve(l net.Listener) error {
	s.mu.Lock()
	if s.closed {
		s.mu.Unlock()
		_ = l.Close()
		return fmt.Errorf("proxy: serve: %w", errShutDown)
	}
	s.listeners[l] = struct{}{}
	s.work.Add(1)
	s.starter.Do(s.start)
	s.mu.Unlock()
	defer s.work.Done()
	defer func() {
		s.mu.Lock()
		delete(s.listeners, l)
		s.mu.Unlock()
		_ = l.Close()
	}()
	if s.tls == nil && !s.cfg.ProxyProtocol && s.loops.Accept(l) {
		<-s.closing
		return nil
	}
	return s.accept(l)
}

// start starts the goroutines that serve all listeners.
func (s *Server) start() {
	s.work.Go(func() { s.pools.sweep(s.closing) })
	s.work.Go(func() { s.dispatcher.Watch(s.closing) })
	if err := s.loops.Start(s.cfg.Loops); err != nil {
		s.log.Warn("event loops are unavailable", "err", err)
	}
}

func (s *Server) accept(l net.Listener) error {
	wait := time.Duration(0)
	for {
		conn, err := l.Accept()
		switch {
		case err == nil:
			wait = 0
			s.serveConn(conn)
		case s.dispatcher.Draining.Load():
			return nil
		case errors.Is(err, net.ErrClosed):
			return fmt.Errorf("proxy: accept: %w", err)
		default:
			// The usual cause is a lack of file descriptors. They become free as requests end.
			if wait == 0 {
				s.log.Error("cannot accept connections", "err", err)
			}
			wait = min(max(2*wait, 5*time.Millisecond), time.Second)
			select {
			case <-time.After(wait):
			case <-s.base.Done():
				return nil
			}
		}
	}
}

func (s *Server) serveConn(conn net.Conn) {
	c := newClientConn(s, conn, via.PeerAddr(conn.RemoteAddr()))
	if why, ok := s.count.Admit(c.peer, s.closeIdle); !ok {
		refusal := s.count.Refuse(why)
		// Over TLS, this answer would cost a handshake, and the limit is there to save that cost.
		if s.tls == nil {
			_ = conn.SetWriteDeadline(time.Now().Add(time.Second))
			_, _ = conn.Write(refusal)
		}
		_ = conn.Close()
		return
	}
	serve := s.serveClient
	if s.tls != nil {
		c.secure(s.tls)
		serve = s.serveSecure
	}
	s.conns.own(c)
	if s.dispatcher.Draining.Load() {
		c.closeIfIdle() // Shutdown may have listed the connections before this one was added
	}
	if s.introduces(conn) {
		serve = s.introduce
	}
	s.work.Go(func() { s.protect(c, serve) })
}

// protect keeps a panic in serving one connection from ending the process.
func (s *Server) protect(c *clientConn, serve func(*clientConn)) {
	defer func() {
		if r := recover(); r != nil {
			s.panicked(r)
			_ = c.abort()
		}
	}()
	serve(c)
}

// serveClient serves a connection that is ready for its first request.
func (s *Server) serveClient(c *clientConn) {
	if !c.toLoop(s.cfg.HeaderTimeout) {
		s.serveHTTP(c)
	}
}

// fromLoop serves a connection whose next request is not for an event loop.
func (s *Server) fromLoop(conn loop.Conn, unread []byte) {
	c := newClientConn(s, conn.TCP, conn.Peer)
	if conn.TLS != nil {
		c.Conn, c.paced, c.tlsVersion = conn.TLS, conn.TLS.NetConn().(*flow.Conn), conn.TLSVersion
	}
	c.unread = unread
	c.state.Store(connActive)
	s.conns.own(c)
	s.work.Go(func() { s.protect(c, s.serveHTTP) })
}

func (s *Server) serveHTTP(c *clientConn) {
	defer func() {
		if free := c.onBreak; free != nil {
			free()
		}
	}()
	if err := s.http.ServeConn(c); err != nil {
		s.log.Debug("connection ended", "err", err)
	}
}

// connState follows the state that fasthttp reports for a connection.
func (s *Server) connState(conn net.Conn, state fasthttp.ConnState) {
	c := conn.(*clientConn)
	switch state {
	case fasthttp.StateActive:
		c.state.CompareAndSwap(connIdle, connActive)
	case fasthttp.StateHijacked:
		// Another goroutine owns the connection now, and everything that the connection needs.
		c.onBreak = nil
	case fasthttp.StateIdle:
		c.finished()
		c.linger.Store(false)
		returns := c.framer.Whole() && len(c.unread) == 0 && !c.login.Pinned() && loop.SpeaksTo(&c.x.Head)
		c.framer.Next()
		c.state.CompareAndSwap(connActive, connIdle)
		if s.dispatcher.Draining.Load() {
			c.closeIfIdle()
		} else if returns {
			c.toLoop(s.cfg.IdleTimeout) // fasthttp's next read then finds the end
		}
	}
}

// Drain makes GET /wr_ready answer 503, so that load balancers stop sending visitors to this node.
// Requests are served as before.
func (s *Server) Drain() { s.dispatcher.NotReady.Store(true) }

// Shutdown stops accepting connections, lets running requests finish, and closes idle connections.
// If ctx ends first, Shutdown cuts off all remaining connections, including tunnels, and returns
// the cause from the context. In both cases no goroutine of the server runs after it returns.
func (s *Server) Shutdown(ctx context.Context) error {
	s.Drain()
	s.dispatcher.Draining.Store(true)
	s.mu.Lock()
	if !s.closed {
		close(s.closing)
	}
	s.closed = true
	for l := range s.listeners {
		_ = l.Close()
	}
	s.mu.Unlock()
	for _, c := range s.conns.list() {
		if s.tls != nil {
			s.work.Go(func() { c.closeIfIdle() }) // TLS's closing alert takes time
		} else {
			c.closeIfIdle()
		}
	}
	s.loops.Drain()

	done := make(chan struct{})
	go func() {
		s.work.Wait()
		close(done)
	}()
	var err error
	select {
	case <-done:
	case <-ctx.Done():
		err = context.Cause(ctx)
		s.cutOff(done)
	}
	s.cancel()
	s.loops.Stop()
	s.pools.closeAll()
	s.crawlers.Close()
	return err
}

// Turns returns nil once every event loop has come round, or an error when ctx ends before. Any
// number of callers.
func (s *Server) Turns(ctx context.Context) error {
	s.mu.Lock() // the loops begin with the first listener
	wait := s.loops.Turns()
	s.mu.Unlock()
	return wait(ctx)
}

// cutOff closes everything that is left. A connection may be accepted or dialed while cutOff goes
// through the list, so it repeats until all work is done.
func (s *Server) cutOff(done <-chan struct{}) {
	s.cancel()
	ticker := time.NewTicker(10 * time.Millisecond)
	defer ticker.Stop()
	for {
		for _, c := range s.conns.list() {
			c.cut()
		}
		s.loops.CutOff()
		s.pools.closeAll()
		select {
		case <-done:
			return
		case <-ticker.C:
		}
	}
}

// caught is deferred. A panic then costs the request that caused it, but not the process.
func (s *Server) caught() {
	if r := recover(); r != nil {
		s.panicked(r)
	}
}

func (s *Server) panicked(r any) {
	s.metrics.panics.Inc()
	s.log.Error("a request has met a defect in owr", "panic", r, "stack", string(debug.Stack()))
}

// fasthttpLog writes fasthttp's log messages at debug level: an operator does not need them.
type fasthttpLog struct{ log *slog.Logger }

func (l fasthttpLog) Printf(format string, args ...any) {
	l.log.Debug("fasthttp", "text", fmt.Sprintf(format, args...))
}

// mayDial reports whether a pool may make a connection, which the pool already counts. When
// descriptors are missing, it has idle clients' connections closed.
func (s *Server) mayDial(o *origin.Pool) bool {
	s.pools.add(o)
	most := int64(s.cfg.MaxDescriptors)
	if most == 0 {
		return true
	}
	_, open := s.pools.list()
	clients, _ := s.count.Open()
	missing := int64(clients) + open - most
	if missing <= 0 {
		return true
	}
	if s.closeIdle() {
		s.dispatcher.CountLimit(gate.LimitIdle)
	}
	if missing <= lent {
		return true
	}
	s.dispatcher.CountLimit(gate.LimitDescriptors)
	return false
}

// closeIdle closes one idle connection of either driver, and reports whether it found one.
func (s *Server) closeIdle() bool { return s.conns.closeIdle() || s.loops.FreeOne() }
