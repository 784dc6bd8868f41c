// Package dispatch decides what becomes of a request: owr answers it, the site gets it, or it
// waits. The package owns the rooms, owr's own paths, the bypass rules, the order of the gate's
// steps and the record of each request. It knows no socket: a driver moves the bytes, and carries
// out each Step of a Request.
package dispatch

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/openwaitingroom/owr/internal/metric"
	"github.com/openwaitingroom/owr/proxy/access"
	"github.com/openwaitingroom/owr/proxy/asset"
	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/origin"
	"github.com/openwaitingroom/owr/proxy/push"
)

// A Config is what a Dispatcher needs of its server.
type Config struct {
	Log        *slog.Logger
	Registerer prometheus.Registerer
	Access     *access.Log   // nil: no access log
	Tracer     access.Tracer // nil: no spans
	Assets     *asset.Folder // nil: no files
	Push       *push.Hub

	TrustedProxies []netip.Prefix
	HTTPS          bool // the listener speaks TLS
	Loops          int  // how many event loops get a Meter

	// MayDial reports whether there is a descriptor for one more connection to a site.
	MayDial func(*origin.Pool) bool
	// Go runs a function in the background. The server waits for it, or cancels its context.
	Go func(func(context.Context))
}

// A Dispatcher has the rooms of a server. Any number of goroutines may use it.
type Dispatcher struct {
	NotReady atomic.Bool // GET /wr_ready answers 503 "draining"
	Draining atomic.Bool // each new answer closes its connection

	cfg      Config
	plan     atomic.Pointer[plan]
	tallies  tallies
	origins  origin.Traffic // of goroutines
	refused  prometheus.Counter
	bypassed *prometheus.CounterVec // by room and rule
}

// New returns a dispatcher with the default room alone.
func New(cfg Config, only RoomConfig) (*Dispatcher, error) {
	of := metric.For(cfg.Registerer)
	d := &Dispatcher{cfg: cfg, refused: of.Counter("owr_refused_requests_total"), bypassed: of.Counters("owr_bypassed_total")}
	d.tallies = tallies{d: d, all: make([]tally, max(1, cfg.Loops))}
	d.plan.Store(&plan{})
	if err := errors.Join(of.Err(), cfg.Registerer.Register(&d.tallies)); err != nil {
		return nil, fmt.Errorf("register metrics: %w", err)
	}
	if err := d.Apply(nil, []RoomConfig{only}); err != nil {
		return nil, err
	}
	return d, nil
}

// Rooms returns the rooms in force, the default room first. The caller must not change the slice.
func (d *Dispatcher) Rooms() []*Room { return d.plan.Load().rooms }

// CountLimit counts a connection that a limit has turned away or closed. Connections belong to no
// room, and the default room counts them.
func (d *Dispatcher) CountLimit(why gate.Limit) { d.Rooms()[0].Gate.CountLimit(why) }

// CountRefusal counts a client that is refused before it has sent a request.
func (d *Dispatcher) CountRefusal() { d.refused.Inc() }

// Watch looks after the sites of all rooms, and after those who wait there, until closing is
// closed.
func (d *Dispatcher) Watch(closing <-chan struct{}) {
	d.cfg.Go(func(context.Context) { d.Rooms()[0].Gate.Watch(closing) })
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
			for _, r := range d.Rooms() {
				if r.Origin.Missed() {
					d.cfg.Go(r.Origin.Try)
				}
				r.Gate.Survey.Look()
			}
		case <-closing:
			return
		}
	}
}
