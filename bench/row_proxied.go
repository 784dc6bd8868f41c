//go:build linux

package main

import (
	"fmt"
	"os/exec"
)

// measureClient compares our own client with wrk on the same server, the origin alone. This shows
// how much of a row's numbers is due to the client.
func measureClient(l *lab) ([]*figure, error) {
	_, origin, err := l.origin()
	if err != nil {
		return nil, err
	}
	cookie := make([]byte, 71)
	for i := range cookie {
		cookie[i] = 'a'
	}
	one := newRequest("/")
	var ours, theirs, oursRate, theirsRate []float64
	for range l.o.rounds {
		w, err := l.wrk(origin, "/", 32, l.o.window, wrkHeaders(cookie)...)
		if err != nil {
			return nil, err
		}
		r, err := load{targets: []string{origin}, conns: 32, duration: l.o.window, next: func(_ *conn, dst []byte) []byte { return one.append(dst, cookie) }}.run(l.ctx)
		if err == nil {
			err = r.only(200)
		}
		if err != nil {
			return nil, err
		}
		ours, theirs = append(ours, 1e6*r.client/float64(r.requests)), append(theirs, 1e6*w.client/w.requests)
		oursRate, theirsRate = append(oursRate, r.rate()), append(theirsRate, w.rate())
	}
	return []*figure{
		compare("CPU of the client per request, ours against wrk", "µs", newSeries("own client", ours), newSeries("wrk", theirs)),
		compare("requests/s that the client drives, ours against wrk", "req/s", newSeries("own client", oursRate), newSeries("wrk", theirsRate)),
	}, nil
}

// measureAllocs runs the tests that check that the hot path does not allocate.
func measureAllocs(l *lab) ([]*figure, error) {
	run := exec.CommandContext(l.ctx, "go", "test", "-count", "1", "-run", "Alloc", "./queue", "./proxy")
	broken := 0.0
	note := ""
	if out, err := run.CombinedOutput(); err != nil {
		broken, note = 1, string(out)
	}
	f := alone("allocation tests that fail", "", newSeries("owr", []float64{broken})).wants(atMost(0), atMost(0))
	f.Note = note
	return []*figure{f}, nil
}

// measureGrowth measures the cost of a request as the room fills: the same load over more and more
// visitors.
func measureGrowth(l *lab) ([]*figure, error) {
	sizes := []int{1_000, 10_000, 100_000, 1_000_000}
	if l.o.quick {
		sizes = []int{1_000, 1_000_000}
	}
	_, origin, err := l.origin()
	if err != nil {
		return nil, err
	}
	bare, address, err := l.proxyChild("fasthttp", origin)
	if err != nil {
		return nil, err
	}
	type room struct {
		c         *cluster
		all, some func(*conn, []byte) []byte
	}
	var rooms []room
	for _, n := range sizes {
		c, err := l.cluster(place{nodes: 1, origin: origin, maxActive: n, active: n})
		if err != nil {
			return nil, err
		}
		rooms = append(rooms, room{c, c.crowd(0, n).each("/"), c.crowd(0, sizes[0]).each("/")})
	}
	owr, few, base := make([][]float64, len(sizes)), make([][]float64, len(sizes)), []float64(nil)
	for round := range l.o.rounds + 1 {
		for i, r := range rooms {
			all, _, err := l.sampleLoad(r.c.processes(), load{targets: r.c.publics(), conns: 32, duration: l.o.window, next: r.all}, 200)
			if err != nil {
				return nil, fmt.Errorf("%d active: %w", sizes[i], err)
			}
			some, _, err := l.sampleLoad(r.c.processes(), load{targets: r.c.publics(), conns: 32, duration: l.o.window, next: r.some}, 200)
			if err != nil {
				return nil, fmt.Errorf("%d active, 1,000 of them asking: %w", sizes[i], err)
			}
			if round > 0 {
				owr[i], few[i] = append(owr[i], all.micros), append(few[i], some.micros)
			}
		}
		got, _, err := l.sampleLoad([]*process{bare}, load{targets: []string{address}, conns: 32, duration: l.o.window, next: rooms[0].all}, 200)
		if err != nil {
			return nil, err
		}
		if round > 0 {
			base = append(base, got.micros)
		}
	}
	// flat compares the sizes. Its value is the largest ratio between any two of them.
	flat := func(what string, values [][]float64, wide float64) *figure {
		apart := 1.0
		for _, a := range values {
			for _, b := range values {
				apart = max(apart, compare("", "", newSeries("", a), newSeries("", b)).Ratio)
			}
		}
		f := compare(what, "µs", newSeries("owr", values[len(values)-1]), newSeries("at 1,000", values[0]))
		f.Value = apart
		return f.wants(atMost(1.15), atMost(wide)).noted("the target is for the dearest size against the cheapest: %.3f", apart)
	}
	var figures []*figure
	for i, n := range sizes {
		size := thousands(int64(n))
		figures = append(figures,
			compare(size+" active, all of them asking: CPU per request", "µs", newSeries("owr", owr[i]), newSeries("fasthttp", base)).on("cost", float64(n)),
			compare(size+" active, 1,000 of them asking: CPU per request", "µs", newSeries("owr", few[i]), newSeries("fasthttp", base)).on("costfew", float64(n)))
	}
	return append(figures,
		flat("CPU per request, 1,000,000 active against 1,000, all of them asking", owr, 2),
		flat("the same, 1,000 of them asking", few, 1.5)), nil
}
