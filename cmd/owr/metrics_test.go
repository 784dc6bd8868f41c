package main

import (
	"crypto/x509"
	"log/slog"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/openwaitingroom/owr/internal/certs"
	"github.com/openwaitingroom/owr/internal/certs/certstest"
	"github.com/openwaitingroom/owr/internal/metric"
	"github.com/openwaitingroom/owr/internal/testenv"
)

// The most series that one room may have, and the most of all others together. A histogram counts
// as one.
const (
	mostOfRoom = 60
	mostFixed  = 220
)

// These have no value on a node like the one of this test.
var elsewhere = map[string]string{
	"owr_bypassed_total":                   "needs a rule",
	"owr_config_applied_timestamp_seconds": "needs a document",
	"owr_config_serial":                    "needs a document",
	"owr_config_conflict":                  "needs a file with a document",
	"owr_template_info":                    "needs a folder of templates",
	"owr_clock_offset_seconds":             "needs another member",
	"owr_tls_certificate_expiry_seconds":   "needs a certificate",
	"owr_tls_reload_failures_total":        "needs a certificate",
	"owr_origin_commands_total":            "needs a site that says something",
	"owr_origin_bad_headers_total":         "needs a broken site",
	"owr_log_lines_lost_total":             "needs the log of a process",
}

var sampleLine = regexp.MustCompile(`^(\w+?)(_bucket|_sum|_count)?(?:\{(.*)\})? \S+$`)

// A scraped metric is what the text of a scrape says of it.
type scraped struct {
	help, kind string
	series     map[string][]string // the names of the labels by labels with values, but for le
}

func scrapeOf(t *testing.T, text string) map[string]*scraped {
	t.Helper()
	all := map[string]*scraped{}
	for line := range strings.Lines(text) {
		line = strings.TrimSuffix(line, "\n")
		if rest, ok := strings.CutPrefix(line, "# HELP "); ok {
			name, help, _ := strings.Cut(rest, " ")
			all[name] = &scraped{help: help, series: map[string][]string{}}
			continue
		}
		if rest, ok := strings.CutPrefix(line, "# TYPE "); ok {
			name, kind, _ := strings.Cut(rest, " ")
			all[name].kind = kind
			continue
		}
		m := sampleLine.FindStringSubmatch(line)
		if m == nil {
			t.Fatalf("a line that is none: %q", line)
		}
		of := all[m[1]+m[2]]
		if of == nil {
			of = all[m[1]]
		}
		var names, pairs []string
		for _, pair := range regexp.MustCompile(`(\w+)="[^"]*"`).FindAllStringSubmatch(m[3], -1) {
			if pair[1] != "le" {
				names, pairs = append(names, pair[1]), append(pairs, pair[0])
			}
		}
		of.series[strings.Join(pairs, ",")] = names
	}
	return all
}

