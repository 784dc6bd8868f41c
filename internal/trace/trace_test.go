package trace

import (
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/internal/trace/tracetest"
)

// environment returns variables for an exporter that does not wait long.
func environment(t *testing.T, endpoint string, more map[string]string) func(string) string {
	of := map[string]string{"OTEL_EXPORTER_OTLP_ENDPOINT": endpoint, "OTEL_BSP_SCHEDULE_DELAY": "10", "OTEL_BSP_EXPORT_TIMEOUT": "300"}
	maps.Copy(of, more)
	for name, value := range of {
		t.Setenv(name, value) // the library reads them itself
	}
	return func(name string) string { return of[name] }
}

func start(t *testing.T, endpoint string, more map[string]string) *Exporter {
	t.Helper()
	e, err := New(environment(t, endpoint, more), Service{Name: "owr", Instance: "n1"}, slog.New(slog.DiscardHandler))
	if err != nil || e == nil {
		t.Fatalf("no exporter: %v", err)
	}
	return e
}

// exchange returns one that took 5 ms, 2 of them at the site.
func exchange() Exchange {
	begun := time.Unix(1_700_000_000, 0)
	at := func(ms time.Duration) time.Time { return begun.Add(ms * time.Millisecond) }
	return Exchange{
		Trace: [16]byte{1}, Parent: [8]byte{2}, Server: [8]byte{3}, Client: [8]byte{4},
		Begun: begun, Asked: at(1), Answered: at(3), Ended: at(5),
		Method: "GET", Scheme: "https", Host: "shop.test", Path: "/shoes", Agent: "x", Version: "1.1", Site: "http://backend:8080", Status: 200, SiteStatus: 200,
	}
}

func eventually(t *testing.T, what string, ok func() bool) {
	t.Helper()
	for deadline := time.Now().Add(20 * time.Second); !ok(); <-time.After(2 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("not in time: %s", what)
		}
	}
}

func TestExchangesBecomeSpans(t *testing.T) {
	to := tracetest.NewReceiver(t)
	e := start(t, to.URL, map[string]string{"OTEL_SERVICE_NAME": "front"})
	e.Export(exchange())
	bad := exchange()
	bad.Parent, bad.Answered, bad.Status, bad.SiteStatus, bad.Fault, bad.Method, bad.Again = [8]byte{}, time.Time{}, 502, 0, "closed", "BREW", true
	e.Export(bad)
	refused := exchange()
	refused.Asked, refused.Answered, refused.Status, refused.Fault = time.Time{}, time.Time{}, 400, "Host"
	e.Export(refused)
	if err := e.Close(); err != nil || e.Dropped() != 0 {
		t.Errorf("%v, %d dropped", err, e.Dropped())
	}
	got := to.Spans()
	if len(got) != 5 {
		t.Fatalf("got %d spans, want 5: %+v", len(got), got)
	}
	for i, want := range []struct {
		kind, name, id, parent, status, fault string
		failed                                bool
		took                                  time.Duration
	}{
		{"CLIENT", "GET", "04", "03", "200", "", false, 2 * time.Millisecond},
		{"SERVER", "GET", "03", "02", "200", "", false, 5 * time.Millisecond},
		{"CLIENT", "HTTP", "04", "03", "", "closed", true, 4 * time.Millisecond},
		{"SERVER", "HTTP", "03", "", "502", "closed", true, 5 * time.Millisecond},
		{"SERVER", "GET", "03", "02", "400", "", false, 5 * time.Millisecond},
	} {
		s, pad := got[i], strings.Repeat("0", 14)
		parent := want.parent
		if parent != "" {
			parent += pad
		}
		if s.Kind != want.kind || s.Name != want.name || s.Trace != "01"+strings.Repeat("0", 30) || s.ID != want.id+pad || s.Parent != parent || s.Took != want.took ||
			s.Error != want.failed || s.Attributes["http.response.status_code"] != want.status || s.Attributes["error.type"] != want.fault || s.Attributes["service.name"] != "front" {
			t.Errorf("span %d is %+v, want %+v", i, s, want)
		}
	}
	if a := got[1].Attributes; a["url.path"] != "/shoes" || a["server.address"] != "shop.test" || a["url.scheme"] != "https" {
		t.Errorf("the request is %v", a)
	}
	if a := got[2].Attributes; a["url.full"] != "http://backend:8080/shoes" || a["http.request.resend_count"] != "1" || a["http.request.method"] != "_OTHER" {
		t.Errorf("the request to the site is %v", a)
	}
}

