package queue

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
)

// The layouts of a table in a snapshot. A changed layout is a new number. The second one has a
// value for first_hit_ttl and may mark a row as unconfirmed. In the third one a row that is not may
// be Active with a ticket. The fourth has the settings as pairs, so new ones need no other layout.
// The fifth has the totals behind the record.
//
// From PairsLevel on a table is written in the fourth, and before that in the lowest that can say
// what it holds: there is nothing of the second before feature level 3, and of the third before 4.
const (
	firstLayout   byte = 1
	laterLayout   byte = 2
	reserveLayout byte = 3
	pairsLayout   byte = 4
	totalsLayout  byte = 5
)

const (
	headSize = 1 + 6*8 // up to the limits
	rowSize  = 16 + 1 + 8 + 4

	markShift = 4 // of the mark in the byte of a row's state
)

// layout is the one in which a table with this header is written at that feature level. known are
// the settings that it has values for.
func (h *header) layout(level int) (layout byte, known SettingSet) {
	switch settings := h.settings.overridden | nonzero(&h.settings.base); {
	case level >= TotalsLevel || h.totals.on:
		return totalsLayout, everything
	case level >= PairsLevel || h.marked || !h.record.empty() || h.settings.documented != 0 || settings&^laterSettings != 0:
		return pairsLayout, everything
	case h.reserved:
		return reserveLayout, laterSettings
	case h.first || settings&^firstSettings != 0:
		return laterLayout, laterSettings
	}
	return firstLayout, firstSettings
}

// nonzero returns the settings that are not zero.
func nonzero(l *Limits) SettingSet {
	set := SettingSet(0)
	for i := range specs {
		if s := &specs[i]; s.Get(l) != 0 {
			set |= SetOf(s.Setting)
		}
	}
	return set
}

// ErrBadSnapshot is the answer of ReadTable to bytes that WriteTo could not have written.
var ErrBadSnapshot = errors.New("queue: bad snapshot")

// WriteTo writes the frozen table in its canonical form: equal tables give equal bytes.
func (f *Frozen) WriteTo(w io.Writer) (int64, error) {
	f.ordered()
	return f.StreamTo(w)
}

// StreamTo is WriteTo for the last reader of f: see Stream.
func (f *Frozen) StreamTo(w io.Writer) (int64, error) {
	buf := make([]byte, 0, 64<<10)
	layout, known := f.head.layout(f.Level)
	settings := &f.head.settings
	buf = append(buf, layout)
	for _, v := range []uint64{f.Index, uint64(f.Now), uint64(f.head.epoch), uint64(f.head.holdUntil), f.head.nextTicket, f.head.sum} {
		buf = binary.BigEndian.AppendUint64(buf, v)
	}
	if layout >= pairsLayout {
		buf = appendPairs(buf, &settings.base, nonzero(&settings.base))
		buf = appendPairs(buf, &settings.document, settings.documented)
		buf = appendPairs(buf, &settings.override, settings.overridden)
		buf = f.head.record.append(buf)
		if layout >= totalsLayout {
			buf = f.head.totals.append(buf)
		}
	} else {
		buf = append(buf, byte(settings.overridden))
		buf = appendValues(buf, &settings.base, known, known)
		buf = appendValues(buf, &settings.override, known, settings.overridden)
	}
	buf = binary.BigEndian.AppendUint64(buf, uint64(f.count))
	written, rows := int64(0), 0
	flush := func() error {
		n, err := w.Write(buf)
		written, buf = written+int64(n), buf[:0]
		return err
	}
	for r := range f.Stream() {
		rows++
		buf = append(buf, r.Token[:]...)
		buf = append(buf, byte(r.State)|byte(r.mark)<<markShift)
		buf = binary.BigEndian.AppendUint64(buf, r.Ticket|r.session)
		buf = binary.BigEndian.AppendUint32(buf, uint32((r.Seen-f.head.zero[r.State])/stampStep))
		if len(buf) > 60<<10 {
			if err := flush(); err != nil {
				return written, err
			}
		}
	}
	if rows != f.count {
		return written, fmt.Errorf("queue: the frozen table gave %d of %d rows: it was released or streamed before", rows, f.count)
	}
	return written, flush()
}

