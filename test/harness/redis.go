package harness

import (
	"context"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/openwaitingroom/owr/internal/testenv"
)

// A Redis is a real redis-server that keeps nothing on disk, and a client to read from it.
type Redis struct {
	*Process
	Port   int
	Client *redis.Client
}

// quiet keeps the client library from logging errors about a server that a test has stopped.
type quiet struct{}

// Printf writes nothing.
func (quiet) Printf(context.Context, string, ...any) {}

// NewRedis starts a Redis. It skips the test if there is no redis-server.
func NewRedis(t testing.TB) *Redis {
	t.Helper()
	testenv.Program(t, "redis-server")
	r := &Redis{Process: newProcess(t, "redis", t.TempDir()), Port: Port(t)}
	redis.SetLogger(quiet{})
	r.Client = redis.NewClient(&redis.Options{
		Addr: Address(r.Port), DialTimeout: time.Second, ReadTimeout: 2 * time.Second, MaxRetries: -1, Protocol: 2, DisableIdentity: true,
	})
	t.Cleanup(func() { _ = r.Client.Close() })
	r.Start()
	return r
}

// Start starts the server, empty, and waits until it answers.
func (r *Redis) Start() {
	r.t.Helper()
	path := testenv.Program(r.t, "redis-server")
	r.start(nil, path, "--port", strconv.Itoa(r.Port), "--bind", Host, "--save", "", "--appendonly", "no", "--dir", filepath.Dir(r.log))
	WaitFor(r.t, "redis answers", 10*time.Second, func() bool { return r.Client.Ping(context.Background()).Err() == nil })
}

// Follow makes this server a replica of the one at host and port. With an empty host it becomes its
// own master and keeps its data.
func (r *Redis) Follow(host string, port int) error {
	if host == "" {
		return r.Client.Do(context.Background(), "REPLICAOF", "NO", "ONE").Err()
	}
	return r.Client.Do(context.Background(), "REPLICAOF", host, port).Err()
}

// Settings returns the settings of a node that mirrors into this Redis.
func (r *Redis) Settings() Settings {
	return Settings{"WR_REDIS_HOST": Host, "WR_REDIS_PORT": strconv.Itoa(r.Port)}
}

// A Picture is the data that the mirror has written.
type Picture struct {
	Active   map[string]float64 // visitor → Unix seconds when last seen
	Queue    []string
	Released map[string]bool
}

// Picture reads the three keys of the default room in one transaction.
func (r *Redis) Picture() (Picture, error) { return r.PictureOf("") }

// prefix begins the keys of a room.
func prefix(room string) string {
	if room == "" {
		return "wr:"
	}
	return "wr:" + room + ":"
}

// PictureOf is Picture for the room of that name; the default room has none.
func (r *Redis) PictureOf(room string) (Picture, error) {
	ctx, prefix := context.Background(), prefix(room)
	var active *redis.ZSliceCmd
	var queue, released *redis.StringSliceCmd
	_, err := r.Client.TxPipelined(ctx, func(p redis.Pipeliner) error {
		active = p.ZRangeWithScores(ctx, prefix+"active", 0, -1)
		queue = p.LRange(ctx, prefix+"queue", 0, -1)
		released = p.SMembers(ctx, prefix+"released")
		return nil
	})
	if err != nil {
		return Picture{}, err
	}
	shown := Picture{Active: map[string]float64{}, Queue: queue.Val(), Released: map[string]bool{}}
	for _, z := range active.Val() {
		if id, ok := z.Member.(string); ok {
			shown.Active[id] = z.Score
		}
	}
	for _, id := range released.Val() {
		shown.Released[id] = true
	}
	return shown, nil
}

// Marker returns the index of the entry that the data of the default room is from, and the type of
// the queue's key.
func (r *Redis) Marker() (index uint64, queue string, err error) { return r.MarkerOf("") }

// MarkerOf is Marker for the room of that name; the default room has none.
func (r *Redis) MarkerOf(room string) (index uint64, queue string, err error) {
	ctx, prefix := context.Background(), prefix(room)
	if index, err = r.Client.HGet(ctx, prefix+"mirror", "index").Uint64(); err != nil {
		return 0, "", err
	}
	queue, err = r.Client.Type(ctx, prefix+"queue").Result()
	return index, queue, err
}
