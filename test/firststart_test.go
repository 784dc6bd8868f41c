package test

import (
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/test/harness"
)

var (
	warning = regexp.MustCompile(`.*level=(WARN|ERROR).*`)
	// A busy machine may cost a leader its term. That deserves its warnings.
	lostLeader = regexp.MustCompile(`msg="(no leader"|raft: (failed to contact quorum|heartbeat timeout|no majority votes))`)
)

func TestAFirstStartLogsNoWarning(t *testing.T) {
	quiet := func(t *testing.T, log string) {
		t.Helper()
		for _, line := range warning.FindAllString(log, -1) {
			if lostLeader.MatchString(line) {
				return
			}
			t.Error(line)
		}
	}
	t.Run("one node without Redis", func(t *testing.T) {
		n := harness.NewNode(t, "n1", harness.NewOrigin(t).URL, harness.Settings{"WR_REDIS_PORT": strconv.Itoa(harness.Port(t))})
		delete(n.Settings, "WR_REDIS_HOST") // loopback, at a port that this test holds
		n.Start()
		harness.WaitFor(t, "the mirror has tried", 30*time.Second, func() bool {
			return strings.Contains(n.Log(), "running without a mirror")
		})
		quiet(t, n.Log())
	})
	t.Run("three nodes, one of them late", func(t *testing.T) {
		c := harness.NewCluster(t, 3, harness.NewOrigin(t).URL, nil)
		c.Nodes[0].Start()
		for _, n := range c.Nodes[1:] {
			n.Start()
			n.WaitReady()
		}
		for _, n := range c.Nodes {
			quiet(t, n.Log())
		}
	})
	t.Run("demo", func(t *testing.T) {
		d := startDemo(t, "--port", strconv.Itoa(harness.Port(t)))
		quiet(t, d.Log())
		d.Interrupt(30 * time.Second)
	})
}
