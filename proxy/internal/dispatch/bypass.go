package dispatch

import (
	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/time/rate"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/route"
)

// A rule lets some requests bypass one room. Its counter is that of the room.
type rule struct {
	passed prometheus.Counter
	rate   *rate.Limiter // nil: no limit; one for all rooms that the rule is for
}

// addRules gives each room of a plan its rules.
func (p *plan) addRules(passed *prometheus.CounterVec) {
	if p.router == nil {
		return
	}
	limiters := make(map[*route.Bypass]*rate.Limiter)
	for i, r := range p.rooms {
		r.rules = make(map[*route.Bypass]*rule)
		for _, b := range p.router.Rules(i) {
			if limiters[b] == nil && b.Rate > 0 {
				limiters[b] = rate.NewLimiter(rate.Limit(b.Rate), b.Rate)
			}
			r.rules[b] = &rule{passed.WithLabelValues(r.Config.Name, b.Name), limiters[b]}
		}
	}
}

// decide decides about a request that a rule lets pass the room by.
func (r *rule) decide(g *gate.Gate, h *http1.Head) gate.Verdict {
	v := g.Bypass(h, r.rate == nil || r.rate.Allow())
	if v.Outcome == gate.LetIn {
		r.passed.Inc()
	}
	return v
}