// ReadTable reads what WriteTo wrote, and no byte more, in small reads: the caller buffers. The
// rows must give the sum that the writer's table had, so a table that was read is the table that
// was written (I7).
func ReadTable(r io.Reader) (*Table, error) {
	head := make([]byte, headSize)
	if _, err := io.ReadFull(r, head); err != nil {
		return nil, fmt.Errorf("%w: header: %w", ErrBadSnapshot, err)
	}
	layout := head[0]
	if layout < firstLayout || layout > totalsLayout {
		return nil, fmt.Errorf("%w: layout %d, this version of owr reads up to %d", ErrBadSnapshot, layout, totalsLayout)
	}
	number := func(i int) uint64 { return binary.BigEndian.Uint64(head[1+8*i:]) }
	index, now, epoch, hold, sum := number(0), number(1), number(2), number(3), number(5)
	if now > maxNow || epoch > now+maxArg || hold > maxNow+maxArg {
		return nil, fmt.Errorf("%w: header % x", ErrBadSnapshot, head)
	}
	t := &Table{now: int64(now), epoch: int64(epoch), holdUntil: int64(hold), nextTicket: number(4), record: newRecord()}
	read := readLimits
	if layout >= pairsLayout {
		read = readPairs
	}
	if err := read(t, r, layout); err != nil {
		return nil, fmt.Errorf("%w: limits: %w", ErrBadSnapshot, err)
	}
	as := t.record.sum(0)
	if t.setLimits(); t.record.sum(0) != as {
		return nil, fmt.Errorf("%w: what it remembers does not go with its settings", ErrBadSnapshot)
	}
	t.setEpoch(t.epoch)
	rows := make([]byte, 8)
	if _, err := io.ReadFull(r, rows); err != nil {
		return nil, fmt.Errorf("%w: header: %w", ErrBadSnapshot, err)
	}
	if err := readRows(t, r, binary.BigEndian.Uint64(rows), layout); err != nil {
		return nil, err
	}
	h := t.header()
	if lowest, _ := h.layout(0); lowest != layout && layout < pairsLayout {
		return nil, fmt.Errorf("%w: a table of layout %d in layout %d", ErrBadSnapshot, lowest, layout)
	}
	if t.sum() != sum {
		return nil, fmt.Errorf("%w: the rows give sum %016x, written was %016x", ErrBadSnapshot, t.sum(), sum)
	}
	t.publish(index)
	return t, nil
}

// readLimits reads the limits of the layouts before pairsLayout.
func readLimits(t *Table, r io.Reader, layout byte) error {
	known := firstSettings
	if layout > firstLayout {
		known = laterSettings
	}
	size := valuesSize(known)
	data := make([]byte, 1+2*size)
	if _, err := io.ReadFull(r, data); err != nil {
		return err
	}
	s := &t.settings
	if s.overridden = SettingSet(data[0]); s.overridden&^known != 0 {
		return fmt.Errorf("%b are set, known are %b", s.overridden, known)
	}
	var err error
	if s.base, err = decodeValues(data[1:], known, known); err != nil {
		return err
	}
	s.override, err = decodeValues(data[1+size:], known, s.overridden)
	return err
}

// readPairs reads the limits from pairsLayout on. Those that are zero are left out of the base, so
// that an older version can read it while a setting that it does not know is off.
func readPairs(t *Table, r io.Reader, layout byte) error {
	var err error
	layer := func() (l Limits, set SettingSet) {
		count := make([]byte, 2)
		if err == nil {
			_, err = io.ReadFull(r, count)
		}
		pairs := make([]byte, pairSize*int(binary.BigEndian.Uint16(count)))
		if err == nil {
			_, err = io.ReadFull(r, pairs)
		}
		if err == nil {
			l, set, err = decodePairs(pairs)
		}
		return l, set
	}
	s, set := &t.settings, SettingSet(0)
	s.base, set = layer()
	s.document, s.documented = layer()
	s.override, s.overridden = layer()
	if err == nil && set != nonzero(&s.base) {
		err = fmt.Errorf("%w: a zero in the base", ErrBadLimits)
	}
	if err == nil {
		err = s.base.Validate(everything)
	}
	if err == nil {
		err = t.record.read(r, t.now)
	}
	if err == nil && layout >= totalsLayout {
		err = t.totals.read(r)
	}
	if err == nil {
		t.say(t.record.message)
	}
	return err
}

// readRows reads so many rows of that layout.
func readRows(t *Table, r io.Reader, count uint64, layout byte) error {
	buf := make([]byte, rowSize)
	last, zero := Row{}, header{zero: t.zero}
	for i := range count {
		if _, err := io.ReadFull(r, buf); err != nil {
			return fmt.Errorf("%w: row %d of %d: %w", ErrBadSnapshot, i, count, err)
		}
		read := row{
			token: Token(buf[:16]), state: State(buf[16] & (1<<markShift - 1)), mark: mark(buf[16] >> markShift),
			ticket: binary.BigEndian.Uint64(buf[17:]), stamp: binary.BigEndian.Uint32(buf[25:]),
		}
		if !read.fits(layout) {
			return fmt.Errorf("%w: row %d of %d: %s with ticket %d and mark %d", ErrBadSnapshot, i, count, read.state, read.ticket, read.mark)
		}
		row := zero.row(&read)
		if row.Ticket >= t.nextTicket || i > 0 && compareRows(last, row) >= 0 || i > 0 && row.Ticket != 0 && row.Ticket == last.Ticket {
			return fmt.Errorf("%w: row %d of %d: %s with ticket %d after ticket %d", ErrBadSnapshot, i, count, row.State, row.Ticket, last.Ticket)
		}
		if _, twice := t.find(row.Token); twice {
			return fmt.Errorf("%w: row %d of %d: token twice", ErrBadSnapshot, i, count)
		}
		t.add(read.token, read.state, read.ticket, row.Seen, read.mark)
		last = row
	}
	return nil
}

// fits reports whether a layout has rows like this one.
func (r *row) fits(layout byte) bool {
	if r.state == Unknown || r.state > Active || !r.valid() {
		return false
	}
	switch {
	case r.mark == unconfirmed:
		return layout >= laterLayout
	case r.reserved():
		return layout >= reserveLayout
	}
	return r.mark == plain || layout >= pairsLayout
}
