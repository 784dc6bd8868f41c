package dispatch

import (
	"math/rand/v2"
	"strconv"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/openwaitingroom/owr/internal/metric"
	"github.com/openwaitingroom/owr/proxy/access"
	"github.com/openwaitingroom/owr/proxy/internal/meaning"
	"github.com/openwaitingroom/owr/proxy/origin"
)

// A tally counts what one event loop has served, and some of the goroutines. A request only adds to
// it. So loops do not wait for each other's caches, and the sums are made at each scrape.
type tally struct {
	versions  [2]atomic.Int64 // by oldVersion and newVersion
	drivers   [len(driverNames)]atomic.Int64
	InFlight  atomic.Int64 // requests that are being decided or forwarded
	Client    origin.Traffic
	Origin    origin.Traffic // of event loops; that of goroutines is in Dispatcher.origins
	firstByte [access.Sources]metric.Times
	overhead  metric.Times
	connect   metric.Times
	_         [64]byte // keeps the next tally off the last cache line
}

const (
	oldVersion = 0 // HTTP/1.0
	newVersion = 1 // HTTP/1.1
)

var versionNames = [...]string{"1.0", "1.1"}

const (
	byLoop = iota
	byFasthttp
)

var driverNames = [...]string{byLoop: "loop", byFasthttp: "fasthttp"}

// A Meter counts and logs what a driver serves. The driver adds the bytes and requests in flight.
type Meter struct {
	*tally
	number int // of the tally
	driver int
	lines  access.Lines // nil: no access log
}

// LoopMeter returns the meter of the nth event loop, which alone may use it.
func (d *Dispatcher) LoopMeter(n int) Meter {
	m := Meter{tally: &d.tallies.all[n], number: n, driver: byLoop}
	if d.cfg.Access != nil {
		m.lines = d.cfg.Access.Lines.Ring()
	}
	return m
}

// SharedMeter returns a meter for a connection that fasthttp serves.
func (d *Dispatcher) SharedMeter() Meter {
	n := rand.IntN(len(d.tallies.all))
	m := Meter{tally: &d.tallies.all[n], number: n, driver: byFasthttp}
	if d.cfg.Access != nil {
		m.lines = d.cfg.Access.Lines
	}
	return m
}

// A roomTally is the part of a tally that is about one room.
type roomTally struct {
	answers   [access.Sources][6]atomic.Int64 // by the first digit of the status
	site      [6]atomic.Int64                 // the same of the site's answers
	firstByte metric.Times                    // of the site
}

// count adds a request that has ended in a room.
func (t *Meter) count(in *Room, rec *access.Record) {
	if rec.Status == 0 {
		return // nobody has got an answer
	}
	version := newVersion
	if rec.Http10 {
		version = oldVersion
	}
	t.versions[version].Add(1)
	t.drivers[t.driver].Add(1)
	t.firstByte[rec.Source].Observe(rec.FirstByte)
	r := in.live.tally(t.number)
	r.answers[rec.Source][rec.Status/100%6].Add(1)
	if rec.SiteStatus == 0 {
		return
	}
	r.site[rec.SiteStatus/100%6].Add(1)
	away := rec.Answered.Sub(rec.Asked)
	r.firstByte.Observe(away - rec.Connecting)
	if rec.Source != access.ByOwr {
		t.overhead.Observe(rec.FirstByte - away)
	}
	if rec.Connecting > 0 {
		t.connect.Observe(rec.Connecting)
	}
}

// newRoomTallies returns the parts that one room has of so many tallies.
func newRoomTallies(n int) []atomic.Pointer[roomTally] { return make([]atomic.Pointer[roomTally], n) }

// tally returns the part of the nth tally that is about the room.
func (r *liveRoom) tally(n int) *roomTally {
	p := &r.tallies[n]
	if t := p.Load(); t != nil {
		return t
	}
	p.CompareAndSwap(nil, new(roomTally))
	return p.Load()
}

// tallies are all of a server. They are its metrics of requests.
type tallies struct {
	d   *Dispatcher
	all []tally
}

