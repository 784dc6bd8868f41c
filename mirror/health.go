package mirror

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"syscall"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/openwaitingroom/owr/internal/metric"
)

// Status describes the state of the mirror.
type Status struct {
	Enabled bool          // a Redis is configured
	Leading bool          // Run is active: this node leads and writes
	Healthy bool          // Redis holds the table, except for what Behind says
	Behind  time.Duration // for how long Redis has differed from the table, not counting scores
	// LastError is the reason why the mirror is not healthy. It is empty when the mirror is
	// healthy, and on a node that does not lead.
	LastError string
}

// health holds the Status of one room, and reports each change of it once, in the log and in the
// metrics. The goroutine of the room's painter writes; any goroutine may read.
type health struct {
	*metrics
	log *slog.Logger

	mu        sync.Mutex
	optional  bool // Config.Optional, until the first full pass
	leading   bool
	healthy   bool
	behind    time.Time // since when; zero: Redis equals the table
	seenGood  time.Time // when Redis last equalled the table
	lastError string
	told      trouble   // the trouble that was last logged; zero: all is well
	lostAt    time.Time // when told was set
}

// metrics are the metrics of the whole mirror.
type metrics struct {
	changes prometheus.Counter
	passes  *prometheus.CounterVec
	fenced  prometheus.Counter
	errors  *prometheus.CounterVec
	script  prometheus.Histogram
}

// A trouble is a kind of fault. It is the label in the metric, and is logged once until it is over.
type trouble string

const (
	troubleNone     trouble = ""
	troubleRedis    trouble = "redis"    // Redis does not answer, or answers with an error
	troubleChanged  trouble = "changed"  // another program wrote to the keys, or Redis lost them
	troubleFenced   trouble = "fenced"   // a later term of this cluster writes there
	troubleForeign  trouble = "foreign"  // another cluster writes there
	troubleWatching trouble = "watching" // another cluster wrote there once; the mirror watches whether it still does
	troubleBacklog  trouble = "backlog"  // changes arrive faster than Redis takes them
	troubleRewrite  trouble = "rewrite"  // writing the queue again is cheaper than changing it
	// The full pass is old. Only a new one finds changes by other programs that leave the counts as
	// they were.
	troubleOld     trouble = "old"
	troubleCluster trouble = "cluster" // the cluster has no id to write yet
)

var troubles = []trouble{
	troubleRedis, troubleChanged, troubleFenced, troubleForeign, troubleWatching, troubleBacklog, troubleRewrite, troubleOld, troubleCluster,
}

// reasonTerm is the reason for the first full pass of a term. All other reasons are troubles.
const reasonTerm = "term"

func troubleOf(err error) trouble {
	switch {
	case errors.Is(err, errFenced):
		return troubleFenced
	case errors.Is(err, errForeign):
		return troubleForeign
	case errors.Is(err, errWatching):
		return troubleWatching
	case errors.Is(err, errChanged):
		return troubleChanged
	case errors.Is(err, errOverflow):
		return troubleBacklog
	case errors.Is(err, errOld):
		return troubleOld
	case errors.Is(err, errRewrite):
		return troubleRewrite
	case errors.Is(err, errNoCluster):
		return troubleCluster
	}
	return troubleRedis
}

// routine reports whether this is normal work of the mirror and not a fault. A full pass follows,
// and nothing is logged as an error.
func (t trouble) routine() bool {
	return t == troubleBacklog || t == troubleRewrite || t == troubleOld || t == troubleWatching || t == troubleCluster
}

func newHealth(m *metrics, log *slog.Logger, optional bool) *health {
	return &health{metrics: m, log: log, optional: optional}
}

