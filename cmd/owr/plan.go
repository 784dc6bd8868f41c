package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/openwaitingroom/owr/cluster"
	"github.com/openwaitingroom/owr/document"
	"github.com/openwaitingroom/owr/internal/metric"
	"github.com/openwaitingroom/owr/internal/seal"
	"github.com/openwaitingroom/owr/proxy"
	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/queue"
	"github.com/openwaitingroom/owr/route"
	"github.com/openwaitingroom/owr/settings"
)

// A planner makes the proxy follow the configuration document. While it cannot, the proxy keeps the
// rules that it has, and this node is not ready. Below the feature level of rooms it does nothing.
type planner struct {
	log       *slog.Logger
	documents documentLog
	level     func() int       // the feature level of the cluster
	values    *settings.Values // of this node: they hold where the document says nothing
	page      []byte           // of WR_PAGE_FILE
	templates *templates
	bypass    []route.Bypass // rules of this node for all rooms, after those of the document
	certs     *certFiles
	room      func(queue.RoomID) servedRoom
	apply     func(proxy.Plan) error
	crawler   func(client netip.Addr, agent []byte) bool // as in route.Config
	// visitorKey returns the key of the names by which sites know their visitors.
	visitorKey func() seal.Key

	// Values that stay the same in the next plan let a room keep its gate, its pages and its
	// connections. follow alone uses it once it runs.
	cluster gate.Cluster
	memory  gate.Memory
	rooms   map[queue.RoomID]servedRoom

	mu     sync.Mutex
	serial int64     // mu; of the document by which the proxy goes; 0: there is none
	since  time.Time // mu; zero: the proxy has no plan of ours yet
	index  uint64    // mu; of the newest document, usable or not
	wrong  error     // mu; why it cannot be used; nil: it can
	asked  time.Time // mu; when Ready was called first
}

// A servedRoom is what the proxy needs of a *cluster.Room.
type servedRoom interface {
	gate.Room
	SiteDown(down bool)
}

const (
	// planAgain is how soon a document is tried again that this node could not use. The reason may
	// be a file of this machine.
	planAgain = 10 * time.Second
	// levelAgain is how soon a planner looks whether the feature level has risen.
	levelAgain = 20 * time.Millisecond
	// levelGrace is how long a node that could serve waits for the feature level of rooms. A new
	// cluster reaches it within moments, and its first visitors should not see the change. While
	// other nodes have an older version, it is not reached at all.
	levelGrace = time.Second
)

// follow applies every document until ctx ends.
func (p *planner) follow(ctx context.Context) {
	for {
		newer, again := p.documents.Configured(), (<-chan time.Time)(nil)
		switch {
		case p.look() != nil:
			again = time.After(planAgain)
		case p.level() < levelOfRooms:
			again = time.After(levelAgain)
		}
		select {
		case <-newer:
		case <-again:
		case <-ctx.Done():
			return
		}
	}
}

// noText stands for the document of a cluster that has none: all requests are in the default room.
const noText = "version: 1"

// look applies the document in force, unless that is done. It returns why it cannot be used.
func (p *planner) look() error {
	d := p.documents.Document()
	if d.Serial == 0 {
		d.Text = []byte(noText)
	}
	p.mu.Lock()
	done := !p.since.IsZero() && d.Index == p.index && p.wrong == nil
	p.mu.Unlock()
	if done || p.level() < levelOfRooms {
		return nil
	}
	doc, plan, err := p.plan(&d)
	if err == nil {
		err = p.apply(plan)
	}
	if err == nil {
		p.templates.keep(plan.Rooms)
	}
	p.mu.Lock()
	told := d.Index == p.index && p.wrong != nil && err != nil && p.wrong.Error() == err.Error()
	p.index, p.wrong = d.Index, err
	if err == nil {
		p.serial, p.since = d.Serial, time.Now()
	}
	p.mu.Unlock()
	switch {
	case err == nil && d.Serial > 0:
		p.log.Info("configuration applied", "serial", d.Serial, "hash", d.Hash, "index", d.Index, "rooms", len(plan.Rooms))
		p.tellOverridden(d.Serial, doc)
	case err != nil && !told:
		p.log.Error("the document cannot be used here: this node keeps the rules that it has, and is not ready", "serial", d.Serial, "err", err)
	}
	return err
}

// Ready returns nil, or why this node does not go by the document in force. It is asked once the
// node could serve without one.
func (p *planner) Ready() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.asked.IsZero() {
		p.asked = time.Now()
	}
	if p.since.IsZero() && p.wrong == nil && time.Since(p.asked) < levelGrace {
		return errors.New("config: it is not known yet whether all nodes know rooms")
	}
	if p.wrong != nil {
		return fmt.Errorf("config: the document cannot be used here: %w", p.wrong)
	}
	return nil
}

