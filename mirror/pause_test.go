package mirror

import (
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/alicebob/miniredis/v2"
)

func TestNothingIsWrittenDuringAPause(t *testing.T) {
	t.Parallel()
	r, server := newRoom(), miniredis.RunT(t)
	client := dial(t, server.Addr())
	someVisitors(r)
	var paused atomic.Bool
	var looks atomic.Int64
	m := run(t, r, server.Addr(), 3, func(c *Config) {
		c.Paused = func() bool { looks.Add(1); return paused.Load() }
	})
	shows(t, client, "wr:", r, repaired)
	paused.Store(true)
	status := func() string { return fmt.Sprintf("%+v", m.Status()) }
	eventually(t, repaired, func() bool { return !m.Status().Leading }, status)
	server.FlushAll()
	r.entry(func() { r.queue(r.newToken()) })
	later := looks.Load() + 4
	eventually(t, repaired, func() bool { return looks.Load() > later }, status)
	if keys := server.Keys(); len(keys) != 0 {
		t.Errorf("written during the pause: %v", keys)
	}
	paused.Store(false)
	shows(t, client, "wr:", r, repaired)
}
