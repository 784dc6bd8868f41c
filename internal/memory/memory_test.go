package memory

import (
	"log/slog"
	"math"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestShortageBeginsAndEnds(t *testing.T) {
	var lines strings.Builder
	w, now := &Watch{log: slog.New(slog.NewTextHandler(&lines, nil))}, time.Now()
	for _, step := range []struct {
		name                          string
		after                         time.Duration
		live, garbage, reserve, limit uint64
		collects, short               bool
		says                          string
	}{
		{"no limit", time.Minute, 1 << 40, 0, 1 << 40, math.MaxInt64, false, false, ""},
		{"below the limit", time.Minute, 45, 0, 44, 100, false, false, ""},
		{"garbage does not count", time.Minute, 45, 40, 44, 100, true, false, ""},
		{"the reserve counts", time.Minute, 46, 0, 45, 100, true, true, "503"},
		{"collections are spaced", time.Second, 46, 0, 45, 100, false, true, ""},
		{"a little less does not end it", time.Minute, 46, 0, 41, 100, true, true, ""},
		{"a shorter queue ends it in a heap of the same size", time.Minute, 46, 0, 38, 100, true, false, "accepted"},
		{"a lowered limit", time.Minute, 46, 0, 38, 90, true, true, "503"},
	} {
		u, collected := usage{live: step.live + step.garbage, limit: step.limit}, false
		w.read, w.reserve = func() usage { return u }, func() uint64 { return step.reserve }
		w.collect = func() { u.live, collected = step.live, true }
		lines.Reset()
		now = now.Add(step.after)
		w.decide(now, u)
		if w.Short() != step.short || collected != step.collects {
			t.Errorf("%s: short %v, collected %v, want %v, %v", step.name, w.Short(), collected, step.short, step.collects)
		}
		if got := lines.String(); !strings.Contains(got, step.says) || step.says == "" && got != "" {
			t.Errorf("%s: the log has %q, want %q", step.name, got, step.says)
		}
	}
}

func TestGarbageGrowsWithWhatIsScanned(t *testing.T) {
	for _, c := range []struct {
		live, scanned uint64 // MiB
		want          int
	}{{0, 0, 400}, {10, 5, 160}, {20, 5, 100}, {64, 5, 50}, {600, 5, 20}, {600, 310, 50}, {600, 700, 100}} {
		if got := (usage{live: c.live << 20, scanned: c.scanned << 20}).gcPercent(); got != c.want {
			t.Errorf("%d MiB live, %d scanned: GOGC %d, want %d", c.live, c.scanned, got, c.want)
		}
	}
}

func TestWatchFollowsTheRuntime(t *testing.T) {
	t.Setenv("GOMEMLIMIT", "1GiB")
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(1 << 30))
	defer debug.SetGCPercent(debug.SetGCPercent(defaultPercent))
	table := make([]byte, 200<<20)
	runtime.GC()
	for gogc, want := range map[string]int{"": leastPercent, "100": defaultPercent} {
		t.Setenv("GOGC", gogc)
		synctest.Test(t, func(t *testing.T) {
			w := Start(slog.New(slog.DiscardHandler), func() uint64 { return 800 << 20 })
			time.Sleep(2 * lookEvery)
			w.Close()
			if got := debug.SetGCPercent(defaultPercent); got != want || !w.Short() {
				t.Errorf("with GOGC=%q: percent %d, short %v, want %d and true", gogc, got, w.Short(), want)
			}
		})
	}
	runtime.KeepAlive(table)
}
