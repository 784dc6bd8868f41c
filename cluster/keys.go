package cluster

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/openwaitingroom/owr/cluster/peer"
	"github.com/openwaitingroom/owr/internal/seal"
)

// Operators change the proof keys of a cluster rarely and by hand: they make one, or remove one.
// Every valid key verifies cookies. New cookies are signed with the newest key that every node in
// reach has had time to hear of (seal.Ring.Signer). So a rotation has no effect on visitors. A
// removal ends all cookies under that key, except those of visitors that the table holds.
//
// An entryKeys is a kind, an operation, and its arguments. A change that is not possible gets the
// same answer on every node and changes nothing. That happens because another change may commit
// between the look at the keys and this commit.
const (
	opRotateKey byte = 1 // time of making: 8 bytes of Unix milliseconds; then 32 bytes of secret
	opRemoveKey byte = 2 // number of the key
)

// maxKeys is the highest number of keys. At the limit an operator has to remove an old key first,
// and so decides which cookies are too old.
const maxKeys = 8

func appendRotation(dst []byte, made int64, secret [32]byte) []byte {
	return append(binary.BigEndian.AppendUint64(append(dst, entryKeys, opRotateKey), uint64(made)), secret[:]...)
}

func appendRemoval(dst []byte, id uint8) []byte { return append(dst, entryKeys, opRemoveKey, id) }

// A keyAnswer is the result of applying an entryKeys: nil, or the reason why nothing was done. A
// refusal is not an error of the entry.
type keyAnswer struct{ refused *RefusedError }

// changeKeys applies an entryKeys.
func (id *identity) changeKeys(data []byte) (*RefusedError, error) {
	switch {
	case len(data) == 42 && data[1] == opRotateKey:
		made := int64(binary.BigEndian.Uint64(data[2:]))
		if made < 0 || made > maxMade {
			return nil, fmt.Errorf("%w: key made at %d", errBadEntry, made)
		}
		if len(id.keys) >= maxKeys {
			return &RefusedError{Reason: fmt.Sprintf("there are %d keys already: remove the oldest first, with `owr keys remove %d`",
				len(id.keys), id.keys[len(id.keys)-1].ID)}, nil
		}
		id.lastKey = id.nextKey()
		id.keys = append(seal.Ring{{ID: id.lastKey, Secret: [32]byte(data[10:]), Made: made}}, id.keys...)
		return nil, nil
	case len(data) == 3 && data[1] == opRemoveKey:
		if _, ok := id.keys.Find(data[2]); !ok {
			return &RefusedError{Reason: fmt.Sprintf("there is no key %d", data[2]), Unknown: true}, nil
		}
		if len(id.keys) == 1 {
			return &RefusedError{Code: CodeLastKey, Reason: fmt.Sprintf("key %d is the only one: make another one first, with `owr keys rotate`", data[2])}, nil
		}
		if id.lastKey == 0 {
			id.lastKey = id.keys[0].ID // cookies may still name this number, so it is not used again
		}
		id.keys = slices.DeleteFunc(slices.Clone(id.keys), func(k seal.Key) bool { return k.ID == data[2] })
		return nil, nil
	}
	return nil, fmt.Errorf("%w: change of keys of %d bytes", errBadEntry, len(data))
}

// maxMade is the latest time that a key may have been made at: the highest time that package queue
// accepts.
const maxMade = 1<<53 - 1

// nextKey returns the number of the next key: the last number plus one, skipping numbers in use.
func (id *identity) nextKey() uint8 {
	next := id.lastKey
	if next == 0 && len(id.keys) > 0 { // the keys are from a version that did not store the last number
		next = id.keys[0].ID
	}
	for next++; ; next++ {
		if _, used := id.keys.Find(next); !used && next != 0 {
			return next
		}
	}
}

// A keyring lets operators change the proof keys of the cluster.
type keyring struct{ node *Node }

// A ProofKey is the public part of a proof key.
type ProofKey struct {
	ID    uint8
	Made  time.Time // zero: not known. A key from before feature level 3 has the time when the level was raised
	Signs bool      // new cookies are signed with it
}

// ProofKeys returns the keys that this replica knows, the newest first.
func (k *keyring) ProofKeys() []ProofKey { return proofKeys(k.node.Keys(), k.node.clock.now()) }

func proofKeys(ring seal.Ring, now int64) []ProofKey {
	if len(ring) == 0 {
		return nil
	}
	signer := ring.Signer(now).ID
	out := make([]ProofKey, 0, len(ring))
	for _, k := range ring {
		p := ProofKey{ID: k.ID, Signs: k.ID == signer}
		if k.Made != 0 {
			p.Made = time.UnixMilli(k.Made)
		}
		out = append(out, p)
	}
	return out
}