var (
	requestsDesc  = metric.Desc("owr_http_requests_total")
	versionsDesc  = metric.Desc("owr_http_protocol_total")
	firstByteDesc = metric.Desc("owr_request_first_byte_seconds")
	overheadDesc  = metric.Desc("owr_overhead_seconds")
	pollsDesc     = metric.Desc("owr_polls_total")
	siteFirstDesc = metric.Desc("owr_origin_first_byte_seconds")
	connectDesc   = metric.Desc("owr_origin_connect_seconds")
	siteDesc      = metric.Desc("owr_origin_responses_total")
	driversDesc   = metric.Desc("owr_http_driver_requests_total")
	inFlightDesc  = metric.Desc("owr_requests_in_flight")
	bytesDesc     = metric.Desc("owr_bytes_total")
)

// Describe implements prometheus.Collector.
func (ts *tallies) Describe(out chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{
		requestsDesc, versionsDesc, firstByteDesc, overheadDesc, pollsDesc, siteFirstDesc, connectDesc, siteDesc, bytesDesc,
		driversDesc, inFlightDesc,
	} {
		out <- d
	}
}

// Collect implements prometheus.Collector.
func (ts *tallies) Collect(out chan<- prometheus.Metric) {
	count := func(d *prometheus.Desc, n int64, labels ...string) {
		out <- prometheus.MustNewConstMetric(d, prometheus.CounterValue, float64(n), labels...)
	}
	var versions [len(versionNames)]int64
	var firstByte [access.Sources]metric.TimesSum
	var drivers [len(driverNames)]int64
	var inFlight int64
	var overhead, connect metric.TimesSum
	client, site := [2]int64{}, [2]int64{ts.d.origins.In.Load(), ts.d.origins.Out.Load()}
	for i := range ts.all {
		t := &ts.all[i]
		for v := range versions {
			versions[v] += t.versions[v].Load()
		}
		for from := range firstByte {
			firstByte[from].Add(&t.firstByte[from])
		}
		for d := range drivers {
			drivers[d] += t.drivers[d].Load()
		}
		inFlight += t.InFlight.Load()
		overhead.Add(&t.overhead)
		connect.Add(&t.connect)
		client[0], client[1] = client[0]+t.Client.In.Load(), client[1]+t.Client.Out.Load()
		site[0], site[1] = site[0]+t.Origin.In.Load(), site[1]+t.Origin.Out.Load()
	}
	for v, n := range versions {
		count(versionsDesc, n, versionNames[v])
	}
	for from := range firstByte {
		out <- firstByte[from].Metric(firstByteDesc, access.Source(from).String())
	}
	for d, n := range drivers {
		count(driversDesc, n, driverNames[d])
	}
	out <- prometheus.MustNewConstMetric(inFlightDesc, prometheus.GaugeValue, float64(inFlight))
	out <- overhead.Metric(overheadDesc)
	out <- connect.Metric(connectDesc)
	for i, direction := range []string{"in", "out"} {
		count(bytesDesc, client[i], "client", direction)
		count(bytesDesc, site[i], "origin", direction)
	}
	for _, r := range ts.d.plan.Load().rooms {
		r.live.collect(count, out)
	}
}

// collect sends the metrics of one room. The series of an answer begins with the first one: a room
// has few of all that there may be.
func (r *liveRoom) collect(count func(*prometheus.Desc, int64, ...string), out chan<- prometheus.Metric) {
	var answers [access.Sources][6]int64
	var site [6]int64
	var firstByte metric.TimesSum
	for i := range r.tallies {
		t := r.tallies[i].Load()
		if t == nil {
			continue
		}
		for digit := range site {
			site[digit] += t.site[digit].Load()
			for from := range answers {
				answers[from][digit] += t.answers[from][digit].Load()
			}
		}
		firstByte.Add(&t.firstByte)
	}
	for digit := range site {
		class := strconv.Itoa(digit) + "xx"
		if site[digit] > 0 {
			count(siteDesc, site[digit], r.name, class)
		}
		for from := range answers {
			if n := answers[from][digit]; n > 0 {
				count(requestsDesc, n, r.name, access.Source(from).String(), class)
			}
		}
	}
	out <- firstByte.Metric(siteFirstDesc, r.name)
	for answer, name := range meaning.PollNames {
		count(pollsDesc, r.polls[answer].Load(), r.name, name)
	}
}
