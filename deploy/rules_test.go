package deploy

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/openwaitingroom/owr/deploy/internal/testenv"
)

const runbooks = "https://github.com/openwaitingroom/owr/blob/main/docs/runbooks/"

var ruleTests = []string{"alerts_test.yaml", "alerts_slow_test.yaml"}

// TestEveryAlertHasItsRunbook finds a page for each alert and an alert for each page, and two cases
// in the tests of the rules: one cluster for which it fires, and one for which it does not.
func TestEveryAlertHasItsRunbook(t *testing.T) {
	var r rules
	read(t, "prometheus/alerts.yaml", &r)
	clusters := map[string]string{}
	for _, name := range ruleTests {
		var cases struct {
			Tests []struct {
				Name  string
				Input []struct{ Series string } `json:"input_series"`
			}
		}
		read(t, "prometheus/"+name, &cases)
		for _, c := range cases.Tests {
			for _, s := range c.Input {
				clusters[c.Name] += s.Series
			}
		}
	}
	var names []string
	for _, rule := range r.Groups[0].Rules {
		names = append(names, rule.Alert)
		a := rule.Annotations
		if !slices.Contains([]string{"page", "ticket"}, rule.Labels["severity"]) || a["summary"] == "" || a["description"] == "" {
			t.Errorf("%s lacks a severity, a summary or a description: %v %v", rule.Alert, rule.Labels, a)
		}
		if a["runbook_url"] != runbooks+rule.Alert+".md" {
			t.Errorf("%s names the runbook %s", rule.Alert, a["runbook_url"])
		}
		if c := clusters[rule.Alert]; !strings.Contains(c, `job="bad"`) || !strings.Contains(c, `job="good"`) {
			t.Errorf("%s lacks a case in which it fires, or one in which it does not", rule.Alert)
		}
	}
	pages, err := filepath.Glob("../docs/runbooks/*.md")
	if err != nil {
		t.Fatal(err)
	}
	var books []string
	for _, path := range pages {
		books = append(books, strings.TrimSuffix(filepath.Base(path), ".md"))
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, part := range []string{"**Visitors notice:**", "## Look here", "## Likely causes", "## Do\n", "## Do not\n"} {
			if !strings.Contains(string(text), part) {
				t.Errorf("%s has no part %q", path, part)
			}
		}
	}
	slices.Sort(names)
	if !slices.Equal(names, books) {
		t.Errorf("alerts: %v\nrunbooks: %v", names, books)
	}
}

func TestRules(t *testing.T) {
	testenv.Program(t, "promtool")
	for _, args := range [][]string{{"check", "rules", "alerts.yaml", "recording.yaml"}, append([]string{"test", "rules"}, ruleTests...)} {
		cmd := exec.Command("promtool", args...)
		cmd.Dir = "prometheus"
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("promtool %s: %v\n%s", strings.Join(args, " "), err, out)
		}
	}
}
