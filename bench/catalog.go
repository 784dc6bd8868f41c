//go:build linux

package main

import "slices"

// A benchRow is one row of the catalog: what it measures, and how.
type benchRow struct {
	name    string
	title   string
	quick   bool // part of -quick
	measure func(*lab) ([]*figure, error)
}

var catalog = append(trafficRows(), []benchRow{
	{"slow", "5,000 slow readers; small requests beside a download", false, measureSlow},
	{"client", "what the load generator itself costs, beside wrk", false, measureClient},
	{"allocs", "the hot path allocates nothing", true, measureAllocs},
	{"growth", "CPU per proxied request as the active visitors grow", true, measureGrowth},
	{"poll", "polls of waiting visitors as the queue grows", true, measurePoll},
	{"version2", "polls that say how long it takes, against those that do not", false, measureVersion2},
	{"streams", "5,000 event streams on one node, beside visitors inside", false, measureStreams},
	{"arrivals", "arrivals over HTTP on three nodes, fsync on", false, measureArrivals},
	{"rooms", "arrivals in 64 rooms at once", false, measureRooms},
	{"snapshots", "arrivals while every node writes a snapshot of a million rows", false, measureSnapshots},
	{"commit", "commit of one arrival on an idle cluster", true, measureCommit},
	{"failover", "leader kill -9: until arrivals are answered again", false, measureFailover},
	{"handover", "leader SIGTERM: the longest an arrival elsewhere waits", false, measureHandover},
	{"restart", "a follower with a million rows: restart to ready", false, measureRestart},
	{"memory", "peak resident size with a million waiting", false, measureMemory(1_000_000, nil)},
	{"memory10", "the same with ten million", false, measureMemory(10_000_000, atMost(1200))},
	{"import", "a million visitors of a Lua room taken over", false, measureImport},
	{"mirror", "the mirror at 20,000 changes a second", false, measureMirror},
	{"hung", "decisions while Redis hangs", false, measureHung},
	{"overload", "three times the peak's load", false, measureOverload},
}...)

func (r benchRow) wanted(o options) bool {
	if o.rows != nil {
		isTraffic := slices.ContainsFunc(traffics, func(t traffic) bool { return t.name == r.name })
		return o.rows.MatchString(r.name) || isTraffic && o.rows.MatchString("traffic")
	}
	return !o.quick || r.quick
}
