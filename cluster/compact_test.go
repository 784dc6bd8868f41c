package cluster_test

import (
	"errors"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/cluster"
	"github.com/openwaitingroom/owr/cluster/clustertest"
	"github.com/openwaitingroom/owr/queue"
)

func TestCompactionDue(t *testing.T) {
	t.Parallel()
	const mb = 1 << 20
	for name, c := range map[string]struct {
		entries       uint64
		log, snapshot int64
		want          bool
	}{
		"the first, after enough entries":    {entries: 10_000, log: 1 * mb, want: true},
		"the first, of few entries":          {entries: 100, log: 1 * mb},
		"a small table":                      {entries: 10_000, log: 1 * mb, snapshot: 1000, want: true},
		"less log than the table is large":   {entries: 10_000, log: 20 * mb, snapshot: 29 * mb},
		"three times as much":                {entries: 10_000, log: 87 * mb, snapshot: 29 * mb, want: true},
		"a huge table, and much log as well": {entries: 100_000, log: 256 * mb, snapshot: 290 * mb, want: true},
	} {
		if got := cluster.Due(c.entries, c.log, c.snapshot); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

// A node cuts its log down by itself.
func TestNodeCompacts(t *testing.T) {
	t.Parallel()
	c := clustertest.New(t, 1, limits(1))
	c.Configs[0].Compaction = cluster.Compaction{Interval: 10 * time.Millisecond, Threshold: 5, Trailing: 1}
	c.StartAll()
	for i := range 20 {
		clustertest.Submit(t, c.Nodes[0], queue.KindArrive, token(i))
	}
	clustertest.Eventually(t, "a snapshot", func() error {
		if _, age := c.Nodes[0].Disk(time.Now()); age == -1 {
			return errors.New("none")
		}
		return nil
	})
}
