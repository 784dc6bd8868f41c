package main

import (
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"github.com/openwaitingroom/owr/admin"
	"github.com/openwaitingroom/owr/cluster"
	"github.com/openwaitingroom/owr/internal/certs"
	"github.com/openwaitingroom/owr/internal/live"
	"github.com/openwaitingroom/owr/internal/memory"
	"github.com/openwaitingroom/owr/internal/trace"
	"github.com/openwaitingroom/owr/mirror"
	"github.com/openwaitingroom/owr/proxy"
	"github.com/openwaitingroom/owr/proxy/access"
	"github.com/openwaitingroom/owr/settings"
)

const (
	stopTime     = 27 * time.Second // from the signal until what is left is cut off
	handOverTime = 3 * time.Second  // of it, to give leadership away
	leaveTime    = 3 * time.Second  // of it, to leave the cluster, for a node that does
	closeTime    = 2 * time.Second  // after it, for what is left then
)

// An instance is one node, wired: the member of the cluster at the bottom, the mirror, the proxy
// and the admin listener on top of it. It is built bottom to top and stopped in reverse.
type instance struct {
	id             string
	clusterAddress string
	log            *slog.Logger

	node    *cluster.Node
	mirror  *mirror.Writer
	proxy   *proxy.Server
	admin   *admin.Server
	access  *access.Log     // nil: there is no access log
	traces  *trace.Exporter // nil: nobody collects traces
	certs   *certFiles
	sampler *live.Sampler
	memory  *memory.Watch
	wired   chan struct{} // closed once node and mirror are both there

	oldKeys   atomic.Bool // Redis may have the keys of an older room, which nobody could read
	plans     *planner
	templates *templates
	ready     *readiness
	feed      *feeder // nil: there is no WR_CONFIG_FILE
	following following

	drainDelay      time.Duration
	leaves          bool // the cluster, when it is stopped
	public, private net.Listener
	ended           chan error // one from each listener, and one from a node that can not go on
}

// startInstance starts a node. The listeners are its own from here on, also when it fails.
func startInstance(cfg nodeConfig, public, private net.Listener, log *slog.Logger) (i *instance, err error) {
	log = log.With("node", cfg.Member.NodeID)
	i = &instance{
		id: cfg.Member.NodeID, clusterAddress: cfg.Member.Listen, log: log, drainDelay: settings.DrainDelay.Of(cfg.Values), leaves: cfg.leavesOnStop(),
		public: public, private: private, wired: make(chan struct{}), ended: make(chan error, 4+len(cfg.Also)),
	}
	started := i // a return with an error leaves i empty
	defer func() {
		if err != nil {
			err = errors.Join(err, started.close())
		}
	}()
	i.memory = memory.Start(log, i.memoryReserve) // before the tables are read
	registry, process := prometheus.NewRegistry(), prometheus.NewRegistry()
	process.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))

	if i.access, err = openAccessLog(cfg, log); err != nil {
		return nil, err
	}
	if i.traces, err = openTraces(i.id, log); err != nil {
		return nil, err
	}
	certMetrics, err := certs.NewMetrics(registry)
	if err != nil {
		return nil, err
	}
	i.certs = newCertFiles(log, certMetrics)
	if cfg.Member.TLS != nil {
		cfg.Member.TLS.Metrics = certMetrics
	}
	if i.node, err = cluster.Open(i.clusterConfig(cfg, registry)); err != nil {
		return nil, err
	}
	mirrorConfig, err := i.mirrorConfig(cfg, registry)
	if err != nil {
		return nil, err
	}
	if i.mirror, err = mirror.New(mirrorConfig); err != nil {
		return nil, err
	}
	i.plans = new(planner)
	i.ready = &readiness{Node: i.node, plans: i.plans}
	if err := i.measure(cfg, registry); err != nil {
		return nil, err
	}
	i.templates = newTemplates(settings.TemplateDir.Of(cfg.Values), log)
	i.sampler = newSampler(cfg, registry, i.node, log)
	close(i.wired)
	proxyConfig, err := i.proxyConfig(cfg, registry)
	if err != nil {
		return nil, err
	}
	if i.proxy, err = proxy.New(proxyConfig); err != nil {
		return nil, err
	}
	desk := i.documentDesk(cfg)
	if err := i.follow(cfg, &proxyConfig, desk, registry); err != nil {
		return nil, err
	}
	if i.admin, err = admin.New(i.adminConfig(cfg, desk, registry, prometheus.Gatherers{registry, process})); err != nil {
		return nil, err
	}
	if cfg.AdminTLS != (keyPair{}) {
		config, err := i.certs.listener("admin", cfg.AdminTLS, settings.AdminClientCA.Of(cfg.Values))
		if err != nil {
			return nil, fmt.Errorf("WR_ADMIN_TLS_CERT: %w", err)
		}
		private = tls.NewListener(private, config) // each handshake in its connection's own goroutine
	}
	go i.servePublic(public)
	go func() {
		err := i.admin.Serve(private)
		if errors.Is(err, http.ErrServerClosed) {
			err = nil
		}
		i.ended <- err
	}()
	return i, nil
}

// memoryReserve returns how many bytes the node has to keep free.
func (i *instance) memoryReserve() uint64 {
	select {
	case <-i.wired:
		return i.node.RestoreBytes()
	default:
		return 0
	}
}
