package main

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/openwaitingroom/owr/cluster"
	"github.com/openwaitingroom/owr/proxy"
	"github.com/openwaitingroom/owr/queue"
	"github.com/openwaitingroom/owr/settings"
)

// readiness is the cluster as the proxy sees it. A node that does not go by the document in force
// is not ready.
type readiness struct {
	*cluster.Node
	plans    *planner
	cordoned atomic.Bool // an operator keeps new visitors away from this node
}

var errCordoned = errors.New("cordoned: an operator keeps visitors away from this node (POST /v1/node/cordon)")

// Ready returns nil, or why this node should get no visitors.
func (r *readiness) Ready() error {
	if r.cordoned.Load() {
		return errCordoned
	}
	if err := r.Node.Ready(); err != nil {
		return err
	}
	return r.plans.Ready()
}

// following is the work that goes on beside the listeners until the node stops.
type following struct {
	stop context.CancelFunc // nil: it has not begun
	work sync.WaitGroup
}

// end may be called more than once.
func (f *following) end() {
	if f.stop != nil {
		f.stop()
		f.work.Wait()
	}
}

// level is the feature level of the cluster.
func (i *instance) level() int { return i.node.Status().FeatureLevel }

// documentDesk takes the documents that are proposed at this node.
func (i *instance) documentDesk(cfg nodeConfig) *documentDesk {
	return &documentDesk{
		documentLog: i.node, activeTTL: cfg.Limits.ActiveTTL,
		level:     i.level,
		listeners: []string{settings.Listen.Of(cfg.Values), settings.AdminListen.Of(cfg.Values)},
		template:  i.templates.check,
		visitors: func(room string) int {
			r, ok := i.node.RoomNamed(room)
			if !ok {
				return 0
			}
			counts := r.Stats().Counts
			return counts.Held() + counts.Queued
		},
	}
}

// follow makes the proxy go by the document in force before it serves anybody, and by each later
// one.
func (i *instance) follow(cfg nodeConfig, proxied *proxy.Config, desk *documentDesk, registry *prometheus.Registry) error {
	p := i.plans
	p.log, p.documents, p.level, p.values, p.page, p.certs = i.log, i.node, i.level, cfg.Values, proxied.Page.File, i.certs
	p.bypass, p.templates = cfg.Bypass, i.templates
	p.cluster, p.memory, p.visitorKey = i.ready, i.memory, i.node.VisitorKey
	p.room = func(id queue.RoomID) servedRoom { return i.node.Room(id) }
	p.apply, p.crawler = i.proxy.Apply, i.proxy.Crawler
	if err := errors.Join(registry.Register(p), registry.Register(i.templates)); err != nil {
		return err
	}
	if path := settings.ConfigFile.Of(cfg.Values); path != "" {
		i.feed = newFeeder(path, desk, i.log)
		if err := i.feed.register(registry); err != nil {
			return err
		}
	}
	_ = p.look() // Ready says what is wrong
	ctx, stop := context.WithCancel(context.Background())
	i.following.stop = stop
	i.following.work.Go(func() { p.follow(ctx) })
	i.following.work.Go(func() { i.templates.follow(ctx) })
	if i.feed != nil {
		i.following.work.Go(func() { i.feed.run(ctx) })
	}
	return nil
}
