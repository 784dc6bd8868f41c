package dispatch

import (
	"cmp"
	"errors"
	"log/slog"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/origin"
	"github.com/openwaitingroom/owr/proxy/page"
	"github.com/openwaitingroom/owr/queue"
	"github.com/openwaitingroom/owr/route"
)

// DefaultRoom is the name of the room that is always there.
const DefaultRoom = "default"

// A RoomConfig is a proxy.RoomConfig, which describes the fields.
type RoomConfig struct {
	Name     string
	Gate     gate.Config
	Page     page.Config
	Origin   origin.Config
	Strict   bool
	SiteDown func(down bool)
}

// complete fills in the defaults, and reports what no room can work without.
func (c *RoomConfig) complete() error {
	switch {
	case c.Name == "" || strings.Trim(c.Name, "-_0123456789abcdefghijklmnopqrstuvwxyz") != "":
		return errors.New("config: the name of a room has letters in lower case, digits, - and _ alone")
	case c.Gate.Room == nil:
		return errors.New("config: Room is missing")
	case c.Gate.Cluster == nil:
		return errors.New("config: Cluster is missing")
	case c.Origin.URL == nil:
		return errors.New("config: the URL of the origin is missing")
	}
	if c.Gate.Pow {
		c.Page.Work = c.Gate.PowWait
	}
	c.Gate.DecisionTimeout = cmp.Or(c.Gate.DecisionTimeout, 3*time.Second)
	return nil
}

// A Room is one waiting room in one plan. It does not change. If the next plan has the same config
// for its gate, its pages or its origin, the room there has the same part.
type Room struct {
	Config RoomConfig
	Gate   *gate.Gate
	Pages  *page.Set
	Origin *origin.Pool
	rules  map[*route.Bypass]*rule // by which requests bypass the room

	gateMetrics, originMetrics *collectors

	live *liveRoom // that of all rooms of this name
}

// newRoom makes a room. It takes over what it can from before, the room of that name in the current
// plan, if there is one.
func newRoom(cfg RoomConfig, before *Room, log *slog.Logger, registerer prometheus.Registerer) (r *Room, err error) {
	if before == nil {
		before = &Room{}
	}
	r = &Room{Config: cfg, live: before.live}
	if cfg.Name != DefaultRoom {
		log = log.With("room", cfg.Name)
	}

	r.Gate, r.gateMetrics = before.Gate, before.gateMetrics
	if r.Gate == nil || !same(before.Config.Gate, cfg.Gate) {
		r.gateMetrics = collectorsAfter(before.gateMetrics, cfg.Name, registerer)
		if r.Gate, err = gate.New(cfg.Gate, log, r.gateMetrics); err != nil {
			return nil, err
		}
	}
	r.Pages = before.Pages
	if r.Gate != before.Gate || !same(before.Config.Page, cfg.Page) {
		if r.Pages, err = page.New(cfg.Page, cfg.Gate.Room, r.Gate); err != nil {
			return nil, err
		}
	}
	r.Origin, r.originMetrics = before.Origin, before.originMetrics
	if r.Origin == nil || !same(before.Config.Origin, cfg.Origin) || before.Config.Gate.CookieName != cfg.Gate.CookieName {
		r.originMetrics = collectorsAfter(before.originMetrics, cfg.Name, registerer)
		if r.Origin, err = origin.New(cfg.Origin, cfg.Gate.CookieName, log, r.originMetrics); err != nil {
			return nil, err
		}
	}
	return r, nil
}

// isShut reports whether the room is in a mode in which nobody passes.
func (r *Room) isShut() bool {
	mode := r.Config.Gate.Room.Limits().Mode
	return mode == queue.ModePause || mode == queue.ModeReject
}
