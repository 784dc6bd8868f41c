package dispatch

import (
	"errors"
	"fmt"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/origin"
	"github.com/openwaitingroom/owr/proxy/via"
	"github.com/openwaitingroom/owr/route"
)

// A plan is a set of rooms with the router that chooses among them. It does not change.
type plan struct {
	router  *route.Router
	rooms   []*Room // rooms[0] is the default room
	named   map[string]*Room
	common  *gate.Common
	proxies *via.Proxies
}

// Apply sets the rooms for all requests that start from now on. configs[0] is the default room,
// and without a router the only one. After an error nothing has changed. One caller at a time.
func (d *Dispatcher) Apply(router *route.Router, configs []RoomConfig) error {
	before := d.plan.Load()
	next, err := d.compile(router, configs, before)
	if err != nil {
		return err
	}
	if err := exchangeMetrics(before.collectors(), next.collectors()); err != nil {
		return fmt.Errorf("register metrics: %w", err)
	}
	next.addRules(d.bypassed)
	d.plan.Store(next)

	keeps := make(map[*origin.Pool]bool)
	var rooms []gate.Room
	for _, r := range next.rooms {
		keeps[r.Origin] = true
		r.Origin.Tell(r.Config.SiteDown)
		rooms = append(rooms, r.Config.Gate.Room)
	}
	next.common.SetRooms(rooms)
	for _, r := range before.rooms {
		if !keeps[r.Origin] {
			r.Origin.Retire()
		}
		for b := range r.rules {
			if !next.hasRule(r.Config.Name, b.Name) {
				d.bypassed.DeleteLabelValues(r.Config.Name, b.Name)
			}
		}
	}
	return nil
}

// compile makes a plan. It takes over from the plan before what both have in common.
func (d *Dispatcher) compile(router *route.Router, configs []RoomConfig, before *plan) (*plan, error) {
	switch {
	case len(configs) == 0:
		return nil, errors.New("config: a plan has at least the default room")
	case router != nil && router.Rooms() > len(configs):
		return nil, fmt.Errorf("config: the router knows %d rooms, and the plan has %d", router.Rooms(), len(configs))
	}
	first := &configs[0].Gate
	next := &plan{
		router: router, named: make(map[string]*Room), common: before.common,
		proxies: via.NewProxies(d.cfg.TrustedProxies, d.cfg.HTTPS, first.CookieDomain),
	}
	if next.common == nil || !first.Shares(&before.rooms[0].Config.Gate) {
		next.common = gate.NewCommon(*first)
	}
	for _, cfg := range configs {
		if err := cfg.complete(); err != nil {
			return nil, err
		}
		switch cfg.Gate.Common = next.common; {
		case next.named[cfg.Name] != nil:
			return nil, fmt.Errorf("config: two rooms are called %q", cfg.Name)
		case !cfg.Gate.Shares(first):
			return nil, fmt.Errorf("config: room %q has another cookie, or other limits at the edge, than the default room", cfg.Name)
		}
		cfg.Page.Push = d.cfg.Push
		r, err := newRoom(cfg, before.named[cfg.Name], d.cfg.Log, d.cfg.Registerer)
		if err != nil {
			return nil, err
		}
		if r.live == nil {
			r.live = &liveRoom{d: d, name: cfg.Name, tallies: newRoomTallies(len(d.tallies.all))}
		}
		if r.Origin.May == nil {
			r.Origin.Traffic = &d.origins
			r.Origin.May = func() bool { return d.cfg.MayDial(r.Origin) }
		}
		next.rooms = append(next.rooms, r)
		next.named[cfg.Name] = r
	}
	return next, nil
}

// collectors returns the metrics of all rooms.
func (p *plan) collectors() (all []*collectors) {
	for _, r := range p.rooms {
		all = append(all, r.gateMetrics, r.originMetrics)
	}
	return all
}

// hasRule reports whether a room has a rule of that name.
func (p *plan) hasRule(room, name string) bool {
	if r := p.named[room]; r != nil {
		for b := range r.rules {
			if b.Name == name {
				return true
			}
		}
	}
	return false
}
