//go:build linux

package main

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// connections is how many browsers ask at once.
const connections = 32

// A traffic is a row that measures CPU per request of visitors inside, against the better one of
// nginx and HAProxy.
type traffic struct {
	name, what string
	target     float64
	quick      bool
	setup
	mix        []resource // each connection asks for these in turn
	afterPost  bool       // each connection starts with a POST; the target is against owr without it
	reconnect  bool       // each pass through mix has a new connection
	perVisitor int        // requests until a connection goes on as another visitor; 0: never
}

var (
	overTLS = setup{tls: true}

	// A visit to the shop is five page views of ten requests each. Its 50 requests are 5 pages,
	// 20 files of 30 kB, one of 500 kB, 21 small GETs and 3 forms.
	pageView = []resource{chunkedPage, mediumFile, smallGet, mediumFile, smallGet, mediumFile, smallGet, mediumFile, smallGet}
	shopMix  = slices.Concat(pageView, only(smallGet), pageView, only(formPost), pageView, only(largeFile),
		pageView, only(formPost), pageView, only(formPost))
)

func only(r resource) []resource { return []resource{r} }

var traffics = []traffic{
	{
		name: "shop", what: "a shop's mix, TLS, three nodes", target: 1.05, quick: true,
		setup: setup{nodes: 3, tls: true, httpsSite: true, visitors: 100_000},
		mix:   shopMix, reconnect: true, perVisitor: len(pageView) + 1,
	},
	{name: "get", what: "small GET", target: 0.95, quick: true, mix: only(smallGet)},
	{name: "30k", what: "30 kB with a length", target: 1, mix: only(mediumFile)},
	{name: "chunked", what: "30 kB, chunked", target: 1, mix: only(chunkedPage)},
	{name: "500k", what: "500 kB", target: 1, mix: only(largeFile)},
	{name: "post", what: "POST of 600 bytes", target: 1, mix: only(formPost)},
	{name: "after-post", what: "small GET after a POST", target: 1.05, mix: only(smallGet), afterPost: true},
	{name: "tls-get", what: "TLS, small GET", target: 1.05, setup: overTLS, mix: only(smallGet)},
	{name: "tls-30k", what: "TLS, 30 kB", target: 1.05, setup: overTLS, mix: only(mediumFile)},
	{name: "tls-post", what: "TLS, POST", target: 1.05, setup: overTLS, mix: only(formPost)},
	{name: "tls-site", what: "TLS, small GET, https site", target: 1.05, setup: setup{tls: true, httpsSite: true}, mix: only(smallGet)},
	{name: "tls-new", what: "TLS, new connection, small GET", target: 1.05, setup: overTLS, mix: only(smallGet), reconnect: true},
}

func trafficRows() (rows []benchRow) {
	for _, t := range traffics {
		rows = append(rows, benchRow{t.name, "traffic: " + t.what, t.quick, t.measure})
	}
	return rows
}

func (t traffic) measure(l *lab) ([]*figure, error) {
	s, err := l.site()
	if err != nil {
		return nil, err
	}
	c, sides, err := l.sides(s, t.setup)
	if err != nil {
		return nil, err
	}
	loads := slices.Repeat([]traffic{t}, len(sides))
	if t.afterPost {
		sides, loads = append(sides, sides[0]), append(loads, traffic{mix: t.mix})
	}
	visitors := c.crowd(0, cmp.Or(t.visitors, connections))
	var seen atomic.Int64
	nextCookie := func() []byte { return visitors.cookie(int(seen.Add(1)) % visitors.count) }
	micros, rates := make([][]float64, len(sides)), make([][]float64, len(sides))
	for round := range l.o.rounds {
		for turn := range sides {
			i := (round + turn) % len(sides) // no side is always the first
			got, err := loads[i].sample(l, sides[i], nextCookie)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", sides[i].name, err)
			}
			micros[i], rates[i] = append(micros[i], got.micros), append(rates[i], got.rate)
		}
	}
	share, err := c.loopShare()
	if err != nil {
		return nil, err
	}
	figures := []*figure{againstBest(t.what, "µs", sides, micros).on("traffic", 0).noted(
		"requests/s: owr %s, nginx %s, HAProxy %s; %.1f %% were counted in the event loops",
		number(median(rates[0])), number(median(rates[1])), number(median(rates[2])), share)}
	if t.afterPost {
		figures = append(figures, compare("the same against owr without the POST", "µs",
			newSeries("owr", micros[0]), newSeries("owr, GET only", micros[3])))
	}
	figures[len(figures)-1].wants(atMost(t.target), atMost(3))
	if len(t.mix) > 1 {
		figures = append(figures, alone("requests served in the event loops", "%",
			newSeries("owr", []float64{share})).wants(atLeast(95), nil))
	}
	return figures, nil
}

