package metric

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "write docs/metrics.md")

// The page says what the catalog says.
func TestPage(t *testing.T) {
	const path = "../../docs/metrics.md"
	want := page()
	if *update {
		if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	got, err := os.ReadFile(path)
	if err != nil || string(got) != want {
		t.Errorf("%s is out of date (%v): run go test ./internal/metric -update", path, err)
	}
}

func TestRowsAreWhole(t *testing.T) {
	seen := map[string]bool{}
	for _, r := range Catalog {
		if seen[r.Name] || !strings.HasPrefix(r.Name, "owr_") {
			t.Errorf("%s: it is there twice, or has another prefix", r.Name)
		}
		seen[r.Name] = true
		if strings.HasSuffix(r.Name, "_total") != (r.Kind == Counter) {
			t.Errorf("%s is a %s", r.Name, r.Kind)
		}
		if r.Unit == "" || !strings.HasSuffix(r.Help, ".") || !strings.ContainsRune("TENL", rune(r.Mark)) {
			t.Errorf("%s has no unit, no sentence or no mark: %+v", r.Name, r)
		}
		if unit := "seconds"; strings.Contains(r.Name, "_"+unit) && !strings.Contains(r.Unit, unit) {
			t.Errorf("%s is in %s", r.Name, r.Unit)
		}
	}
}

const pageHead = `# Metrics

<!-- Made from the table in package internal/metric: change that, and run go test ./internal/metric -update. -->

` + "`GET /metrics`" + ` on the admin listener serves these in the Prometheus format.
[What to watch](operations.md#what-to-watch) picks the important ones.

Metrics of disabled features are absent, and some labeled counters appear with their first event.
Histograms also have native buckets, for scrapers that ask for protobuf.
`

var marks = []struct {
	mark        Mark
	title, text string
}{
	{Table, "The room", "These are equal on all nodes and survive restarts. Aggregate with `max`, never `sum`."},
	{Edge, "What this node has served", "Each node counts its own. Aggregate with `sum`."},
	{Node, "This node", "Look at each node separately."},
	{Leader, "What the leader does", "Only the leader reports these. Aggregate gauges with `max` and counters with `sum`."},
}

// page is docs/metrics.md.
func page() string {
	var b strings.Builder
	b.WriteString(pageHead)
	for _, m := range marks {
		fmt.Fprintf(&b, "\n## %s\n\n%s\n\n| metric | type | labels | unit | meaning |\n| --- | --- | --- | --- | --- |\n", m.title, m.text)
		for _, r := range Catalog {
			if r.Mark != m.mark {
				continue
			}
			labels := ""
			if r.Labels != "" {
				labels = "`" + strings.Join(r.labels(), "` `") + "`"
			}
			fmt.Fprintf(&b, "| `%s` | %s | %s | %s | %s |\n", r.Name, r.Kind, labels, r.Unit, r.Help)
		}
	}
	return b.String()
}