// A node that has had visitors shows every metric of the catalog, with its type, help and labels,
// and no other one.
func TestScrapeIsTheCatalog(t *testing.T) {
	listeners := twoListeners(t)
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/missing" {
			w.WriteHeader(http.StatusNotFound)
		}
	}))
	defer site.Close()
	cfg := mustConfigure(t, []string{
		"WR_NODE_ID=n1", "WR_DATA_DIR=" + t.TempDir(), "WR_REDIS_HOST=127.0.0.1", "WR_REDIS_PORT=1", "WR_IMPORT=off", "WR_MAX_ACTIVE=1",
		"WR_BACKEND_URL=" + site.URL, "WR_BIND=ip", "WR_VISITOR_CONCURRENCY=9", "WR_POW=auto",
	})
	i, err := startInstance(cfg, listeners[0], listeners[1], slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer i.close()
	public, admin := "http://"+listeners[0].Addr().String(), "http://"+listeners[1].Addr().String()
	for deadline := time.Now().Add(30 * time.Second); i.ready.Ready() != nil || i.node.Status().FeatureLevel < cfg.FeatureLevel; <-time.After(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("the node does not get ready: %v", i.ready.Ready())
		}
	}
	for range 2 { // the second visitor has to wait
		jar, _ := cookiejar.New(nil)
		client := &http.Client{Jar: jar, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
		for _, path := range []string{"/", "/", "/missing", "/wr_check", "/wr_check?v=2", "/wr_queue", "/wr_healthcheck"} {
			res, err := client.Get(public + path)
			if err != nil {
				t.Fatal(err)
			}
			res.Body.Close()
		}
	}
	var text string
	var all map[string]*scraped
	for range 2 { // the first scrape is a call that the second one shows
		if _, text, err = send("GET", admin+"/metrics", "", nil); err != nil {
			t.Fatal(err)
		}
		all = scrapeOf(t, text)
	}
	t.Run("promtool", func(t *testing.T) {
		lint := exec.CommandContext(t.Context(), testenv.Program(t, "promtool"), "check", "metrics")
		lint.Stdin = strings.NewReader(text)
		if said, err := lint.CombinedOutput(); err != nil || len(said) > 0 {
			t.Errorf("promtool check metrics: %v\n%s", err, said)
		}
	})
	ofRoom, fixed := 0, 0
	for name, m := range all {
		if !strings.HasPrefix(name, "owr_") {
			continue
		}
		row := metric.RowOf(name)
		if row == nil {
			t.Errorf("%s is not in the catalog: add a row in internal/metric", name)
			continue
		}
		if m.help != row.Help || m.kind != string(row.Kind) {
			t.Errorf("%s is a %s with help %q; the catalog has %s, %q", name, m.kind, m.help, row.Kind, row.Help)
		}
		want := strings.Fields(row.Labels)
		slices.Sort(want)
		for series, labels := range m.series {
			if !slices.Equal(labels, want) {
				t.Errorf("%s{%s}: the catalog has the labels %v", name, series, want)
			}
			if row.OfRoom() {
				ofRoom++
			} else {
				fixed++
			}
		}
	}
	for _, row := range metric.Catalog {
		if m := all[row.Name]; (m == nil || len(m.series) == 0) && elsewhere[row.Name] == "" {
			t.Errorf("%s has no value on a node that has had visitors", row.Name)
		}
	}
	if ofRoom > mostOfRoom || fixed > mostFixed {
		t.Errorf("a room has %d series and the node %d others; at most %d and %d", ofRoom, fixed, mostOfRoom, mostFixed)
	}
}

// A scrape reads metrics one after the other, and one of them may wait for what another one guards.
// So no collector may hold its lock until it is read.
func TestCollectorsHoldNoLockWhileTheySend(t *testing.T) {
	planner := &planner{serial: 1, since: time.Now()}
	files := newTemplates(t.TempDir(), slog.New(slog.DiscardHandler))
	if err := os.WriteFile(filepath.Join(files.dir, "shop.html"), []byte("<title>Soon</title>{{waitTimeFormatted}}"), 0o600); err != nil {
		t.Fatal(err)
	}
	files.named("shop.html")
	certificates, err := certs.NewMetrics(prometheus.NewRegistry())
	if err != nil {
		t.Fatal(err)
	}
	watched := certs.Config{Use: "public", Metrics: certificates, Logger: files.log, Every: time.Hour}
	watched.Cert, watched.Key = certstest.NewCA(t, "ca").Issue(nil, "shop.test").Files(t.TempDir())
	if _, err := certs.NewReloader(watched); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		prometheus.Collector
		use func() // what needs the lock
	}{
		"the document": {planner, func() { _ = planner.Ready() }},
		"the pages":    {files, func() { files.list() }},
		"certificates": {certificates, func() { certificates.Each(func(string, *x509.Certificate) {}) }},
	} {
		out, done := make(chan prometheus.Metric), make(chan struct{})
		go func() {
			c.Collect(out)
			close(out)
		}()
		<-time.After(20 * time.Millisecond) // by now it waits for its reader
		go func() {
			c.use()
			close(done)
		}()
		select {
		case <-done:
		case <-time.After(5 * time.Second):
			t.Errorf("%s: a scrape holds up the node", name)
		}
		sent := 0
		for range out {
			sent++
		}
		if sent == 0 {
			t.Errorf("%s: no metric", name)
		}
	}
}
