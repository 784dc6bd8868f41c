package proxy

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/openwaitingroom/owr/internal/metric"
)

// metrics are the counters of the connections. Their labels are resolved once, so that counting
// costs one addition.
type metrics struct {
	handshakes  map[string]prometheus.Counter
	connections prometheus.Gauge
	tunnels     prometheus.Gauge
	panics      prometheus.Counter
}

func newMetrics(cfg *Config) (*metrics, error) {
	of := metric.For(cfg.Registerer)
	of.Gauge("owr_max_connections").Set(float64(cfg.MaxConns))
	m := &metrics{
		handshakes:  map[string]prometheus.Counter{},
		connections: of.Gauge("owr_connections"),
		tunnels:     of.Gauge("owr_tunnels"),
		panics:      of.Counter("owr_panics_total"),
	}
	handshakes := of.Counters("owr_tls_handshakes_total")
	for _, r := range handshakeResults {
		m.handshakes[r] = handshakes.WithLabelValues(r)
	}
	return m, of.Err()
}
