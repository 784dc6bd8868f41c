package harness

import (
	"maps"
	"net/http"
	"sync"
	"testing"
	"time"
)

// A World is a cluster with its Redis and its origin, and the history of its visitors' requests.
type World struct {
	*Cluster
	Redis  *Redis
	Origin *Origin
	Max    int // slots

	mu     sync.Mutex
	events []Event
}

// NewWorld starts three nodes, a Redis and an origin, with that many slots.
func NewWorld(t testing.TB, slots int, settings Settings) *World {
	t.Helper()
	w := PrepareWorld(t, slots, settings)
	w.Start()
	return w
}

// PrepareWorld is NewWorld without the start of the nodes.
func PrepareWorld(t testing.TB, slots int, settings Settings) *World {
	t.Helper()
	Binary(t) // skips the test before anything is started
	w := &World{Redis: NewRedis(t), Origin: NewOrigin(t), Max: slots}
	// A visitor that has asked only once keeps its slot on a slow machine too.
	all := Settings{"WR_MAX_ACTIVE": itoa(slots), "WR_FIRST_HIT_TTL": "600", "WR_LOG_LEVEL": "debug"}
	maps.Copy(all, w.Redis.Settings())
	maps.Copy(all, settings)
	w.Cluster = NewCluster(t, 3, w.Origin.URL, all)
	return w
}

// Browser creates a visitor whose requests become part of the history.
func (w *World) Browser() *Browser {
	return NewBrowser(w.t, func(e Event) {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.events = append(w.events, e)
	})
}

// Events returns all requests so far.
func (w *World) Events() []Event {
	w.mu.Lock()
	defer w.mu.Unlock()
	return append([]Event(nil), w.events...)
}

// Forget deletes everything that visitors and the origin have seen so far, but not when each
// visitor first came. It is for use after harm in which owr lets in more visitors on purpose than
// there are slots.
func (w *World) Forget() {
	w.mu.Lock()
	w.events = Arrivals(w.events)
	w.mu.Unlock()
	w.Origin.mu.Lock()
	w.Origin.hits = nil
	w.Origin.mu.Unlock()
}

// LineUp sends count new visitors, one after the other, each to the next node. It returns those
// inside and those waiting, in order.
func (w *World) LineUp(count int) (inside, waiting []*Browser) {
	w.t.Helper()
	for i := range count {
		b := w.Browser()
		var e Event
		WaitFor(w.t, "a newcomer gets a decision", 20*time.Second, func() bool { // a busy machine causes elections
			e = b.Visit(w.Nodes[i%len(w.Nodes)], "/")
			return e.Status != http.StatusServiceUnavailable || e.Outcome != Failed
		})
		switch e.Outcome {
		case Inside:
			inside = append(inside, b)
		case Waiting:
			waiting = append(waiting, b)
		default:
			w.t.Fatalf("a newcomer: %v", e)
		}
	}
	return inside, waiting
}
