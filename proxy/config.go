package proxy

import (
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"runtime"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/openwaitingroom/owr/proxy/access"
	"github.com/openwaitingroom/owr/proxy/asset"
	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/origin"
	"github.com/openwaitingroom/owr/proxy/page"
	"github.com/openwaitingroom/owr/proxy/push"
)

// The values of Config.TunnelKeepsSlot: whether an open tunnel without traffic is a sign of life.
const (
	TunnelKeepsSlotOn  = "on"  // yes, as long as its client is connected
	TunnelKeepsSlotOff = "off" // no, only traffic is
)

// A Config says what a Server serves and how. The values come from package settings, which has
// their ranges and defaults. Where a comment names a default, zero stands for it.
type Config struct {
	// Gate, Page and Origin are for the default room, which is the only one until Apply.
	Gate   gate.Config
	Page   page.Config
	Origin origin.Config

	Logger     *slog.Logger          // default: slog.Default()
	Registerer prometheus.Registerer // default: a new registry, which nobody reads

	// TLS makes the public side https. It has a certificate or a way to get one, and it says how
	// sessions are resumed. The Server sets the TLS versions and the protocols to agree on. nil:
	// plain HTTP.
	TLS *tls.Config

	TrustedProxies []netip.Prefix // the peers whose X-Forwarded-… lines we believe
	// ProxyProtocol says that connections from TrustedProxies begin with a PROXY protocol header,
	// version 1 or 2.
	ProxyProtocol bool
	MaxHeader     int           // longest request head, in bytes; 1 KiB to 1 MiB
	HeaderTimeout time.Duration // for a whole request head
	StallTimeout  time.Duration // how long a body or a reader may make no progress
	IdleTimeout   time.Duration // how long a connection may be idle between two requests
	MaxBody       int64         // longest request body, in bytes; 0: no limit
	// MinRate is how many bytes a second a body or a reader must reach on average over
	// StallTimeout, while we wait for it. 0: no limit.
	MinRate int

	// MaxConns is how many client connections may be open. Beyond it an idle connection is closed
	// for the new one, or the new one gets 503. 0: no limit.
	MaxConns int
	// MaxDescriptors is how many descriptors the connections of clients and those to the origin may
	// take together. It is at least MaxConns. 0: no limit.
	MaxDescriptors int
	// MaxConnsPerIP is how many connections one address may have open. Those of trusted proxies do
	// not count. 0: no limit.
	MaxConnsPerIP int

	Access *access.Log   // nil: no access log
	Tracer access.Tracer // exports requests as spans; nil: none

	Assets *asset.Folder // files for everybody, below /wr_assets/; nil: none

	TunnelKeepsSlot string // TunnelKeepsSlotOn or TunnelKeepsSlotOff

	// Push is for the event streams of visitors in line. They take half of MaxConns at most, so
	// that visitors inside find connections.
	Push push.Config

	// Loops is how many threads serve the common requests (only on Linux). The default is one for
	// each core; a negative number means none.
	Loops int
}

// complete fills in the defaults, and reports what no server can work without.
func (c Config) complete() (Config, error) {
	switch {
	case c.TLS != nil && len(c.TLS.Certificates) == 0 && c.TLS.GetCertificate == nil && c.TLS.GetConfigForClient == nil:
		return c, errors.New("config: TLS has no certificate")
	case c.MaxHeader < 1<<10 || c.MaxHeader > 1<<20:
		return c, fmt.Errorf("config: MaxHeader: %d is not between 1024 and 1048576 bytes", c.MaxHeader)
	}
	if c.Logger == nil {
		c.Logger = slog.Default()
	}
	if c.Registerer == nil {
		c.Registerer = prometheus.NewRegistry()
	}
	if c.Loops == 0 {
		c.Loops = runtime.NumCPU()
	}
	c.Loops = max(c.Loops, 0)
	if c.MaxConns > 0 {
		c.Push.Max = min(c.Push.Max, c.MaxConns/2)
	}
	return c, nil
}
