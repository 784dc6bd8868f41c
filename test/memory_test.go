package test

import (
	"net/http"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/proxy/identity"
	"github.com/openwaitingroom/owr/test/harness"
)

// A queue outgrows the memory of a node. Newcomers get 503 and everybody else is served. When the
// queue has run out, newcomers are accepted again, although the table keeps its memory.
func TestNodeNearItsMemoryLimit(t *testing.T) {
	t.Parallel()
	node := harness.NewNode(t, "n1", harness.NewOrigin(t).URL, harness.Settings{"WR_MAX_ACTIVE": "1", "WR_ACTIVE_TTL": "600", "GOMEMLIMIT": "64MiB"})
	node.Start()
	node.WaitReady()
	browser := func() *harness.Browser { return harness.NewBrowser(t, func(harness.Event) {}) }
	inside, waiting := browser(), browser()
	inside.Enter(node)
	waiting.Visit(node, "/")

	var crowd strings.Builder
	for range 380_000 {
		crowd.WriteString(string(identity.NewToken().AppendText(nil)) + ",queued\n")
	}
	take := exec.CommandContext(t.Context(), harness.Binary(t), "import", "file", "-", "--admin", node.AdminURL, "--merge", "--yes")
	take.Stdin = strings.NewReader("id,state\n" + crowd.String())
	if out, err := take.CombinedOutput(); err != nil {
		t.Fatalf("import: %v: %s", err, out)
	}
	harness.WaitFor(t, "newcomers get 503, and the log says why", 20*time.Second, func() bool {
		return browser().Get(node, "/").Status == http.StatusServiceUnavailable && strings.Contains(node.Log(), "memory is near its limit")
	})
	if e := inside.Get(node, "/"); e.Outcome != harness.Inside {
		t.Errorf("the visitor inside: %v", e)
	}
	if e := waiting.Check(node); e.Outcome != harness.Waiting || e.Position != 1 {
		t.Errorf("the first visitor in the queue: %v", e)
	}

	node.SetLimits(map[string]any{"queue_absent": 1, "queue_ttl": 1})
	harness.WaitFor(t, "newcomers get a place again", 30*time.Second, func() bool {
		return browser().Visit(node, "/").Position > 0
	})
}