// RotateKey makes a new proof key; whichever node leads carries that out. The key verifies at once
// and signs a few seconds later. The other keys stay valid. Each call makes one key, so a caller
// that repeats a call of unknown fate may have made two. Errors are those of RemoveKey.
func (k *keyring) RotateKey(ctx context.Context) error {
	if k.node.fsm.level() >= levelOperate {
		_, err := k.node.carryOut(ctx, k.node.newOrder(ctx), appendRotation(nil, 0, [32]byte{})) // the leader makes the secret
		return err
	}
	return k.change(ctx, keyChange{Op: opRotateKey})
}

// RemoveKey removes a proof key. On return no node in reach accepts a proof under it. Errors are a
// *RefusedError, after which nothing was done, ErrNoLeader, the error of ctx, or one that leaves
// open whether the key was removed.
func (k *keyring) RemoveKey(ctx context.Context, id uint8) error {
	if k.node.fsm.level() >= levelOperate {
		_, err := k.node.carryOut(ctx, k.node.newOrder(ctx), appendRemoval(nil, id))
		return err
	}
	return k.change(ctx, keyChange{Op: opRemoveKey, ID: id})
}

// A keyChange is one request, in the form that travels to the leader. It has no secret: the leader
// makes that.
type keyChange struct {
	Op byte  `json:"op"`
	ID uint8 `json:"id,omitempty"`
}

// An indexOutcome is the answer to frameKeys and frameOrder.
type indexOutcome struct {
	Index uint64 `json:"index"` // of the entry
	changeOutcome
}

func (k *keyring) change(ctx context.Context, c keyChange) error {
	for {
		index, err := k.changeOnce(ctx, c)
		switch {
		case err == nil:
			return k.node.WaitApplied(ctx, index)
		case !errors.Is(err, errNotLeader):
			return err
		case k.node.leader.missing() > leaderless:
			return ErrNoLeader
		}
		select {
		case <-time.After(changePause):
		case <-ctx.Done():
			return fmt.Errorf("%w: %w", ctx.Err(), err)
		}
	}
}

func (k *keyring) changeOnce(ctx context.Context, c keyChange) (uint64, error) {
	n := k.node
	if n.leading.Load() != 0 {
		return k.propose(ctx, c)
	}
	address, _ := n.leader.reach()
	if address == "" {
		return 0, errNotLeader
	}
	payload, err := json.Marshal(c)
	if err != nil {
		return 0, err
	}
	client := n.port.Client(0)
	defer client.Close()
	reply, err := client.Call(ctx, address, frameKeys, payload)
	if err != nil {
		return 0, err
	}
	var outcome indexOutcome
	if err := json.Unmarshal(reply, &outcome); err != nil {
		return 0, fmt.Errorf("%w: %w", peer.ErrBadFrame, err)
	}
	return outcome.Index, outcome.err()
}

// answer answers frameKeys.
func (k *keyring) answer(ctx context.Context, payload []byte) ([]byte, error) {
	var c keyChange
	if err := json.Unmarshal(payload, &c); err != nil {
		return nil, fmt.Errorf("%w: %w", peer.ErrBadFrame, err)
	}
	if k.node.leading.Load() == 0 {
		return nil, errNotLeader
	}
	index, err := k.propose(ctx, c)
	if refused := (*RefusedError)(nil); errors.As(err, &refused) {
		return json.Marshal(indexOutcome{changeOutcome: refusedOutcome(refused)})
	}
	if err != nil {
		return nil, err
	}
	return json.Marshal(indexOutcome{Index: index})
}

// propose commits one change on the leader and returns the index of its entry.
func (k *keyring) propose(ctx context.Context, c keyChange) (uint64, error) {
	n := k.node
	var entry []byte
	switch c.Op {
	case opRotateKey:
		entry = appendRotation(nil, n.clock.now(), seal.NewKey(0).Secret)
	case opRemoveKey:
		entry = appendRemoval(nil, c.ID)
	default:
		return 0, refusef("this node does not know the change %d of keys: it runs another version of owr", c.Op)
	}
	if err := n.fsm.mayPropose(entry[0]); err != nil {
		return 0, &RefusedError{Code: CodeFeatureLevel, Reason: err.Error() + ": upgrade all nodes first"}
	}
	term := n.leading.Load()
	future := n.raft.Apply(entry, enqueue)
	if err := n.leadership.taken(future); err != nil {
		return 0, unknownFate(err)
	}
	switch answer := future.Response().(type) {
	case error:
		return 0, answer
	case keyAnswer:
		if answer.refused != nil {
			return 0, answer.refused
		}
	}
	n.log.Info("cookie signing keys changed", "rotated", c.Op == opRotateKey, "removed", c.ID)
	n.notices.send(term, future.Index())
	n.Spread(ctx, future.Index())
	return future.Index(), nil
}
