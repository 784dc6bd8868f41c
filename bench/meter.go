//go:build linux

package main

import (
	"context"
	"time"
)

// A meter measures systems that run, one window after the other. One goroutine uses it.
type meter struct {
	of       *supervisor // whose processes are measured
	o        options
	row      string          // the current row
	profiled map[string]bool // by name
}

// A sample is the result of one window of one side.
type sample struct {
	rate   float64 // requests per second
	micros float64 // CPU per request
	client float64 // how busy the client was: 1 means one core
}

// sampleLoad measures one side for one window. Only the row's first side is profiled.
func (m *meter) sampleLoad(processes []*process, d load, statuses ...int) (sample, report, error) {
	before := cpuOfAll(processes)
	profiled := m.profile(m.row, processes, m.o.window)
	r, err := d.run(m.of.ctx)
	if err == nil {
		err = r.only(statuses...)
	}
	if err != nil {
		return sample{}, r, err
	}
	out := sample{rate: r.rate(), micros: 1e6 * (cpuOfAll(processes) - before) / float64(r.requests), client: r.share()}
	return out, r, profiled()
}

// settle waits a moment, so that a cluster can finish its background work after a load.
func (m *meter) settle() { sleep(m.of.ctx, 300*time.Millisecond) }

// sleep waits for d, or until the run is interrupted.
func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}

func pick(name string, samples []sample, of func(sample) float64) series {
	var values []float64
	for _, s := range samples {
		values = append(values, of(s))
	}
	return newSeries(name, values)
}
