// Package trace exports requests and their answers as spans, over OTLP. The server that has served
// a request hands it over at its end, and does not wait.
package trace

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"sync/atomic"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracehttp"
	"go.opentelemetry.io/otel/sdk/resource"
	sdk "go.opentelemetry.io/otel/sdk/trace"
)

const (
	backlog       = 1024            // exchanges that wait to become spans
	flushTime     = 2 * time.Second // how long Close waits for the collector
	complainEvery = time.Minute
)

// An Exporter exports the exchanges of a server. Any number of goroutines may call its methods.
type Exporter struct {
	sampler
	spans    *sdk.TracerProvider
	queue    chan Exchange
	closing  chan struct{}
	done     chan struct{} // closed when run has returned
	dropped  atomic.Uint64
	log      *slog.Logger
	failures atomic.Int64 // when the log last said that an export has failed, Unix nanoseconds
}

// A Service is what the spans say of their sender, where the environment says nothing else.
type Service struct{ Name, Version, Instance string }

// New returns an exporter, or nil if the environment names no collector. It reads the variables of
// OpenTelemetry, whose names begin with OTEL_. An error names the one that cannot be used.
func New(getenv func(string) string, of Service, log *slog.Logger) (*Exporter, error) {
	wanted, err := wanted(getenv)
	if err != nil || !wanted {
		return nil, err
	}
	e := &Exporter{queue: make(chan Exchange, backlog), closing: make(chan struct{}), done: make(chan struct{}), log: log}
	if e.sampler, err = readSampler(getenv); err != nil {
		return nil, err
	}
	to, err := otlptracehttp.New(context.Background())
	if err != nil {
		return nil, fmt.Errorf("OTEL_EXPORTER_OTLP_ENDPOINT: %w", err)
	}
	from, err := resource.Merge(resource.NewSchemaless(
		attribute.String("service.name", of.Name), attribute.String("service.version", of.Version), attribute.String("service.instance.id", of.Instance),
	), resource.Environment())
	if err != nil {
		return nil, fmt.Errorf("OTEL_RESOURCE_ATTRIBUTES: %w", err)
	}
	e.spans = sdk.NewTracerProvider(
		sdk.WithResource(from), sdk.WithSampler(sdk.AlwaysSample()), sdk.WithIDGenerator(givenIDs{}),
		// A full queue of the library holds up run, and then Export drops and counts.
		sdk.WithBatcher(counting{to, e}, sdk.WithBlocking()),
	)
	go e.run()
	return e, nil
}

// wanted reports whether the environment asks for traces.
func wanted(getenv func(string) string) (bool, error) {
	name, protocol := "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "OTEL_EXPORTER_OTLP_TRACES_PROTOCOL"
	if getenv(name) == "" {
		name = "OTEL_EXPORTER_OTLP_ENDPOINT"
	}
	if getenv(protocol) == "" {
		protocol = "OTEL_EXPORTER_OTLP_PROTOCOL"
	}
	exporter := getenv("OTEL_TRACES_EXPORTER")
	if getenv(name) == "" || getenv("OTEL_SDK_DISABLED") == "true" || exporter == "none" {
		return false, nil
	}
	if u, err := url.Parse(getenv(name)); err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
		return false, fmt.Errorf("%s: %q is not an http or https URL such as http://collector:4318", name, getenv(name))
	}
	if p := getenv(protocol); p != "" && p != "http/protobuf" {
		return false, fmt.Errorf("%s: %q is not http/protobuf, the only protocol that owr speaks", protocol, p)
	}
	if exporter != "" && exporter != "otlp" {
		return false, fmt.Errorf("OTEL_TRACES_EXPORTER: %q is neither otlp nor none", exporter)
	}
	return true, nil
}

// Export hands over an exchange that has ended. It never waits: with a full backlog, the spans of
// the exchange are dropped and counted.
func (e *Exporter) Export(x Exchange) {
	select {
	case e.queue <- x:
	default:
		e.dropped.Add(x.spans())
	}
}

// Dropped returns how many spans no collector has got.
func (e *Exporter) Dropped() uint64 { return e.dropped.Load() }

// run makes spans until the exporter closes and its backlog is empty.
func (e *Exporter) run() {
	defer close(e.done)
	tracer := e.spans.Tracer("github.com/openwaitingroom/owr")
	for {
		select {
		case x := <-e.queue:
			x.end(tracer)
		case <-e.closing:
			for len(e.queue) > 0 {
				x := <-e.queue
				x.end(tracer)
			}
			return
		}
	}
}

// Close exports what is left, for two seconds at most. It may be called once.
func (e *Exporter) Close() error {
	limit, cancel := context.WithTimeout(context.Background(), flushTime)
	defer cancel()
	close(e.closing)
	select {
	case <-e.done:
	case <-limit.Done():
	}
	if err := e.spans.Shutdown(limit); err != nil && !errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("traces: %w", err)
	}
	return nil
}

// counting counts the spans that an exporter could not deliver. The library would only write a
// line to standard error for each failure.
type counting struct {
	sdk.SpanExporter
	e *Exporter
}

// ExportSpans implements sdk.SpanExporter.
func (c counting) ExportSpans(ctx context.Context, spans []sdk.ReadOnlySpan) error {
	err := c.SpanExporter.ExportSpans(ctx, spans)
	if err == nil {
		return nil
	}
	c.e.dropped.Add(uint64(len(spans)))
	if now, last := time.Now().UnixNano(), c.e.failures.Load(); now-last >= int64(complainEvery) && c.e.failures.CompareAndSwap(last, now) {
		c.e.log.Warn("cannot export traces", "err", err, "dropped", c.e.dropped.Load())
	}
	return nil
}
