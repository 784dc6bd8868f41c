package mirror

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/redis/go-redis/v9"
)

// Each room has keys of its own, one that comes later too, and a hand in one of them costs the
// others nothing.
func TestSeveralRooms(t *testing.T) {
	t.Parallel()
	both(t, func(t *testing.T, addr string) {
		first, sale, late := newRoom(), newRoom(), newRoom()
		for _, r := range []*room{first, sale, late} {
			someVisitors(r)
		}
		var mu sync.Mutex
		others := []Room{{"sale", 1, sale}}
		m := run(t, first, addr, 3, func(cfg *Config) {
			cfg.Others = func() []Room {
				mu.Lock()
				defer mu.Unlock()
				return others
			}
		})
		client := redis.NewClient(&redis.Options{Addr: addr})
		defer client.Close()
		showsOneOf(t, client, 3, "wr:", first, repaired)
		showsOneOf(t, client, 3, "wr:sale:", sale, repaired)
		mu.Lock()
		others = append(others, Room{"late", 2, late})
		mu.Unlock()
		showsOneOf(t, client, 3, "wr:late:", late, repaired)
		change(sale)
		showsOneOf(t, client, 3, "wr:sale:", sale, repaired)

		client.Del(t.Context(), "wr:sale:queue")
		showsOneOf(t, client, 3, "wr:sale:", sale, repaired)
		for line := range strings.SplitSeq(m.log.String(), "\n") {
			if strings.Contains(line, "reason=changed") && !strings.Contains(line, "room=sale") {
				t.Errorf("another room was written again: %s", line)
			}
		}
		if s := m.Status(); !s.Enabled || !s.Leading || !s.Healthy {
			t.Errorf("status %+v", s)
		}
	})
}

// The keys of a room go with it, also when the leader of that time could not remove them. A room
// that is made again has its own visitors.
func TestARoomThatIsGone(t *testing.T) {
	t.Parallel()
	both(t, func(t *testing.T, addr string) {
		client, first, sale, again := dial(t, addr), newRoom(), newRoom(), newRoom()
		for _, r := range []*room{first, sale, again} {
			someVisitors(r)
		}
		var mu sync.Mutex
		var others []Room
		set := func(rooms []Room) {
			mu.Lock()
			defer mu.Unlock()
			others = rooms
		}
		lead := func(term uint64) *running {
			return run(t, first, addr, term, func(cfg *Config) {
				cfg.Others = func() []Room {
					mu.Lock()
					defer mu.Unlock()
					return others
				}
			})
		}
		names := func(want ...string) {
			t.Helper()
			var got []string
			eventually(t, repaired, func() bool {
				got, _ = client.SMembers(t.Context(), "wr:rooms").Result()
				slices.Sort(got)
				return slices.Equal(got, want)
			}, func() string { return fmt.Sprintf("the names are %q, want %q", got, want) })
		}
		m := lead(3)
		shows(t, client, "wr:", first, repaired) // without a list of names
		set([]Room{{"drop", 1, newRoom()}, {"sale", 2, sale}})
		names("default", "drop", "sale")
		showsOneOf(t, client, 3, "wr:sale:", sale, repaired)
		set([]Room{{"sale", 3, again}})
		names("default", "sale")
		showsOneOf(t, client, 2, "wr:sale:", again, repaired)
		m.stop()
		set([]Room{})
		lead(4)
		names("default")
		eventually(t, repaired, func() bool {
			return client.Exists(t.Context(), "wr:sale:mirror", "wr:sale:queue", "wr:sale:active").Val() == 0
		},
			func() string { return "the keys of the room are still there" })
		showsOneOf(t, client, 2, "wr:", first, repaired)
	})
}
