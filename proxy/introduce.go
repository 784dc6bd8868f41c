package proxy

import (
	"errors"
	"net"
	"time"

	"github.com/openwaitingroom/owr/proxy/via"
)

// proxyHeaderTimeout is for a whole PROXY protocol header.
const proxyHeaderTimeout = 3 * time.Second

var noProxyHeader = []byte("HTTP/1.1 400 Bad Request\r\nCache-Control: no-store\r\nVary: Cookie\r\nX-Content-Type-Options: nosniff\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")

// introduce reads the header of a connection from a trusted proxy, and then serves the connection
// as the client's. If the header cannot be read, introduce closes the connection.
func (s *Server) introduce(c *clientConn) {
	conn := c.Conn
	if c.paced != nil {
		conn = c.paced.Conn // the header comes before TLS
	}
	_ = conn.SetReadDeadline(time.Now().Add(proxyHeaderTimeout))
	who, err := via.ReadHeader(conn)
	if !c.state.CompareAndSwap(connIdle, connActive) {
		return // a shutdown has closed it
	}
	if err != nil {
		s.dispatcher.CountRefusal()
		s.log.Debug("a trusted proxy has sent no PROXY protocol header", "peer", c.peer, "err", err)
		if errors.Is(err, via.ErrHeader) && c.paced == nil {
			_, _ = c.Write(noProxyHeader)
			c.lingers()
		}
		_ = c.Close()
		return
	}
	var refusal []byte
	if !who.Itself {
		refusal = s.conns.rename(c, who.From)
	}
	if refusal != nil {
		if c.paced == nil {
			_, _ = c.Write(refusal)
		}
		_ = c.Close()
		return
	}
	_ = conn.SetReadDeadline(time.Time{})
	c.state.CompareAndSwap(connActive, connIdle)
	if s.dispatcher.Draining.Load() {
		c.closeIfIdle()
		return
	}
	if c.paced != nil {
		s.serveSecure(c)
	} else {
		s.serveClient(c)
	}
}

// introduces reports whether a connection begins with a PROXY protocol header.
func (s *Server) introduces(conn net.Conn) bool {
	return s.cfg.ProxyProtocol && s.proxies.Trusts(via.PeerAddr(conn.RemoteAddr()))
}
