package queue

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"pgregory.net/rapid"
)

// copied is what Freeze has to return, made the slow way: every row is copied while nothing
// changes.
func copied(t *Table) *Frozen {
	t.mu.Lock()
	defer t.mu.Unlock()
	f := &Frozen{Index: t.stats.Index, Now: t.now, head: t.header()}
	for n := range t.shards {
		for slot := range t.shards[n].used {
			if r := t.shards[n].at(slot); r.state != Unknown {
				f.rows = append(f.rows, f.head.row(r))
			}
		}
	}
	slices.SortFunc(f.rows, compareRows)
	f.count = len(f.rows)
	f.once.Do(func() {})
	return f
}

// crowd draws one of 1,500 visitors: two shards have several slabs, and a third one has few rows.
func crowd(r *rand.Rand) Token {
	n := r.IntN(1500)
	shard := n % 2
	if n%16 == 0 {
		shard = 2
	}
	return MakeToken([16]byte{0: byte(shard), 1: byte(n), 2: byte(n >> 8)})
}

// Several frozen tables are read while batches are applied, and others are never read. Each that is
// read has the bytes of the slow copy.
func TestFrozenTableIsReadWhileApplying(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r := rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 1))
		table := NewTable(Limits{
			MaxActive: 300, ActiveTTL: 3 * time.Second, ClaimTTL: time.Second, QueueAbsent: time.Second, QueueTTL: 5 * time.Second, FirstHitTTL: time.Second,
		})
		kinds := []Kind{KindArrive, KindArrive, KindEnter, KindTouch, KindReserve, KindClaim, KindLeave}
		now, batch := int64(1_000_000), []Command(nil)
		var readers sync.WaitGroup
		defer readers.Wait()
		for index := range uint64(60) {
			now += r.Int64N(300)
			batch = append(batch[:0], Command{Kind: KindTick})
			for range r.IntN(200) {
				batch = append(batch, Command{Kind: kinds[r.IntN(len(kinds))], Token: crowd(r)})
			}
			table.Apply(Batch{Index: index + 1, Now: now, Commands: batch}, nil)
			if r.IntN(4) > 0 {
				continue
			}
			want, frozen, late := copied(table), table.Freeze(), r.IntN(3) == 0
			if r.IntN(5) == 0 {
				defer frozen.Release()
				continue
			}
			read := func() {
				var got, expected bytes.Buffer
				if _, err := frozen.WriteTo(&got); err != nil {
					t.Error(err)
				}
				if _, err := want.WriteTo(&expected); err != nil {
					t.Error(err)
				}
				if !bytes.Equal(got.Bytes(), expected.Bytes()) {
					t.Errorf("the table frozen at entry %d has other rows: %d, want %d", want.Index, frozen.Len(), want.Len())
				}
			}
			if late {
				defer read()
			} else {
				readers.Go(read)
			}
		}
		if err := table.CheckInvariants(); err != nil {
			t.Error(err)
		}
	})
}

// A frozen table that was read or released costs the table nothing any more.
func TestFrozenTableIsForgotten(t *testing.T) {
	table := busy(t)
	first, second, third := table.Freeze(), table.Freeze(), table.Freeze()
	first.Len()
	second.Release()
	if len(table.frozen) != 1 {
		t.Errorf("%d frozen tables are kept, want 1", len(table.frozen))
	}
	third.Release()
	third.Release()
	if len(table.frozen) != 0 {
		t.Errorf("%d frozen tables are kept, want none", len(table.frozen))
	}
}

func TestFreezeAheadLeavesOutTickets(t *testing.T) {
	limits := DefaultLimits()
	limits.MaxActive = 1
	table := NewTable(limits)
	arrive := func(table *Table, index uint64, n byte) Decision {
		token := MakeToken([16]byte{n})
		return table.Apply(Batch{Index: index, Now: 1000, Commands: []Command{{Kind: KindArrive, Token: token}}}, nil)[0]
	}
	for n := range byte(3) {
		arrive(table, uint64(n)+1, n+1)
	}
	before := table.Stats()
	var file bytes.Buffer
	if _, err := table.FreezeAhead(5000, 100_000).WriteTo(&file); err != nil {
		t.Fatal(err)
	}
	if after := table.Stats(); after != before || arrive(table, 4, 4).Ticket != 3 {
		t.Error("the table that was frozen is another one now")
	}
	ahead, err := ReadTable(&file)
	if err != nil {
		t.Fatal(err)
	}
	if err := ahead.CheckInvariants(); err != nil {
		t.Error(err)
	}
	if s := ahead.Stats(); s.Index != 5000 || s.Counts != before.Counts {
		t.Errorf("ahead it is %+v", s)
	}
	if d := arrive(ahead, 5001, 5); d.Ticket != 100_003 || d.Position != 3 {
		t.Errorf("the next one ahead has %+v, want ticket 100003 at place 3", d)
	}
}
