// Package loop serves common requests on a few threads with epoll, as nginx does. It is the fast
// one of the proxy's two drivers, and exists on Linux only. Package dispatch decides; the loops
// move bytes.
//
// A goroutine for each connection has three costs: reads that find nothing yet, checks whether the
// site's connection is still silent, and two passes through the scheduler. Also, a connection in a
// loop has no buffers between two requests.
//
// A loop takes a request of HTTP/1.1 that has arrived whole, and serves it to the end of its
// answer. It hands the connection to the other driver before any other request begins, and gets it
// back afterwards. TLS handshakes run on goroutines; the loop then runs the tls.Conn over its own
// socket.
package loop

import (
	"context"
	"crypto/tls"
	"log/slog"
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/proxy/internal/conns"
	"github.com/openwaitingroom/owr/proxy/internal/dispatch"
	"github.com/openwaitingroom/owr/proxy/push"
)

// A Config is what the loops need of their server. The limits are those of proxy.Config.
type Config struct {
	Dispatcher *dispatch.Dispatcher
	Count      *conns.Count
	Push       *push.Hub
	Log        *slog.Logger
	Base       context.Context // ends dials and waits
	Work       *sync.WaitGroup // counts the loops' listeners, clients and goroutines

	MaxHeader, MinRate                       int
	MaxBody                                  int64
	HeaderTimeout, StallTimeout, IdleTimeout time.Duration

	// HandOver gives the other driver a connection, with the bytes read of its next request.
	HandOver func(c Conn, unread []byte)
	// CloseIdle closes an idle connection of the other driver, and reports whether it had one.
	CloseIdle func() bool
	// Panicked takes what recover has returned.
	Panicked func(any)
}

// A Conn is a client's connection on its way from one driver to the other. Config.Count has it.
type Conn struct {
	TCP        net.Conn
	TLS        *tls.Conn // over a flow.Conn over TCP; nil: none
	TLSVersion string
	Peer       netip.Addr
}

// takes reports whether loops serve a request with this head, once its body has arrived.
func takes(h *http1.Head) bool {
	return SpeaksTo(h) && h.Length >= 0 && !h.Expects && !h.Binds && len(h.Upgrade) == 0 && !dispatch.ReadsDisk(h)
}

// SpeaksTo reports whether loops serve any request of the client that has sent this head.
func SpeaksTo(h *http1.Head) bool { return !h.Http10 && h.Plain }

// Parse reads a whole head, and reports whether loops take its request. They refuse nothing
// themselves, and leave odd targets to fasthttp, which has rules of its own for them.
func Parse(raw []byte, h *http1.Head) bool {
	if h.ReadRaw(raw, gate.LongestTarget) != nil {
		return false
	}
	target := raw[len(h.Method)+1:]
	return target[0] == '/' && target[1] != '/' && takes(h)
}
