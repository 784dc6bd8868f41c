package metric

import (
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"
)

// Counts is a counter with one label, whose values are known beforehand. The series of a value
// begins with its first event, so a value that never occurs costs a scraper nothing. Any number of
// goroutines may use it.
type Counts struct {
	desc     *prometheus.Desc
	values   []string
	fromZero int
	counts   []atomic.Int64
}

// Counts makes such a counter. The first fromZero values have their series from the start, so that
// increase() sees their first event.
func (m *Maker) Counts(name string, values []string, fromZero int) *Counts {
	return made(m, name, func(r *Row, labels []string) *Counts {
		return &Counts{prometheus.NewDesc(r.Name, r.Help, labels, nil), values, fromZero, make([]atomic.Int64, len(values))}
	})
}

// Inc counts one event of the value with that index.
func (c *Counts) Inc(value int) { c.counts[value].Add(1) }

// Describe implements prometheus.Collector.
func (c *Counts) Describe(out chan<- *prometheus.Desc) { out <- c.desc }

// Collect implements prometheus.Collector.
func (c *Counts) Collect(out chan<- prometheus.Metric) {
	for i := range c.counts {
		if n := c.counts[i].Load(); n > 0 || i < c.fromZero {
			out <- prometheus.MustNewConstMetric(c.desc, prometheus.CounterValue, float64(n), c.values[i])
		}
	}
}