func newMetrics(cfg Config, status func() Status) (*metrics, error) {
	registerer := cfg.Registerer
	if registerer == nil || cfg.Addr == "" {
		registerer = prometheus.NewRegistry() // nobody reads it: there is no mirror
	}
	of := metric.For(registerer)
	m := &metrics{
		changes: of.Counter("owr_mirror_changes_total"),
		passes:  of.Counters("owr_mirror_passes_total"),
		fenced:  of.Counter("owr_mirror_fenced_total"),
		errors:  of.Counters("owr_mirror_errors_total"),
		script:  of.Histogram("owr_mirror_script_seconds", prometheus.ExponentialBuckets(0.0001, 4, 8)),
	}
	m.passes.WithLabelValues(reasonTerm)
	for _, t := range troubles { // so that a rate can be taken from the first one on
		m.passes.WithLabelValues(string(t))
		m.errors.WithLabelValues(string(t))
	}
	of.Func("owr_mirror_behind_seconds", func() float64 { return status().Behind.Seconds() })
	of.Func("owr_mirror_healthy", func() float64 { return metric.Bool(status().Healthy) })
	of.Func("owr_mirror_paused", func() float64 { return metric.Bool(cfg.Paused != nil && cfg.Paused()) })
	return m, of.Err()
}

func (h *health) status() Status {
	h.mu.Lock()
	defer h.mu.Unlock()
	s := Status{Leading: h.leading, Healthy: h.healthy, LastError: h.lastError}
	if !h.behind.IsZero() {
		s.Behind = time.Since(h.behind)
	}
	return s
}

// begin is called when a term begins. Redis then holds what an earlier leader left there.
func (h *health) begin() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.leading, h.healthy, h.behind, h.lastError = true, false, time.Now(), ""
}

// end is called when the term is over. The next leader is responsible for Redis from then on.
func (h *health) end() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.leading, h.healthy, h.behind, h.lastError = false, false, time.Time{}, ""
	h.told = troubleNone
}

// pending notes that the table has changed, at that time or earlier.
func (h *health) pending(at time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.behind.IsZero() {
		h.behind = at
	}
}

// shown notes that Redis holds all changes that were taken from the feed at that time. since is
// zero when no change waits now. Otherwise it is the earliest time at which a waiting change may
// have come.
func (h *health) shown(at, since time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.behind, h.seenGood = since, at
}

// drawn notes that a full pass is complete.
func (h *health) drawn(reason string, visitors int, took time.Duration) {
	h.passes.WithLabelValues(reason).Inc()
	h.mu.Lock()
	defer h.mu.Unlock()
	h.healthy, h.lastError, h.optional = true, "", false
	level := slog.LevelDebug
	if reason == reasonTerm {
		level = slog.LevelInfo
	}
	h.log.Log(context.Background(), level, "mirror synced", "reason", reason, "visitors", visitors, "took", took)
}

// steady notes that a check after a full pass found no difference. Only then does a fault count as
// over. So a fault that comes back at once is logged only once.
func (h *health) steady() {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.told != troubleNone {
		h.log.Info("mirror back", "away", time.Since(h.lostAt).Round(time.Millisecond))
		h.told = troubleNone
	}
}

// failed notes that Redis no longer equals the table, and why.
func (h *health) failed(t trouble, err error) {
	h.errors.WithLabelValues(string(t)).Inc()
	if t == troubleFenced {
		h.fenced.Inc()
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.behind.IsZero() {
		h.behind = h.seenGood
	}
	if t == troubleBacklog || t == troubleRewrite || t == troubleOld {
		return // Redis works, and shows a state from a moment ago
	}
	h.healthy, h.lastError = false, err.Error()
	if t.routine() || t == h.told {
		return
	}
	if h.told == troubleNone {
		h.lostAt = time.Now()
	}
	h.told = t
	switch t {
	case troubleForeign:
		h.log.Error("mirror left alone: another cluster writes to the same keys; give each its own database or key prefix", "err", err)
	case troubleFenced:
		h.log.Warn("mirror left alone: a later leader of this cluster has written there", "err", err)
	case troubleChanged:
		h.log.Warn("mirror is not what was written, writing it again", "err", err)
	default:
		if h.optional && errors.Is(err, syscall.ECONNREFUSED) {
			h.log.Info("no Redis at the default address: running without a mirror", "err", err)
			return
		}
		h.log.Warn("mirror lost; the waiting room goes on without it", "err", err)
	}
}
