package cluster

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/openwaitingroom/owr/cluster/peer"
)

// A configurator lets operators change the configuration document of the cluster.
type configurator struct {
	node *Node
	busy chan struct{} // holds one token while this node proposes a document
}

// Document returns the document that this replica has in force. Without one its Serial is 0, and
// the default room is its only one.
func (c *configurator) Document() Document { return c.node.fsm.documents.Load().current() }

// Documents returns the last documents that were in force, up to 10, the newest first.
func (c *configurator) Documents() []Document { return slices.Clone(c.node.fsm.documents.Load().all) }

// Configured returns a channel that is closed when this replica has the next document in force. To
// miss none, call it before Document.
func (c *configurator) Configured() <-chan struct{} { return c.node.fsm.documents.Load().later }

// RoomNamed returns the room with that name in the current document.
func (c *configurator) RoomNamed(name string) (*Room, bool) {
	for _, r := range c.Document().Rooms {
		if r.Name == name {
			return c.node.Room(r.ID), true
		}
	}
	return nil, false
}

// Configure brings a document into force; whichever node leads carries that out. On return this
// node's replica has the document, and so have the other nodes in reach.
//
// After ErrStale, ErrChanged, a *BusyError or a *RefusedError nothing was done. After ErrNoLeader
// or the error of ctx the document may come into force yet.
func (c *configurator) Configure(ctx context.Context, change DocumentChange) (Document, error) {
	n := c.node
	if err := n.fsm.need(levelRooms, "a document"); err != nil {
		return Document{}, err
	}
	if err := change.validate(); err != nil {
		return Document{}, err
	}
	if size := len(change.Text); size < 1 || size > maxText {
		return Document{}, fmt.Errorf("the document has %d bytes, and 1 to %d are possible", size, maxText)
	}
	o := n.newOrder(ctx)
	for again := false; ; {
		index, err := c.configure(ctx, o, change, again)
		switch {
		case err == nil:
			return c.committed(ctx, index)
		case isRefusal(err):
			return Document{}, err
		case n.leader.missing() > leaderless:
			return Document{}, ErrNoLeader
		}
		again = again || !errors.Is(err, errNotLeader) && !errors.Is(err, errTorn)
		select {
		case <-time.After(changePause):
		case <-ctx.Done():
			return Document{}, fmt.Errorf("%w: %w", ctx.Err(), err)
		}
	}
}

// isRefusal reports whether this is the answer to a document that was not taken.
func isRefusal(err error) bool {
	_, busy := errors.AsType[*BusyError](err)
	_, refused := errors.AsType[*RefusedError](err)
	return busy || refused || errors.Is(err, ErrStale) || errors.Is(err, ErrChanged)
}

// committed waits until this replica has the document that the entry at index brought, and returns
// it.
func (c *configurator) committed(ctx context.Context, index uint64) (Document, error) {
	if err := c.node.WaitApplied(ctx, index); err != nil {
		return Document{}, err
	}
	all := c.Documents()
	if i := slices.IndexFunc(all, func(d Document) bool { return d.Index == index }); i >= 0 {
		return all[i], nil
	}
	return Document{}, fmt.Errorf("the document of entry %d has been followed by %d others", index, maxDocuments)
}

// configure is one try of Configure. again says that the fate of an earlier one is unknown. It
// returns the index of the entry.
func (c *configurator) configure(ctx context.Context, o *order, change DocumentChange, again bool) (uint64, error) {
	n := c.node
	if n.leading.Load() != 0 {
		return c.propose(ctx, o, change, again)
	}
	address, _ := n.leader.reach()
	if address == "" {
		return 0, errNotLeader
	}
	client := n.port.Client(0)
	defer client.Close()
	reply, err := client.Call(ctx, address, frameDocument, appendChange(nil, n.fsm.ordered(o), change, again))
	if err != nil {
		return 0, err
	}
	var outcome documentOutcome
	if err := json.Unmarshal(reply, &outcome); err != nil {
		return 0, fmt.Errorf("%w: %w", peer.ErrBadFrame, err)
	}
	return outcome.Index, outcome.err()
}

