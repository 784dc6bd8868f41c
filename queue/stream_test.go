package queue

import (
	"io"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"
	"time"
)

// Batches are applied between the rows of a stream. Slots are used again, and chunks of the line go
// away before and behind the reader.
func TestStreamShowsTheTableAsItWasFrozen(t *testing.T) {
	for seed := range uint64(10) {
		r := rand.New(rand.NewPCG(seed, 1))
		table := NewTable(Limits{
			MaxActive: 100, ActiveTTL: 3 * time.Second, ClaimTTL: time.Second, QueueAbsent: time.Second, QueueTTL: 5 * time.Second, FirstHitTTL: time.Second,
		})
		kinds := []Kind{KindArrive, KindArrive, KindEnter, KindTouch, KindReserve, KindClaim, KindLeave}
		batch := Batch{Now: 1_000_000}
		apply := func() {
			batch = Batch{Index: batch.Index + 1, Now: batch.Now + r.Int64N(300), Commands: []Command{{Kind: KindTick}}}
			for range 500 {
				batch.Commands = append(batch.Commands, Command{Kind: kinds[r.IntN(len(kinds))], Token: crowd(r)})
			}
			table.Apply(batch, nil)
		}
		for range 60 {
			apply()
		}
		want, frozen := copied(table).rows, table.Freeze()
		if frozen.chunks < 3 {
			t.Fatalf("seed %d: the line has %d chunks, want several", seed, frozen.chunks)
		}
		var got []Row
		for row := range frozen.Stream() {
			if got = append(got, row); r.IntN(1<<seed) == 0 && batch.Index < 400 {
				apply()
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("seed %d: the %d rows of the stream are not the %d of the table", seed, len(got), len(want))
		}
	}
}

func TestStreamMakesNoCopyOfTheTable(t *testing.T) {
	const visitors = 100_000
	table, batch := NewTable(DefaultLimits()), Batch{Index: 1, Now: 1_000}
	for v := range visitors {
		batch.Commands = append(batch.Commands, Command{Kind: KindArrive, Token: benchToken(v)})
	}
	table.Apply(batch, nil)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	if n, err := table.Freeze().StreamTo(io.Discard); err != nil || n < visitors*rowSize {
		t.Fatalf("%d bytes were written: %v", n, err)
	}
	runtime.ReadMemStats(&after)
	if got := after.TotalAlloc - before.TotalAlloc; got > 5*visitors {
		t.Errorf("a snapshot of %d rows allocates %d bytes, want at most 5 a row", visitors, got)
	}
}

func TestAbandonedStreamIsForgottenAndGivesNoSnapshot(t *testing.T) {
	table := busy(t)
	frozen := table.Freeze()
	for range frozen.Stream() {
		break
	}
	if len(table.frozen) != 0 {
		t.Error("the table still saves rows for the stream")
	}
	if _, err := frozen.StreamTo(io.Discard); err == nil {
		t.Error("a snapshot without its rows was written")
	}
}
