package dispatch

import (
	"slices"

	"github.com/prometheus/client_golang/prometheus"
)

// collectors are the metrics of one part of a room. They come into the registry and leave it
// together, as the part does. The part itself registers them here, which changes no registry. Its
// counters are those of the part before it, which go on counting. Its gauges are its own.
type collectors struct {
	node       prometheus.Registerer // for metrics that all rooms share
	registerer prometheus.Registerer // adds the name of the room as a label
	before     []prometheus.Collector
	all        []prometheus.Collector
}

// collectorsAfter returns the collectors of a part that takes the place of another. before is nil
// for the first one.
func collectorsAfter(before *collectors, room string, node prometheus.Registerer) *collectors {
	c := &collectors{node: node, registerer: prometheus.WrapRegistererWith(prometheus.Labels{"room": room}, node)}
	if before != nil {
		c.before = before.all
	}
	return c
}

// Node implements metric.RoomRegisterer. Metrics that are registered there stay when the room goes.
func (c *collectors) Node() prometheus.Registerer { return c.node }

// Register implements prometheus.Registerer.
func (c *collectors) Register(m prometheus.Collector) error {
	if _, gauge := m.(prometheus.Gauge); !gauge {
		name := describe(m)
		for _, left := range c.before {
			if describe(left) == name {
				c.all = append(c.all, left)
				return prometheus.AlreadyRegisteredError{ExistingCollector: left, NewCollector: m}
			}
		}
	}
	c.all = append(c.all, m)
	return nil
}

// describe returns the description of a collector that has one alone: name, help and labels.
func describe(m prometheus.Collector) string {
	one := make(chan *prometheus.Desc, 1)
	m.Describe(one)
	return (<-one).String()
}

// MustRegister implements prometheus.Registerer.
func (c *collectors) MustRegister(all ...prometheus.Collector) { c.all = append(c.all, all...) }

// Unregister implements prometheus.Registerer.
func (c *collectors) Unregister(m prometheus.Collector) bool {
	i := slices.Index(c.all, m)
	if i >= 0 {
		c.all = slices.Delete(c.all, i, i+1)
	}
	return i >= 0
}

// publish registers all, or none and returns the reason.
func (c *collectors) publish() error {
	for i, m := range c.all {
		if err := c.registerer.Register(m); err != nil {
			withdraw(c.registerer, c.all[:i])
			return err
		}
	}
	return nil
}

func withdraw(registerer prometheus.Registerer, all []prometheus.Collector) {
	for _, m := range all {
		registerer.Unregister(m)
	}
}

// exchangeMetrics replaces the metrics of one plan by those of another. Parts that are in both keep
// theirs. After an error, all is as it was before.
func exchangeMetrics(before, next []*collectors) error {
	var gone, come []*collectors
	for _, c := range before {
		if !slices.Contains(next, c) {
			withdraw(c.registerer, c.all)
			gone = append(gone, c)
		}
	}
	for _, c := range next {
		if slices.Contains(before, c) {
			continue
		}
		if err := c.publish(); err != nil {
			for _, c := range come {
				withdraw(c.registerer, c.all)
			}
			for _, c := range gone {
				_ = c.publish() // nothing has taken its place
			}
			return err
		}
		come = append(come, c)
	}
	return nil
}