// plan compiles a document.
func (p *planner) plan(d *cluster.Document) (*document.Document, proxy.Plan, error) {
	doc, problems := document.Read(d.Text)
	if doc == nil {
		return nil, proxy.Plan{}, errors.New(problems[0].In("the text"))
	}
	doc.Bypass = append(doc.Bypass, p.bypass...)
	rooms := map[queue.RoomID]servedRoom{}
	plan := proxy.Plan{Router: doc.Router(settings.CookieName.Of(p.values), p.crawler)}
	for i := range doc.Rooms {
		name := doc.Rooms[i].Name
		at := slices.IndexFunc(d.Rooms, func(r cluster.NamedRoom) bool { return r.Name == name })
		if at < 0 {
			return nil, proxy.Plan{}, fmt.Errorf("the cluster has no room %s", name)
		}
		id := d.Rooms[at].ID
		if rooms[id] = p.rooms[id]; rooms[id] == nil {
			rooms[id] = p.room(id)
		}
		room, err := p.roomConfig(&doc.Rooms[i], doc.Cookie, rooms[id])
		if err != nil {
			return nil, proxy.Plan{}, fmt.Errorf("room %s: %w", name, err)
		}
		plan.Rooms = append(plan.Rooms, room)
	}
	p.rooms = rooms
	return doc, plan, nil
}

// roomConfig puts what a document says of a room over the settings of this node.
func (p *planner) roomConfig(room *document.Room, cookie map[string]string, in servedRoom) (proxy.RoomConfig, error) {
	v := p.valuesOf(room, cookie)
	t := readClientTLS(v, settings.BackendCA, settings.BackendServerName, settings.BackendCert, settings.BackendKey)
	c := proxy.RoomConfig{Name: room.Name, Strict: room.Strict, Gate: gateConfig(v, readCookieDomain(v)), Page: pageConfig(v)}
	c.Gate.Room, c.Gate.Cluster, c.Gate.Memory, c.Gate.VisitorKey = in, p.cluster, p.memory, p.visitorKey()
	c.Page.Template, c.Page.File = p.templates.named(settings.Page.Of(v)), p.page
	c.Gate.SiteCommands, c.Gate.SiteHeaders = settings.OriginCommands.Of(v), settings.OriginHeaders.Of(v) == "on"
	c.Page.RejectStatus, _ = strconv.Atoi(room.Settings["reject-status"]) // the document has checked it
	c.Gate.CookieSecure = cookie["cookie-secure"] == "always"
	if room.CORS != nil {
		c.Page.CORS = *room.CORS
	}
	if settings.HoldWhenDown.Of(v) == "on" {
		c.SiteDown = in.SiteDown
	}
	if v.Err() != nil {
		return c, v.Err()
	}
	use := "backend"
	if room.Name != document.DefaultRoom {
		use += "-" + room.Name
	}
	var err error
	c.Origin, err = p.certs.originConfig(use, v, t)
	return c, err
}

// valuesOf are the settings of a room: those of the document, then those of this node. A site of
// its own has a name of its own.
func (p *planner) valuesOf(room *document.Room, cookie map[string]string) *settings.Values {
	texts := maps.Clone(room.Settings)
	maps.Copy(texts, cookie)
	if _, named := texts[settings.BackendServerName.Name]; !named && texts[settings.BackendURL.Name] != "" {
		texts[settings.BackendServerName.Name] = ""
	}
	return settings.New(settings.In(settings.Public, settings.Majority, settings.Edge), texts, p.values.Environ())
}

// tellOverridden names the settings of this node that the document wins over. Otherwise an operator
// who edits a variable sees no effect and no reason.
func (p *planner) tellOverridden(serial int64, doc *document.Document) {
	flags := maps.Clone(doc.Cookie)
	if flags == nil {
		flags = map[string]string{}
	}
	for i := range doc.Rooms {
		maps.Copy(flags, doc.Rooms[i].Settings)
		for _, s := range queue.Settings {
			if doc.Rooms[i].Set.Has(s.Setting) {
				flags[strings.ReplaceAll(s.Name, "_", "-")] = ""
			}
		}
	}
	var names []string
	for _, flag := range slices.Sorted(maps.Keys(flags)) {
		if p.values.IsSet(flag) {
			names = append(names, p.values.Describe(flag))
		}
	}
	if len(names) > 0 {
		p.log.Info("the document wins over settings of this node", "serial", serial, "settings", strings.Join(names, ", "))
	}
}

// --- metrics ------------------------------------------------------------------------------------

var (
	serialMetric = metric.Desc("owr_config_serial")
	sinceMetric  = metric.Desc("owr_config_applied_timestamp_seconds")
)

// Describe implements prometheus.Collector.
func (p *planner) Describe(ch chan<- *prometheus.Desc) { ch <- serialMetric; ch <- sinceMetric }

// Collect implements prometheus.Collector. Without a document there is nothing to tell. It holds no
// lock while it sends: whoever reads ch may wait for Ready first.
func (p *planner) Collect(ch chan<- prometheus.Metric) {
	p.mu.Lock()
	serial, since := p.serial, p.since
	p.mu.Unlock()
	if serial > 0 {
		ch <- prometheus.MustNewConstMetric(serialMetric, prometheus.GaugeValue, float64(serial))
		ch <- prometheus.MustNewConstMetric(sinceMetric, prometheus.GaugeValue, float64(since.UnixMilli())/1000)
	}
}