// Without a collector spans are counted, and nobody waits: neither for one that is away nor for one
// that does not answer.
func TestOutage(t *testing.T) {
	away := httptest.NewServer(nil)
	away.Close()
	e := start(t, away.URL, nil)
	e.Export(exchange())
	eventually(t, "two spans are dropped", func() bool { return e.Dropped() == 2 })
	if err := e.Close(); err != nil {
		t.Error(err)
	}

	free := make(chan struct{})
	silent := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { <-free }))
	defer silent.Close()
	defer close(free)
	e = start(t, silent.URL, map[string]string{"OTEL_BSP_MAX_QUEUE_SIZE": "10", "OTEL_BSP_MAX_EXPORT_BATCH_SIZE": "5", "OTEL_BSP_EXPORT_TIMEOUT": "3600000"})
	for e.Dropped() == 0 {
		e.Export(exchange())
	}
	_ = e.Close() // it returns though the export does not; what is left is lost
}

func TestSampler(t *testing.T) {
	low, high := [16]byte{15: 1}, [16]byte{8: 0xf0}
	for _, c := range []struct {
		name, arg string
		want      [5]bool // a new trace with a low id, with a high one; a caller's that is not exported, one that is; that with a high id
	}{
		{"", "", [5]bool{true, false, false, true, true}},
		{"always_on", "", [5]bool{true, true, true, true, true}},
		{"always_off", "", [5]bool{}},
		{"traceidratio", "0.5", [5]bool{true, false, true, true, false}},
		{"parentbased_always_on", "", [5]bool{true, true, false, true, true}},
		{"parentbased_always_off", "", [5]bool{false, false, false, true, true}},
		{"parentbased_traceidratio", "0", [5]bool{false, false, false, true, true}},
		{"parentbased_traceidratio", "", [5]bool{true, true, false, true, true}},
	} {
		s, err := readSampler(func(name string) string {
			return map[string]string{"OTEL_TRACES_SAMPLER": c.name, "OTEL_TRACES_SAMPLER_ARG": c.arg}[name]
		})
		got := [5]bool{s.Samples(low, false, false), s.Samples(high, false, false), s.Samples(low, true, false), s.Samples(low, true, true), s.Samples(high, true, true)}
		if err != nil || got != c.want {
			t.Errorf("%s %s: %v, %v, want %v", c.name, c.arg, got, err, c.want)
		}
	}
}

// A value that cannot be used is named, with what would be right.
func TestVariables(t *testing.T) {
	const endpoint = "http://127.0.0.1:4318"
	for name, c := range map[string][2]string{
		"OTEL_EXPORTER_OTLP_ENDPOINT": {"collector:4318", "http://"},
		"OTEL_EXPORTER_OTLP_PROTOCOL": {"grpc", "http/protobuf"},
		"OTEL_TRACES_EXPORTER":        {"zipkin", "otlp"},
		"OTEL_TRACES_SAMPLER":         {"sometimes", "always_on"},
		"OTEL_TRACES_SAMPLER_ARG":     {"2", "between 0 and 1"},
	} {
		t.Run(name, func(t *testing.T) {
			more := map[string]string{"OTEL_TRACES_SAMPLER": "traceidratio"}
			more[name] = c[0]
			e, err := New(environment(t, endpoint, more), Service{}, slog.New(slog.DiscardHandler))
			if e != nil || err == nil || !strings.Contains(err.Error(), name) || !strings.Contains(err.Error(), c[0]) || !strings.Contains(err.Error(), c[1]) {
				t.Errorf("%s=%s: %v", name, c[0], err)
			}
		})
	}
	for name, value := range map[string]string{"OTEL_EXPORTER_OTLP_ENDPOINT": "", "OTEL_SDK_DISABLED": "true", "OTEL_TRACES_EXPORTER": "none"} {
		if e, err := New(environment(t, endpoint, map[string]string{name: value}), Service{}, nil); e != nil || err != nil {
			t.Errorf("%s=%s: an exporter, %v", name, value, err)
		}
	}
}
