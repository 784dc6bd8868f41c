package test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/test/harness"
)

// These have no answer from a healthy cluster without certificates, or not within seconds.
var unanswered = []string{"redis_", "owr_tls_reload_failures_total", "owr_origin_errors_total", "owr_limited_total", "owr:arrivals_per_minute:rate1m"}

// TestPrometheus has a real Prometheus scrape three nodes under visitors. Every question of the
// dashboards has an answer. Then two nodes die, and the alert for that fires.
func TestPrometheus(t *testing.T) {
	t.Parallel()
	w := harness.NewWorld(t, 5, nil)
	p := harness.NewPrometheus(t, w.Cluster, "../deploy/prometheus/alerts.yaml", "../deploy/prometheus/recording.yaml")
	crowd := w.NewCrowd(10, 300*time.Millisecond, 7)
	begun := time.Now()
	for _, expr := range questions(t) {
		var last error
		answered := harness.Poll(30*time.Second, func() bool {
			samples, err := p.Query(expr)
			last = err
			return len(samples) > 0
		})
		if !answered {
			t.Errorf("%s has no answer (%v)", expr, last)
		}
	}
	t.Logf("all questions were answered after %v", time.Since(begun).Round(time.Second))
	if firing, err := p.Query(`ALERTS{severity="page", alertstate="firing"}`); err != nil || len(firing) > 0 {
		t.Errorf("alerts of a healthy cluster: %v, %v", firing, err)
	}
	crowd.Stop()
	w.Nodes[0].Kill()
	w.Nodes[1].Kill()
	begun = time.Now()
	harness.WaitFor(t, "OwrNoLeader to fire", 40*time.Second, func() bool {
		firing, err := p.Query(`ALERTS{alertname="OwrNoLeader", alertstate="firing", job="owr"}`)
		return err == nil && len(firing) == 1
	})
	t.Logf("OwrNoLeader fired after %v", time.Since(begun).Round(time.Second))
}

// questions returns the PromQL of all dashboards, with everything chosen.
func questions(t *testing.T) (all []string) {
	t.Helper()
	paths, err := filepath.Glob("../deploy/grafana/*.json")
	must(t, err)
	chosen := strings.NewReplacer("$cluster", "owr", "$room", ".*", "$node", ".*", "$__rate_interval", "10s")
	for _, path := range paths {
		text, err := os.ReadFile(path)
		must(t, err)
		var board struct {
			Panels []struct{ Targets []struct{ Expr string } }
		}
		must(t, json.Unmarshal(text, &board))
		for _, panel := range board.Panels {
			for _, target := range panel.Targets {
				if !slices.ContainsFunc(unanswered, func(part string) bool { return strings.Contains(target.Expr, part) }) {
					all = append(all, chosen.Replace(target.Expr))
				}
			}
		}
	}
	if len(all) < 40 {
		t.Fatalf("the dashboards ask %d questions", len(all))
	}
	return all
}
