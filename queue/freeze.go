package queue

import (
	"bytes"
	"cmp"
	"iter"
	"slices"
	"sync"
)

// A Row is one visitor as a frozen table holds it.
type Row struct {
	Token  Token
	State  State
	Ticket uint64 // zero when Active, unless its cookie has not come back or it is reserved, see View
	// Seen is the last sign of life, cluster time in Unix milliseconds. It may be ahead of now:
	// after KindHold, and after KindEnd, where it is the end of the stay.
	Seen int64

	session uint64 // when timed
	mark    mark
}

// Frozen is a table as it was after one entry, while the table itself goes on (I7).
//
// Freezing copies no row. The rows stay in the table until the reader fetches them. Before Apply
// changes one that has not been fetched, it saves that row here. So a Frozen costs at most one copy
// of the table. One that is never read has to be released.
//
// The reader fetches the rows in parts, which follow each other in canonical order: each chunk of
// the line, then the rows without a ticket of each shard.
type Frozen struct {
	Index uint64 // of that entry
	Now   int64  // cluster time of that entry, Unix milliseconds
	Level int    // the cluster's feature level, for WriteTo; zero stands for the first

	head   header
	table  *Table
	count  int    // of rows
	first  uint64 // number of the line's first chunk
	chunks int    // of the line

	shards  [shardCount]frozenShard // table.mu
	fetched int                     // parts; table.mu
	saved   map[int][]row           // by part; table.mu

	once sync.Once
	rows []Row // in canonical order; after once, unless they were streamed
}

// header is what a snapshot says before its rows.
type header struct {
	epoch, holdUntil int64
	zero             [Active + 1]int64
	nextTicket, sum  uint64
	settings         layers
	record           record
	totals           totals
	first            bool // some row is unconfirmed
	reserved         bool // some row is reserved
	marked           bool // some row has a mark from PairsLevel on
}

func (h *header) row(r *row) Row {
	public := Row{Token: r.token, State: r.state, Ticket: r.place(), Seen: h.zero[r.state] + int64(r.stamp)*stampStep, mark: r.mark}
	if r.mark == timed {
		public.session = r.ticket
	}
	return public
}

// A frozenShard says which slots of a shard still hold what they held when the table was frozen.
type frozenShard struct {
	used    uint32   // slots that had been used by then
	changed []uint64 // a bit for each slot that has changed since; nil: none
}

func (s *frozenShard) holds(slot uint32) bool {
	return slot < s.used && (s.changed == nil || s.changed[slot/64]&(1<<(slot%64)) == 0)
}

// keep has to be called before anything changes in a row that a reader may see.
func (t *rows) keep(id rowID) {
	for _, f := range t.frozen {
		f.save(id)
	}
}

// save keeps a row as it is now, unless that has been done or the reader has fetched it already.
func (f *Frozen) save(id rowID) {
	of, slot := &f.shards[id%shardCount], uint32(id)>>shardBits
	if !of.holds(slot) {
		return
	}
	if of.changed == nil {
		of.changed = make([]uint64, (of.used+63)/64)
	}
	of.changed[slot/64] |= 1 << (slot % 64)
	r := f.table.row(id)
	if part := f.partOf(r); r.state != Unknown && part >= f.fetched {
		f.saved[part] = append(f.saved[part], *r)
	}
}

func (f *Frozen) partOf(r *row) int {
	if place := r.place(); place != 0 {
		return int(place>>chunkBits - f.first)
	}
	return f.chunks + int(r.token[0])
}

// Release tells the table that nobody will read f, and returns when the table has forgotten it. It
// does nothing after f was read.
func (f *Frozen) Release() { f.once.Do(f.detach) }

func (f *Frozen) detach() {
	f.table.mu.Lock()
	defer f.table.mu.Unlock()
	f.table.frozen = slices.DeleteFunc(f.table.frozen, func(other *Frozen) bool { return other == f })
	f.table, f.saved, f.shards = nil, nil, [shardCount]frozenShard{}
}

// Rows yields every row in canonical order: those with a ticket by ticket, then the other active
// visitors by token. Any number of callers. Like Len and WriteTo, it keeps a copy of all rows.
func (f *Frozen) Rows() iter.Seq[Row] { return slices.Values(f.ordered()) }

// Len is the number of rows.
func (f *Frozen) Len() int { return len(f.ordered()) }

func (f *Frozen) ordered() []Row {
	f.once.Do(func() { f.rows = slices.AppendSeq(make([]Row, 0, f.count), f.read) })
	return f.rows
}

// Stream is Rows for the last reader of f. It makes no copy of the table, so f has no rows
// afterwards.
func (f *Frozen) Stream() iter.Seq[Row] {
	return func(yield func(Row) bool) {
		f.once.Do(func() { f.read(yield) })
		slices.Values(f.rows)(yield) // if an earlier reader has made a copy
	}
}

// read yields the rows part by part, and lets the table forget f.
func (f *Frozen) read(yield func(Row) bool) {
	defer f.detach()
	var rows []Row
	for part := range f.chunks + shardCount {
		rows = f.fetch(part, rows[:0])
		slices.SortFunc(rows, compareRows)
		for _, r := range rows {
			if !yield(r) {
				return
			}
		}
	}
}

// fetch appends the rows of the next part to dst. Apply waits for as long as it takes to copy them.
func (f *Frozen) fetch(part int, dst []Row) []Row {
	f.table.mu.Lock()
	defer f.table.mu.Unlock()
	if part < f.chunks {
		dst = f.appendChunk(dst, f.first+uint64(part))
	} else {
		dst = f.appendShard(dst, part-f.chunks)
	}
	for _, r := range f.saved[part] {
		dst = append(dst, f.head.row(&r))
	}
	delete(f.saved, part)
	f.fetched = part + 1
	return dst
}

// appendChunk appends the unchanged rows whose tickets are in the chunk with that number.
func (f *Frozen) appendChunk(dst []Row, number uint64) []Row {
	l, first := &f.table.line, number<<chunkBits
	n, _, _ := l.locate(first)
	if n < 0 || n >= len(l.chunks) || l.chunks[n] == nil {
		return dst
	}
	for i, id := range &l.chunks[n].rows {
		// The id of a ticket that nobody holds leads to any slot, so the row has to confirm it.
		if ticket := first + uint64(i); ticket != 0 && f.shards[id%shardCount].holds(uint32(id)>>shardBits) {
			if r := f.table.row(id); r.place() == ticket {
				dst = append(dst, f.head.row(r))
			}
		}
	}
	return dst
}

// appendShard appends the unchanged rows of a shard that have no ticket.
func (f *Frozen) appendShard(dst []Row, n int) []Row {
	s, of := &f.table.shards[n], &f.shards[n]
	for slot := range of.used {
		if r := s.at(slot); r.place() == 0 && r.state != Unknown && of.holds(slot) {
			dst = append(dst, f.head.row(r))
		}
	}
	return dst
}

func compareRows(a, b Row) int {
	if a.Ticket != b.Ticket {
		// A ticket of zero, minus one, is the highest number: a row without a ticket comes last.
		return cmp.Compare(a.Ticket-1, b.Ticket-1)
	}
	return bytes.Compare(a.Token[:], b.Token[:])
}
