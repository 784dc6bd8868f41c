package mirror

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"slices"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/openwaitingroom/owr/queue"
)

const (
	// chunkMembers is the number of members in one command. That is about 40 KB, which Redis
	// processes in much less than a millisecond.
	chunkMembers = 1_000
	// chunkBatch is the number of commands that are sent together.
	chunkBatch = 4
	// temporaryTTL is when Redis removes the keys of a pass that could not clean up. Every batch
	// renews it, so it must be longer than one batch takes on a slow connection.
	temporaryTTL = 30 * time.Second
)

// pass writes the whole table. It writes to temporary keys, in chunks. Then one script checks the
// fence and puts them in place of the old keys. Readers see either the old state or the new one.
func (s *session) pass(ctx context.Context, picture *queue.Frozen) error {
	if err := s.p.sweep(ctx, s.client); err != nil {
		return fmt.Errorf("remove what an earlier pass left: %w", err)
	}
	tmp := s.p.keys.temporary(s.term, passName())
	s.p.litter = tmp.members() // until the last script has renamed them
	held, err := s.build(ctx, tmp, picture)
	if err != nil {
		return fmt.Errorf("write the whole picture: %w", err)
	}
	answer, err := call(ctx, s.p.Writer, func(ctx context.Context) (string, error) {
		return passScript.Run(ctx, s.client, append(s.p.keys.shown(), tmp.members()...),
			s.cluster, s.term, picture.Index, s.p.cfg.Node, time.Now().UnixMilli(),
			held.active, held.queue, held.released, s.replaces.cluster, s.replaces.updatedAt).Text()
	})
	if err := outcome(answer, err); err != nil {
		return fmt.Errorf("put the whole picture in place: %w", err)
	}
	s.p.litter = nil
	s.index, s.planner = picture.Index, newPlanner(held)
	return nil
}

// build fills the temporary keys and counts the members of each.
func (s *session) build(ctx context.Context, tmp keys, picture *queue.Frozen) (tally, error) {
	var held tally
	b := builder{s: s, tmp: tmp}
	var active, line, released []any
	now := s.p.moment()
	for r := range picture.Stream() {
		switch {
		case r.State.Waits():
			held.queue++
			line = append(line, s.name(r.Token))
		case r.State == queue.Released:
			held.released++
			released = append(released, s.name(r.Token))
		case r.State == queue.Active:
			held.active++
			active = append(active, now.score(r.Seen), s.name(r.Token))
		}
		line = b.flush(ctx, "RPUSH", tmp.queue, line, chunkMembers)
		released = b.flush(ctx, "SADD", tmp.released, released, chunkMembers)
		active = b.flush(ctx, "ZADD", tmp.active, active, 2*chunkMembers)
		if b.err != nil {
			return tally{}, b.err
		}
	}
	b.flush(ctx, "RPUSH", tmp.queue, line, 1)
	b.flush(ctx, "SADD", tmp.released, released, 1)
	b.flush(ctx, "ZADD", tmp.active, active, 1)
	b.send(ctx)
	return held, b.err
}

// A builder collects commands and sends them in batches. After an error it does nothing more.
type builder struct {
	s       *session
	tmp     keys
	pending []chunk
	err     error
}

// A chunk is a group of members for one temporary key.
type chunk struct {
	name    string // of the command
	key     string
	members []any
}

// chunkScript adds a chunk to a key and sets the key's time to live in one step. With two steps, a
// leader that dies in between would leave a key that is never removed.
//
// KEYS temporary key
// ARGV command, time to live in seconds, members
const chunkScript = `redis.call(ARGV[1], KEYS[1], unpack(ARGV, 3)) return redis.call('EXPIRE', KEYS[1], ARGV[2])`

// flush turns members into one command on key if there are at least atLeast. It returns the members
// that are still to be sent.
func (b *builder) flush(ctx context.Context, command, key string, members []any, atLeast int) []any {
	if len(members) < atLeast || b.err != nil {
		return members
	}
	b.pending = append(b.pending, chunk{command, key, slices.Clone(members)})
	if len(b.pending) >= chunkBatch {
		b.send(ctx)
	}
	return members[:0]
}

func (b *builder) send(ctx context.Context) {
	if len(b.pending) == 0 || b.err != nil {
		return
	}
	commands := b.pending
	b.pending = nil
	_, b.err = call(ctx, b.s.p.Writer, func(ctx context.Context) (struct{}, error) {
		_, err := b.s.client.Pipelined(ctx, func(p redis.Pipeliner) error {
			for _, c := range commands {
				p.Eval(ctx, chunkScript, []string{c.key}, append([]any{c.name, int(temporaryTTL.Seconds())}, c.members...)...)
			}
			for _, k := range b.tmp.members() {
				p.Expire(ctx, k, temporaryTTL)
			}
			return nil
		})
		return struct{}{}, err
	})
}

// sweep removes the keys that an earlier pass of this node left behind, without waiting for their
// time to live.
func (p *painter) sweep(ctx context.Context, client *redis.Client) error {
	if len(p.litter) == 0 {
		return nil
	}
	litter := p.litter
	_, err := call(ctx, p.Writer, func(ctx context.Context) (int64, error) { return client.Unlink(ctx, litter...).Result() })
	if err == nil {
		p.litter = nil
	}
	return err
}

// passName returns a name that no other pass has, on this node or another.
func passName() string {
	var b [8]byte
	rand.Read(b[:])
	return hex.EncodeToString(b[:])
}