// propose commits a document on the leader and returns the index of its entry.
func (c *configurator) propose(ctx context.Context, o *order, change DocumentChange, again bool) (uint64, error) {
	n := c.node
	select {
	case c.busy <- struct{}{}:
		defer func() { <-c.busy }()
	case <-ctx.Done():
		return 0, ctx.Err()
	}
	term := n.leading.Load()
	if term == 0 {
		return 0, errNotLeader
	}
	if d := c.Document(); again && bytes.Equal(d.Text, change.Text) && (change.Serial == 0 || change.Serial == d.Serial) {
		return d.Index, nil // an earlier try has succeeded
	}
	if err := n.fsm.mayConfigure(&change); err != nil {
		return 0, err
	}
	offset := 0
	for part := range slices.Chunk(change.Text, maxPart) {
		if _, err := n.leadership.propose(appendPart(nil, offset, part)); err != nil {
			return 0, err
		}
		offset += len(part)
	}
	now := n.clock.now()
	response, err := n.leadership.propose(n.fsm.ordered(o).around(now, appendCommit(nil, newCommit(now, change))))
	if err != nil {
		return 0, err
	}
	answer, ok := response.(changeAnswer)
	if !ok {
		return 0, fmt.Errorf("a document was answered by %T", response)
	}
	if answer.refused != nil {
		return 0, answer.refused
	}
	d := c.Document()
	n.log.Info("configuration committed", "serial", d.Serial, "hash", d.Hash, "rooms", len(d.Rooms), "index", answer.index)
	n.notices.send(term, answer.index)
	n.Spread(ctx, answer.index)
	return answer.index, nil
}

// --- between nodes --------------------------------------------------------------------------

// appendChange appends the form in which a document travels to the leader: whether an earlier try
// has an unknown fate, the commit inside its order, and the text. Below levelOperate there is no
// order.
func appendChange(dst []byte, o *order, change DocumentChange, again bool) []byte {
	flag := byte(0)
	if again {
		flag = 1
	}
	return append(appendBytes(append(dst, flag), 4, o.around(0, appendCommit(nil, newCommit(0, change)))), change.Text...)
}

func decodeChange(data []byte) (o *order, change DocumentChange, again bool, err error) {
	const head = 1 + 4
	if len(data) < head || data[0] > 1 || uint64(binary.BigEndian.Uint32(data[1:])) > uint64(len(data)-head) {
		return nil, change, false, fmt.Errorf("%w: document in %d bytes", peer.ErrBadFrame, len(data))
	}
	end := head + int(binary.BigEndian.Uint32(data[1:]))
	entry := data[head:end]
	if len(entry) > 0 && entry[0] == entryOrder {
		if o, _, entry, err = decodeOrder(entry); err != nil {
			return nil, change, false, fmt.Errorf("%w: %w", peer.ErrBadFrame, err)
		}
	}
	commit, err := decodeCommit(entry)
	if err != nil {
		return nil, change, false, fmt.Errorf("%w: %w", peer.ErrBadFrame, err)
	}
	if commit.now != 0 || !commit.isOf(data[end:]) {
		return nil, change, false, fmt.Errorf("%w: a document with a time, or with another text", peer.ErrBadFrame)
	}
	change = commit.DocumentChange
	change.Text = data[end:]
	return o, change, data[0] == 1, nil
}

// A documentOutcome is the answer to frameDocument.
type documentOutcome struct {
	Index   uint64     `json:"index,omitempty"` // of the entry; 0: nothing was done
	Stale   bool       `json:"stale,omitempty"`
	Changed bool       `json:"changed,omitempty"`
	Busy    *BusyError `json:"busy,omitempty"`
	changeOutcome
}

// outcomeOf puts a refusal into words for another node. It returns any other error as it is.
func outcomeOf(index uint64, err error) (documentOutcome, error) {
	if err != nil && !isRefusal(err) {
		return documentOutcome{}, err
	}
	o := documentOutcome{Index: index, Stale: errors.Is(err, ErrStale), Changed: errors.Is(err, ErrChanged)}
	o.Busy, _ = errors.AsType[*BusyError](err)
	if refused, ok := errors.AsType[*RefusedError](err); ok {
		o.changeOutcome = refusedOutcome(refused)
	}
	return o, nil
}

// err is the inverse of outcomeOf.
func (o *documentOutcome) err() error {
	switch {
	case o.Stale:
		return ErrStale
	case o.Changed:
		return ErrChanged
	case o.Busy != nil:
		return o.Busy
	}
	return o.changeOutcome.err()
}

// answerDocument answers frameDocument.
func (c *configurator) answerDocument(ctx context.Context, payload []byte) ([]byte, error) {
	o, change, again, err := decodeChange(payload)
	if err != nil {
		return nil, err
	}
	outcome, err := outcomeOf(c.propose(ctx, o, change, again))
	if err != nil {
		return nil, err
	}
	return json.Marshal(outcome)
}
