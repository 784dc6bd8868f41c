package gate

import (
	"sync"
	"sync/atomic"
	"time"
)

// overloaded reports whether this node lacks the time or the memory for the next new visitor. Every
// node stores every visitor, so nodes of one size would otherwise run out of memory together.
func (g *Gate) overloaded() bool {
	return g.crowd.turnsAway() || g.cfg.Memory != nil && g.cfg.Memory.Short()
}

// A shedder turns new visitors away while the cluster cannot keep up with them. So the new visitors
// that it accepts are answered in time, and active visitors notice nothing.
//
// It watches how long decisions take, as CoDel watches a queue (RFC 8289). A burst delays some
// decisions, and an election delays all that were in progress. But only an overload makes even the
// fastest decision of several intervals in a row take longer than shedTarget. Then the shedder
// turns away a growing share of the new visitors. The share shrinks again with each interval that
// was better, even if few decisions were made in it.
//
// A visitor that has a place or a slot is never turned away. Any number of goroutines may use a
// shedder.
type shedder struct {
	now    func() time.Time
	random func() float64
	share  atomic.Int32 // of the new visitors, in percent

	mu    sync.Mutex
	begun time.Time     // start of the interval
	least time.Duration // the shortest decision in it; 0: none yet
	bad   int           // intervals in a row that were over shedTarget
}

const (
	shedInterval = 250 * time.Millisecond
	shedTarget   = 500 * time.Millisecond
	shedAfter    = 2  // bad intervals in a row
	shedStep     = 15 // percent
	shedMost     = 90 // percent; without any decisions we could not see that the overload is over
)

func newShedder(cfg *Config) *shedder {
	return &shedder{now: cfg.Now, random: cfg.Random, begun: cfg.Now()}
}

// turnsAway reports whether the next new visitor has to come back later.
func (s *shedder) turnsAway() bool {
	if s.share.Load() == 0 {
		return false
	}
	s.mu.Lock()
	if s.now().Sub(s.begun) > 4*shedInterval {
		s.turn(0) // no decision for a while
	}
	s.mu.Unlock()
	return s.random()*100 < float64(s.share.Load())
}

// took records how long a decision took, or how long a request waited for one in vain.
func (s *shedder) took(d time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.least == 0 || d < s.least {
		s.least = max(d, 1)
	}
	if s.now().Sub(s.begun) >= shedInterval {
		s.turn(s.least)
	}
}

// feel is took for a value that is measured all the time and is mostly zero. While there is no
// overload, it costs almost nothing.
func (s *shedder) feel(d time.Duration) {
	if d > 0 || s.share.Load() > 0 {
		s.took(d)
	}
}

// turn ends an interval. The caller holds s.mu.
func (s *shedder) turn(least time.Duration) {
	share := s.share.Load()
	if least <= shedTarget {
		s.bad = 0
		intervals := 1
		// When the shedder accepts few visitors, the next decision may come late. Its result then
		// counts for all the time since the last one.
		if least > 0 {
			intervals = max(1, int(s.now().Sub(s.begun)/shedInterval))
		}
		for range min(intervals, shedMost) {
			share = share * 3 / 4
		}
		s.share.Store(share)
	} else if s.bad++; s.bad >= shedAfter {
		s.share.Store(min(share+shedStep, shedMost))
	}
	s.begun, s.least = s.now(), 0
}

// patience returns how many times longer than usual waiting visitors are asked to stay away: 1 to
// 4.
func (s *shedder) patience() float64 { return 1 + 3*float64(s.share.Load())/100 }
