package cluster

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"

	"github.com/hashicorp/raft"

	"github.com/openwaitingroom/owr/cluster/disk"
	"github.com/openwaitingroom/owr/queue"
)

// A snapshot has these parts, in this order: its format (snapshotFormat), the applied index, the
// cluster's id, the feature level (from format 2 on), the keys, the number of the last key (from
// format 3 on), the secret of visitors' names and the documents (from format 4 on), the ledger
// (from format 5 on), the number of rooms, the id and the table of each room, and a CRC-32C over
// everything before it.

var snapshotFormat = disk.Format{Kind: "owr snapshot ", Newest: 5, Named: 2}

// formatAt returns the format of a snapshot in a cluster at that feature level. Every version that
// may be in the cluster can read it.
func formatAt(level int) int {
	switch {
	case level >= levelOperate:
		return 5
	case level == levelRooms:
		return 4
	}
	return min(level, 3)
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// snapshot is a copy of the state at one index. Persist writes it while Apply continues.
type snapshot struct {
	index     uint64
	version   string
	identity  *identity
	documents *documents
	ledger    *ledger
	ids       []queue.RoomID
	rooms     []*queue.Frozen
}

// Snapshot implements raft.FSM. Apply waits for it, so it only copies. It fails after an entry that
// could not be read: Raft counts that entry as applied, and a snapshot without it would hide the
// loss.
func (f *fsm) Snapshot() (raft.FSMSnapshot, error) {
	if f.broken {
		return nil, errBadEntry
	}
	s := &snapshot{index: f.applied.load(), version: f.version, identity: f.identity.Load(), documents: f.documents.Load(), ledger: f.ledger.Load()}
	for _, r := range f.tables.list() {
		s.ids = append(s.ids, r.id)
		s.rooms = append(s.rooms, r.table.Load().Freeze())
	}
	return s, nil
}

// Persist implements raft.FSMSnapshot.
func (s *snapshot) Persist(sink raft.SnapshotSink) error {
	if err := s.write(sink); err != nil {
		if cancel := sink.Cancel(); cancel != nil {
			return fmt.Errorf("write snapshot: %w (and cancel it: %w)", err, cancel)
		}
		return fmt.Errorf("write snapshot: %w", err)
	}
	return sink.Close()
}

// Release implements raft.FSMSnapshot. Raft calls it whether or not the snapshot was written.
func (s *snapshot) Release() {
	for _, room := range s.rooms {
		room.Release()
	}
}

func (s *snapshot) write(w io.Writer) error {
	sum := crc32.New(castagnoli)
	both := bufio.NewWriterSize(io.MultiWriter(w, sum), 64<<10)
	format := formatAt(s.identity.featureLevel())
	head := snapshotFormat.AppendHead(nil, format, s.version)
	head = appendUint64(head, s.index)
	head = append(head, s.identity.cluster[:]...)
	if format > 1 {
		head = binary.BigEndian.AppendUint16(head, uint16(s.identity.level))
	}
	head = appendRing(head, s.identity.keys, format)
	if format >= 3 {
		head = append(head, s.identity.lastKey)
	}
	if format >= 4 {
		head = append(head, s.identity.names[:]...)
		head = appendDocuments(head, s.documents)
	}
	if format >= 5 {
		head = appendLedger(head, s.ledger)
	}
	head = binary.BigEndian.AppendUint16(head, uint16(len(s.ids)))
	if _, err := both.Write(head); err != nil {
		return err
	}
	for i, id := range s.ids {
		if _, err := both.Write(binary.BigEndian.AppendUint16(nil, uint16(id))); err != nil {
			return err
		}
		s.rooms[i].Level = s.identity.featureLevel()
		if _, err := s.rooms[i].StreamTo(both); err != nil {
			return err
		}
	}
	if err := both.Flush(); err != nil {
		return err
	}
	_, err := w.Write(sum.Sum(nil))
	return err
}

// Restore implements raft.FSM. It replaces the state only after it has read the whole snapshot and
// the checksum is right.
func (f *fsm) Restore(r io.ReadCloser) error {
	defer r.Close()
	s, err := readSnapshot(r, f.knows)
	if err != nil {
		err = fmt.Errorf("read snapshot: %w", err)
		if errors.Is(err, disk.ErrNewer) {
			f.fail(err) // otherwise the leader would send the snapshot again and again
		}
		return err
	}
	f.tables.replace(s.rooms)
	f.identity.Store(s.identity)
	f.restoreDocuments(s.documents)
	f.ledger.Store(s.ledger)
	newest, now := f.tables.newest()
	f.sums.note(newest, f.sum())
	if now != 0 {
		f.clock.observe(now)
	}
	f.applied.raise(s.index)
	if err := f.sent.restored(s.index); err != nil {
		f.fail(err)
	}
	return nil
}

// visitorBytes is the memory that a table takes for one visitor: its row, and its entries in the
// index and the line.
const visitorBytes = 64

// RestoreBytes returns how much more memory this node needs if the leader sends it a snapshot. It
// keeps its tables until it has read the new ones.
func (n *Node) RestoreBytes() (size uint64) {
	for _, r := range n.fsm.tables.list() {
		counts := r.table.Load().Counts()
		size += visitorBytes * uint64(counts.Held()+counts.Queued)
	}
	return size
}

// A state is everything that a snapshot holds.
type state struct {
	index     uint64
	identity  *identity
	documents *documents
	ledger    *ledger
	rooms     map[queue.RoomID]*queue.Table
}

// readSnapshot reads a snapshot to its end. knows is the highest feature level that this node can
// take part in.
func readSnapshot(r io.Reader, knows int) (*state, error) {
	sum := crc32.New(castagnoli)
	buffered := bufio.NewReaderSize(r, 64<<10)
	body := io.TeeReader(buffered, sum)
	format, version, err := snapshotFormat.ReadHead(body)
	if err != nil {
		return nil, err
	}
	d := &decoder{from: body}
	s := &state{index: d.number(8), identity: &identity{}, documents: newDocuments(), ledger: &ledger{}, rooms: map[queue.RoomID]*queue.Table{}}
	d.read(s.identity.cluster[:])
	if format >= 2 {
		s.identity.level = int(d.number(2))
	}
	if level := s.identity.level; d.err == nil && level > knows {
		return nil, fmt.Errorf("%w: %s, at feature level %d, and this version knows levels up to %d: run that version or a later one",
			disk.ErrNewer, version, level, knows)
	}
	s.identity.keys = readRing(d, format)
	if format >= 3 {
		s.identity.lastKey = uint8(d.number(1))
	}
	if format >= 4 {
		d.read(s.identity.names[:])
		s.documents = readDocuments(d)
	}
	if format >= 5 {
		s.ledger = readLedger(d)
	}
	for rooms := d.number(2); rooms > 0 && d.err == nil; rooms-- {
		id := queue.RoomID(d.number(2))
		if d.err == nil {
			s.rooms[id], d.err = queue.ReadTable(body)
		}
	}
	if d.err != nil {
		return nil, d.err
	}
	want := sum.Sum32()
	d.from = buffered
	if got := uint32(d.number(4)); d.err == nil && got != want {
		d.fail("checksum %08x, the content has %08x", got, want)
	}
	if d.err != nil {
		return nil, d.err
	}
	return s, nil
}
