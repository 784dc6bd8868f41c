// Package memory keeps the process within its memory limit. It takes the limit from the cgroup,
// paces the garbage collector, and says when the process must not grow any further.
package memory

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"runtime"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

const (
	lookEvery   = 100 * time.Millisecond // the heap grows by 100 MB a second while a node starts
	decideEvery = 5 * time.Second        // at most, since a decision costs a collection
	limitEvery  = 10 * time.Second       // a container can be resized while it runs

	// Memory is short from the first share of GOMEMLIMIT on, until it is below the second.
	shortFrom  = 0.90
	shortUntil = 0.85
)

// A Watch follows the memory of this process. Any number of goroutines may call its methods.
type Watch struct {
	log     *slog.Logger
	reserve func() uint64
	read    func() usage
	collect func()

	short   atomic.Bool
	decided time.Time // run only

	stop context.CancelFunc
	work sync.WaitGroup
}

// Start sets GOMEMLIMIT to 90 % of the cgroup's limit, and watches until Close. GOMEMLIMIT and GOGC
// in the environment go first. reserve returns how many bytes must stay free beside those in use.
func Start(log *slog.Logger, reserve func() uint64) *Watch {
	ctx, stop := context.WithCancel(context.Background())
	_, err := memlimit.Set(memlimit.WithRefreshInterval(ctx, limitEvery))
	if err != nil && !errors.Is(err, memlimit.ErrCgroupsNotSupported) && !errors.Is(err, memlimit.ErrNoCgroup) {
		log.Warn("cannot follow the memory limit of the cgroup: set GOMEMLIMIT", "err", err)
	}
	w := &Watch{log: log, reserve: reserve, read: readUsage, collect: runtime.GC, stop: stop}
	w.work.Go(func() { w.run(ctx) })
	return w
}

// Short reports whether the process is near its limit. It costs one atomic load.
func (w *Watch) Short() bool { return w.short.Load() }

// Close ends the watch.
func (w *Watch) Close() {
	w.stop()
	w.work.Wait()
}

func (w *Watch) run(ctx context.Context) {
	tick := time.NewTicker(lookEvery)
	defer tick.Stop()
	paces, percent := os.Getenv("GOGC") == "", defaultPercent
	for {
		select {
		case now := <-tick.C:
			u := w.read()
			if paces && u.gcPercent() != percent {
				percent = u.gcPercent()
				debug.SetGCPercent(percent)
			}
			w.decide(now, u)
		case <-ctx.Done():
			return
		}
	}
}

// decide begins or ends a shortage. It collects first: the last collection may be minutes old, and
// nobody should be turned away because of garbage.
func (w *Watch) decide(now time.Time, u usage) {
	was, reserve := w.Short(), w.reserve()
	if !was && u.share(reserve) < shortFrom || now.Sub(w.decided) < decideEvery {
		return
	}
	w.collect()
	u, w.decided = w.read(), now
	log := w.log.With("used_mib", u.used()>>20, "reserved_mib", reserve>>20, "gomemlimit_mib", u.limit>>20)
	switch share := u.share(reserve); {
	case !was && share >= shortFrom:
		log.Warn("memory is near its limit: new visitors get 503 until the queue shrinks or the limit is raised")
		w.short.Store(true)
	case was && share < shortUntil:
		log.Info("memory is below its limit again: new visitors are accepted")
		w.short.Store(false)
	}
}
