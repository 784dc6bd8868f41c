package harness

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/internal/testenv"
)

// A Prometheus is a real one that scrapes a cluster every two seconds, as the job owr.
type Prometheus struct {
	*Process
	URL string
}

// NewPrometheus starts a Prometheus with files of rules, and waits until it answers. It skips the
// test if there is no prometheus.
func NewPrometheus(t testing.TB, c *Cluster, rules ...string) *Prometheus {
	t.Helper()
	path := testenv.Program(t, "prometheus")
	dir, port := t.TempDir(), Port(t)
	var targets, files []string
	for _, n := range c.Nodes {
		targets = append(targets, strings.TrimPrefix(n.AdminURL, "http://"))
	}
	for _, rule := range rules {
		file, err := filepath.Abs(rule)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, file)
	}
	config, err := json.Marshal(map[string]any{ // JSON is YAML
		"global":         map[string]any{"scrape_interval": "2s", "evaluation_interval": "1s"},
		"rule_files":     files,
		"scrape_configs": []any{map[string]any{"job_name": "owr", "static_configs": []any{map[string]any{"targets": targets}}}},
	})
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(dir, "prometheus.yml")
	if err := os.WriteFile(file, config, 0o600); err != nil {
		t.Fatal(err)
	}
	p := &Prometheus{Process: newProcess(t, "prometheus", dir), URL: URL(port)}
	p.start(nil, path, "--config.file", file, "--storage.tsdb.path", filepath.Join(dir, "data"), "--web.listen-address", Address(port))
	WaitFor(t, "Prometheus to answer", 30*time.Second, func() bool { _, err := p.Query("vector(1)"); return err == nil })
	return p
}

// A Sample is one series of an answer: its labels.
type Sample struct{ Metric map[string]string }

// Query returns the answer to PromQL, which must be a vector, as of now.
func (p *Prometheus) Query(promql string) ([]Sample, error) {
	res, err := http.Get(p.URL + "/api/v1/query?query=" + url.QueryEscape(promql))
	if err != nil {
		return nil, fmt.Errorf("ask Prometheus: %w", err)
	}
	defer res.Body.Close()
	var answer struct {
		Error string
		Data  struct{ Result []Sample }
	}
	if err := json.NewDecoder(res.Body).Decode(&answer); err != nil {
		return nil, fmt.Errorf("ask Prometheus for %s: %w", promql, err)
	}
	if answer.Error != "" {
		return nil, fmt.Errorf("ask Prometheus for %s: %s", promql, answer.Error)
	}
	return answer.Data.Result, nil
}
