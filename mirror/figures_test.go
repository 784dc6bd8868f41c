package mirror

import (
	"fmt"
	"maps"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/alicebob/miniredis/v2"
	"github.com/redis/go-redis/v9"
)

// someFigures are what rooms say of themselves, by id.
type someFigures struct {
	mu sync.Mutex
	of map[int]Figures
}

func (s *someFigures) get(room int) Figures {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.of[room]
}

func (s *someFigures) set(room int, f Figures) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.of[room] = f
}

// fieldsOf is the hash that has to show the figures, without the time.
func fieldsOf(f Figures) map[string]string {
	out, args := map[string]string{}, f.appendTo(nil, time.Time{})
	for i := 0; i < len(args); i += 2 {
		out[args[i].(string)] = fmt.Sprint(args[i+1])
	}
	delete(out, fieldUpdatedAt)
	return out
}

// tells waits until the hash shows the figures as of now.
func tells(t *testing.T, client *redis.Client, key string, f Figures) {
	t.Helper()
	var got map[string]string
	eventually(t, repaired, func() bool {
		got, _ = client.HGetAll(t.Context(), key).Result()
		at, err := strconv.ParseInt(got[fieldUpdatedAt], 10, 64)
		delete(got, fieldUpdatedAt)
		return err == nil && time.Since(time.UnixMilli(at)).Abs() < time.Minute && maps.Equal(got, fieldsOf(f))
	}, func() string { return fmt.Sprintf("%s is %v, want %v", key, got, fieldsOf(f)) })
}

func TestRedisHasTheFigures(t *testing.T) {
	t.Parallel()
	both(t, func(t *testing.T, addr string) {
		client, r, sale := dial(t, addr), newRoom(), newRoom()
		first := Figures{Index: 7, Active: 3, Released: 1, Queued: 4, Absent: 2, Slots: 4, Mode: "normal", Admitted: 5, GaveUp: 6, EtaLow: 20, EtaHigh: -1}
		other := Figures{Index: 7, Mode: "hold", EtaLow: -1, EtaHigh: -1}
		figures := &someFigures{of: map[int]Figures{0: first, 2: other}}
		lead := func(term uint64, history int) *running {
			return run(t, r, addr, term, func(c *Config) {
				c.Figures, c.History = figures.get, history
				c.Others = func() []Room { return []Room{{"sale", 2, sale}} }
			})
		}
		client.Set(t.Context(), "wr:room", "no hash", 0)
		client.Set(t.Context(), "wr:history", "no stream", 0)
		m := lead(3, 5)
		tells(t, client, "wr:room", first)
		tells(t, client, "wr:sale:room", other)
		first.Index, first.Slots = 8, 9
		figures.set(0, first)
		tells(t, client, "wr:room", first)
		for _, key := range []string{"wr:history", "wr:sale:history"} {
			var samples []redis.XMessage
			eventually(t, repaired, func() bool {
				samples, _ = client.XRange(t.Context(), key, "-", "+").Result()
				return len(samples) > 1
			}, func() string { return fmt.Sprintf("%s has %v", key, samples) })
			for _, s := range samples {
				if len(s.Values) != len(fieldsOf(first))+1 || s.Values["mode"] == nil {
					t.Errorf("a sample of %s is %v", key, s.Values)
				}
			}
		}
		m.stop()
		lead(4, 0)
		eventually(t, repaired, func() bool { return client.Exists(t.Context(), "wr:history", "wr:sale:history").Val() == 0 },
			func() string { return "the history is still there, and nobody wants it" })
	})
}

func TestDeposedLeaderTellsNothing(t *testing.T) {
	t.Parallel()
	both(t, func(t *testing.T, addr string) {
		client, r := dial(t, addr), newRoom()
		tell := func(s *session, active int) {
			s.p.cfg.Figures, s.p.cfg.History = func(int) Figures { return Figures{Active: active} }, 5
			s.p.told = telling{}
			s.tell(t.Context())
		}
		old, successor := leader(t, r, addr, "c1", 4), leader(t, r, addr, "c1", 5)
		tell(old, 4)
		if n := client.Exists(t.Context(), "wr:room", "wr:history").Val(); n != 0 {
			t.Errorf("%d keys are told before there is a marker", n)
		}
		for _, s := range []*session{old, successor} {
			if err := s.drawNow(t, r); err != nil {
				t.Fatal(err)
			}
			tell(s, int(s.term))
		}
		tell(old, 4)
		tell(leader(t, r, addr, "c2", 9), 9)
		if got, n := client.HGet(t.Context(), "wr:room", "active").Val(), client.XLen(t.Context(), "wr:history").Val(); got != "5" || n != 2 {
			t.Errorf("%s are inside, and there are %d samples; want 5 by the leader of term 5, and 2", got, n)
		}
	})
}

// An account from before there was a history may not use XADD. Everything else goes on.
func TestFiguresWithoutTheRightToTheHistory(t *testing.T) {
	t.Parallel()
	server, r := startRedis(t), newRoom()
	someVisitors(r)
	server.do("ACL", "SETUSER", "painter", "on", ">p4int", "~wr:*", "+@all", "-xadd")
	f := Figures{Index: 1, Active: 3, Mode: "normal"}
	m := run(t, r, server.addr, 3, func(c *Config) {
		c.Username, c.Password, c.History = "painter", "p4int", 5
		c.Figures = func(int) Figures { return f }
	})
	client := dial(t, server.addr)
	tells(t, client, "wr:room", f)
	at := client.HGet(t.Context(), "wr:room", fieldUpdatedAt).Val()
	eventually(t, repaired, func() bool { return client.HGet(t.Context(), "wr:room", fieldUpdatedAt).Val() != at }, m.log.String)
	if s := m.Status(); !s.Healthy || m.log.count("cannot write the room's statistics") != 1 {
		t.Errorf("status %+v, log:\n%s", s, m.log)
	}
}

func TestFiguresOfARoomThatIsGone(t *testing.T) {
	t.Parallel()
	server, r, sale := miniredis.RunT(t), newRoom(), newRoom()
	client := dial(t, server.Addr())
	var mu sync.Mutex
	others := []Room{{"sale", 2, sale}}
	run(t, r, server.Addr(), 3, func(c *Config) {
		c.Figures, c.History = func(int) Figures { return Figures{Mode: "normal"} }, 5
		c.Others = func() []Room {
			mu.Lock()
			defer mu.Unlock()
			return others
		}
	})
	there := func() int64 {
		return client.Exists(t.Context(), "wr:sale:mirror", "wr:sale:room", "wr:sale:history").Val()
	}
	// A room is removed from Redis by its name, which is written a second after the first keys.
	eventually(t, repaired, func() bool { return there() == 3 && client.SIsMember(t.Context(), "wr:rooms", "sale").Val() }, func() string { return fmt.Sprint(server.Keys()) })
	mu.Lock()
	others = []Room{}
	mu.Unlock()
	eventually(t, repaired, func() bool { return there() == 0 }, func() string { return fmt.Sprint(server.Keys()) })
}
