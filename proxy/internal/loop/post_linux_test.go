package loop

import (
	"context"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/proxy/roomtest"
)

// Everything that is posted is called, in order, however it comes.
func TestLoopHeedsEverything(t *testing.T) {
	l := newStand(t, roomtest.New(t, 1), empty)
	const writers, each = 4, 5000
	var called atomic.Int32
	var wg sync.WaitGroup
	for range writers {
		wg.Go(func() {
			last := -1
			for i := range each {
				l.post(func() {
					if i != last+1 {
						t.Errorf("%d is called after %d", i, last)
					}
					last = i
					called.Add(1)
				})
				if i%997 == 0 {
					<-time.After(time.Millisecond) // waves: the loop has caught up, or not
				}
			}
		})
	}
	defer wg.Wait()
	eventually(t, "all are called", func() bool { l.turn(0); return called.Load() == writers*each })
}

// A loop that does not come round is noticed.
func TestTurns(t *testing.T) {
	l := newStand(t, roomtest.New(t, 1), empty)
	wait := l.Turns()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := wait(ctx); err == nil || !strings.Contains(err.Error(), "0 of 1 event loops") {
		t.Errorf("a loop that is stuck: %v", err)
	}
	if l.turn(0); wait(t.Context()) != nil {
		t.Error("a loop that has come round gives no sign")
	}
}