// sample measures one side for one window. The load runs before the window opens, so that the
// window sees neither the first handshakes nor cold pools.
func (t traffic) sample(l *lab, s side, nextCookie func() []byte) (sample, error) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // the client takes one core at most
	warmUp, window := 200*time.Millisecond, l.o.trafficWindow
	if t.nodes > 1 {
		warmUp, window = time.Second, 2*window // touches are replicated once a second
	}
	ctx, stop := context.WithCancel(l.ctx)
	defer stop()
	var answered atomic.Int64
	var started, ended sync.WaitGroup
	errs := make([]error, connections)
	started.Add(connections)
	for n := range connections {
		ended.Go(func() {
			start := sync.OnceFunc(started.Done)
			errs[n] = t.browse(ctx, s, n, nextCookie, func() { start(); answered.Add(1) })
			start()
			stop()
		})
	}
	started.Wait()
	sleep(ctx, warmUp)
	profiled := l.profile(l.row+"-"+s.name, s.processes, window)
	cpu, before, begun := cpuOfAll(s.processes), answered.Load(), time.Now()
	sleep(ctx, window)
	cpu = cpuOfAll(s.processes) - cpu
	requests, seconds := float64(answered.Load()-before), time.Since(begun).Seconds()
	err := profiled() // perf starts late, and needs the load to its end
	stop()
	ended.Wait()
	if err := cmp.Or(cmp.Or(errs...), err); err != nil {
		return sample{}, err
	}
	if requests == 0 {
		return sample{}, errors.New("no request was answered")
	}
	return sample{rate: requests / seconds, micros: 1e6 * cpu / requests}, nil
}

// browse is the n-th browser. It asks until ctx ends, or until a response is wrong.
func (t traffic) browse(ctx context.Context, s side, n int, nextCookie func() []byte, answered func()) error {
	var b browser
	defer b.hangUp()
	cookie := nextCookie()
	// The browsers start at different places of the mix, and go from one instance to the next.
	for i := n * len(t.mix) / connections; ctx.Err() == nil; i++ {
		if b.Conn == nil || t.reconnect && i%len(t.mix) == 0 {
			err := b.connect(net.Dialer{}, s, n+i/len(t.mix))
			if err == nil && t.afterPost {
				err = b.fetch(formPost, cookie)
			}
			if err != nil {
				return err
			}
		}
		if t.perVisitor > 0 && i%t.perVisitor == 0 {
			cookie = nextCookie()
		}
		if err := b.fetch(t.mix[i%len(t.mix)], cookie); err != nil {
			return err
		}
		answered()
	}
	return nil
}

// loopShare returns the percentage of all requests so far that the nodes have counted in their
// event loops. It is 0 for a binary without the counter.
func (c *cluster) loopShare() (float64, error) {
	byDriver := make(map[string]float64)
	for _, n := range c.nodes {
		response, err := quickClient.Get("http://" + n.admin + "/metrics")
		if err != nil {
			return 0, err
		}
		lines := bufio.NewScanner(response.Body)
		for lines.Scan() {
			driver, count := "", 0.0
			if _, err := fmt.Sscanf(lines.Text(), "owr_http_driver_requests_total{driver=%q} %g", &driver, &count); err == nil {
				byDriver[driver] += count
			}
		}
		if err := errors.Join(lines.Err(), response.Body.Close()); err != nil {
			return 0, err
		}
	}
	return 100 * byDriver["loop"] / max(1, byDriver["loop"]+byDriver["fasthttp"]), nil
}
