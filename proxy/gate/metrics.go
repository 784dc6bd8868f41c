package gate

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/openwaitingroom/owr/internal/metric"
)

// gateMetrics are the counters of the gate. Their labels are resolved once, so that counting costs
// one addition.
type gateMetrics struct {
	decisions *metric.Counts // by Outcome
	limited   [limitReasons]prometheus.Counter
	apart     prometheus.Counter
	shadow    prometheus.Counter
	invalid   prometheus.Counter
	leftOff   [cookieAttributes]prometheus.Counter
	unowned   [unownedKinds]prometheus.Counter // nil for OwnedByVisitor
}

// newGateMetrics registers the metrics.
func newGateMetrics(registerer prometheus.Registerer) (*gateMetrics, error) {
	of := metric.ForRoom(registerer)
	limits := of.Counters("owr_limited_total")
	leftOff, unownedOnes := of.Counters("owr_cookie_left_off_total"), of.Counters("owr_unowned_requests_total")
	m := &gateMetrics{
		decisions: of.Counts("owr_decisions_total", outcomeNames[:], int(Works)+1),
		apart:     of.Counter("owr_no_quorum_admitted_total"), shadow: of.Counter("owr_shadow_held_total"), invalid: of.Counter("owr_invalid_cookies_total"),
	}
	for k := OwnedByVisitor + 1; k < unownedKinds; k++ {
		m.unowned[k] = unownedOnes.WithLabelValues(unownedNames[k])
	}
	for r, name := range limitNames {
		m.limited[r] = limits.WithLabelValues(name)
	}
	for a, name := range cookieAttributeNames {
		m.leftOff[a] = leftOff.WithLabelValues(name)
	}
	return m, of.Err()
}
