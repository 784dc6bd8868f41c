package proxy

import (
	"crypto/tls"
	"errors"
	"os"
	"strings"

	"github.com/openwaitingroom/owr/internal/flow"
	"github.com/openwaitingroom/owr/proxy/internal/dispatch"
)

// This file holds TLS for the public listener (RFC 8446; RFC 5246 for older clients). A goroutine
// does the handshake. After it, either driver may serve the connection.

// serverTLS returns the listener's configuration: TLS 1.2 or newer, and HTTP/1.1 as the only
// protocol. A client that offers only other protocols gets the alert no_application_protocol (RFC
// 7301).
func serverTLS(c *tls.Config) *tls.Config {
	if c == nil {
		return nil
	}
	c = c.Clone()
	c.MinVersion = max(c.MinVersion, tls.VersionTLS12)
	c.NextProtos = []string{"http/1.1"}
	return c
}

// secure adds TLS to the connection. It must be called before any other goroutine knows the
// connection. The handshake comes later.
func (c *clientConn) secure(config *tls.Config) {
	c.paced = flow.NewConn(c.Conn, c.s.cfg.StallTimeout, c.sent)
	c.Conn = tls.Server(c.paced, config)
}

// serveSecure serves a connection of a listener with TLS.
func (s *Server) serveSecure(c *clientConn) {
	err := s.handshake(c)
	if err == nil {
		s.serveClient(c)
		return
	}
	s.log.Debug("no handshake", "peer", c.peer, "err", err)
	if plain := (tls.RecordHeaderError{}); errors.As(err, &plain) && plain.Conn != nil && looksLikeHTTP(plain.RecordHeader) {
		s.answerPlain(c)
	}
	_ = c.abort()
}

// handshake may take as long as the head of a request. Until it ends, the connection counts as
// idle, so a draining server does not wait for it.
func (s *Server) handshake(c *clientConn) error {
	secure := c.Conn.(*tls.Conn)
	if err := c.paced.Handshake(secure, s.turns, s.cfg.HeaderTimeout); err != nil {
		s.metrics.handshakes[handshakeResult(err)].Inc()
		return err
	}
	state, result := secure.ConnectionState(), handshakeFull
	c.tlsVersion = strings.TrimPrefix(tls.VersionName(state.Version), "TLS ")
	if state.DidResume {
		result = handshakeResumed
	}
	s.metrics.handshakes[result].Inc()
	return nil
}

// These are the results of handshakes. The metrics use these names.
const (
	handshakeFull    = "full"
	handshakeResumed = "resumed"
	handshakeFailed  = "failed"
	handshakeSlow    = "timeout"
	handshakeCrowded = "crowded"
)

var handshakeResults = [...]string{handshakeFull, handshakeResumed, handshakeFailed, handshakeSlow, handshakeCrowded}

func handshakeResult(err error) string {
	switch {
	case errors.Is(err, flow.ErrCrowded):
		return handshakeCrowded
	case errors.Is(err, os.ErrDeadlineExceeded):
		return handshakeSlow
	}
	return handshakeFailed
}

// looksLikeHTTP reports whether the first bytes of a connection are from an HTTP request line and
// not from TLS.
func looksLikeHTTP(start [5]byte) bool {
	for _, b := range start {
		if (b < 'A' || b > 'Z') && strings.IndexByte(" /*", b) < 0 {
			return false
		}
	}
	return true
}

// answerPlain answers a client that speaks plain HTTP to a TLS port.
func (s *Server) answerPlain(c *clientConn) {
	s.dispatcher.CountRefusal()
	if _, err := c.paced.Write(dispatch.Last(dispatch.Text(400, "This port speaks HTTPS."))); err == nil {
		readAndForget(c.paced.Conn)
	}
}
