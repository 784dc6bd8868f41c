// Package gate decides which requests may pass. It knows the visitors by their cookies and asks
// this node's replica of the queue. It never waits and sends nothing: its drivers do.
package gate

import (
	"fmt"
	"log/slog"
	"math/rand/v2"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/proxy/via"
	"github.com/openwaitingroom/owr/queue"
)

// PageElsewhere reports whether the browser that asks for the waiting page is sent to https for it,
// and counts that. No other decision is needed for the page, which is the same for everybody.
func (g *Gate) PageElsewhere(h *http1.Head, from *via.Sender) bool {
	if !g.https.matters(h, from) || g.room.Mode() == queue.ModeSuspended {
		return false
	}
	if c := g.identify(h, from); !g.https.wants(h, &c, from) {
		return false
	}
	v := elsewhereVerdict
	g.count(&v)
	return true
}

// A Gate decides which requests may pass. It never waits and sends nothing: it answers each
// question with a step, which the dispatcher has a driver carry out. This way the order of the
// checks is written once, here.
//
// Any number of goroutines may call it.
type Gate struct {
	cfg     Config
	room    Room
	cluster Cluster
	metrics *gateMetrics

	limits  *edgeLimits
	history *history
	https   *secureHosts
	cleared *clearings
	Jar     *jar
	shed    *shedder // fed with the time that decisions take
	crowd   *shedder // fed with the time that requests are parked
	outage  *outage
	stays   *stays   // nil: no limit
	bind    *binding // nil: off
	pow     *pow     // nil: off
	Survey  *survey

	// Site is what the site is told and what it says. Its methods may be called on nil, which
	// stands for a cluster below feature level 5.
	Site *site
}

// New returns a gate. The error is about metrics that registerer has already.
func New(cfg Config, log *slog.Logger, registerer prometheus.Registerer) (*Gate, error) {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	if cfg.Random == nil {
		cfg.Random = rand.Float64
	}
	if cfg.Common == nil {
		cfg.Common = NewCommon(cfg)
	}
	m, err := newGateMetrics(registerer)
	if err != nil {
		return nil, fmt.Errorf("register metrics: %w", err)
	}
	g := &Gate{
		cfg: cfg, room: cfg.Room, cluster: cfg.Cluster, metrics: m,
		limits: cfg.Common.limits, history: cfg.Common.history, cleared: cfg.Common.cleared, https: cfg.Common.https,
		shed: newShedder(&cfg), crowd: newShedder(&cfg), outage: newOutage(&cfg, log, m.apart),
	}
	if g.stays, err = newStays(cfg.VisitorConcurrency, registerer); err != nil {
		return nil, fmt.Errorf("register metrics: %w", err)
	}
	if g.bind, err = newBinding(cfg.Bind, registerer); err != nil {
		return nil, fmt.Errorf("register metrics: %w", err)
	}
	if g.pow, err = newPow(&cfg, registerer); err != nil {
		return nil, fmt.Errorf("register metrics: %w", err)
	}
	if g.Site, err = newSite(cfg, registerer); err != nil {
		return nil, fmt.Errorf("register metrics: %w", err)
	}
	if g.Survey, err = newSurvey(&cfg, registerer); err != nil {
		return nil, fmt.Errorf("register metrics: %w", err)
	}
	g.Jar = &jar{
		cfg: cfg, cluster: cfg.Cluster, metrics: m, cleared: g.cleared, bind: g.bind, secure: cfg.CookieSecure || DemandsSecure(cfg.CookieName),
	}
	return g, nil
}

// Name returns the room's name. It is empty in a cluster below feature level 5.
func (g *Gate) Name() string { return g.cfg.Name }

// SecondsLeft returns how long it is to v.Ends.
func (g *Gate) SecondsLeft(v *Verdict) int { return secondsLeft(g.cluster, v) }

// CountLimit counts a request that a limit at the edge has turned away, or a connection that one
// has closed.
func (g *Gate) CountLimit(why Limit) { g.metrics.limited[why].Inc() }

// Took tells the gate how long the cluster took to decide, or how long a request waited for a
// decision in vain. Without a leader nothing can be decided. That is no overload, so it does not
// count.
func (g *Gate) Took(d time.Duration) {
	if g.cluster.Quorum() {
		g.shed.took(d)
	}
}

// Crowded tells the gate how long a request had to wait until there was time for it.
func (g *Gate) Crowded(d time.Duration) { g.crowd.feel(d) }

// Patience returns how many times longer than usual waiting visitors are asked to stay away: 1 to
// 4.
func (g *Gate) Patience() float64 { return g.shed.patience() }

// SecureAuthority returns the authority, host and port, under which the requested host can be
// reached by https. It reports false if none is known.
func (g *Gate) SecureAuthority(h *http1.Head, from *via.Sender) (string, bool) {
	return g.https.authority(h, from)
}

// Watch notes which log index this replica has applied at which time, as soon as it is ready. It
// returns then, or when closing is closed.
func (g *Gate) Watch(closing <-chan struct{}) { g.history.begin(closing) }

// Look is watch for a node that is known to be ready.
func (g *Gate) Look() { g.history.look() }

// Still reports whether a visitor still has its slot, or may pass without one: in an outage, or in
// the room's mode. After the slot's deadline, this replica alone cannot tell (I5). The touches of a
// busy tunnel get a moment more to be committed.
func (g *Gate) Still(token queue.Token) bool {
	switch m := g.room.Mode(); {
	case lax(m), m == queue.ModeSuspended:
		return true
	case m == queue.ModePause && g.room.Limits().Tunnels == queue.TunnelsCut:
		return false
	}
	v := g.room.Lookup(token)
	return v.State == queue.Active && g.cluster.Now() < v.Deadline+g.cfg.DecisionTimeout.Milliseconds() || g.outage.lets(token)
}
