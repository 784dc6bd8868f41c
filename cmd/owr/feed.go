package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/openwaitingroom/owr/cluster"
	"github.com/openwaitingroom/owr/document"
	"github.com/openwaitingroom/owr/internal/metric"
)

const (
	feedEvery = 2 * time.Second  // between two looks into the file
	busyEvery = 10 * time.Second // between two tries of a document whose room holds visitors
)

// The values of owr_config_conflict.
const (
	conflictNone = 0
	conflictText = 1 // the cluster has another document with the same serial
	conflictBusy = 2 // a room that the file does not have holds visitors
)

// A feeder proposes the document in WR_CONFIG_FILE whenever its serial is above the one in force.
// So any node may have the file, and files that are rolled out one after the other bring nothing
// back. It runs in one goroutine.
type feeder struct {
	path string
	desk *documentDesk
	log  *slog.Logger
	// now asks for a look at once, at a text that may have changed a moment ago.
	now      chan struct{}
	conflict atomic.Int64

	seen   []byte             // as the file was at the last look; nil: it could not be read
	parsed []byte             // the text that doc is from
	doc    *document.Document // nil: that text cannot be used
	told   string             // what the log said last
	next   time.Time          // before this time the document is not proposed again
}

func newFeeder(path string, desk *documentDesk, log *slog.Logger) *feeder {
	return &feeder{path: path, desk: desk, log: log.With("file", path), now: make(chan struct{}, 1)}
}

// run looks at the file until ctx ends.
func (f *feeder) run(ctx context.Context) {
	ticker := time.NewTicker(feedEvery)
	defer ticker.Stop()
	for sure := false; ; {
		f.look(ctx, sure)
		select {
		case <-ticker.C:
			sure = false
		case <-f.now:
			sure, f.next = true, time.Time{}
		case <-ctx.Done():
			return
		}
	}
}

// hurry asks for a look now.
func (f *feeder) hurry() {
	select {
	case f.now <- struct{}{}:
	default: // one is on its way
	}
}

// look takes a text that is as it was at the last look: it may have been in the middle of a change.
// sure: somebody says that it is whole.
func (f *feeder) look(ctx context.Context, sure bool) {
	text, err := readConfigFile(f.path)
	settled := sure || f.seen != nil && bytes.Equal(text, f.seen)
	f.seen = text
	switch {
	case err != nil:
		f.say(slog.LevelError, "the configuration file cannot be read: the document in force stays", err, "err", err)
	case settled:
		f.consider(ctx, text)
	}
}

// consider compares the file with what is in force.
func (f *feeder) consider(ctx context.Context, text []byte) {
	if f.parsed == nil || !bytes.Equal(text, f.parsed) {
		f.doc, f.parsed, f.next = f.read(text), text, time.Time{}
	}
	if f.doc == nil {
		return
	}
	switch current := f.desk.Document(); {
	case f.doc.Serial > current.Serial:
		f.propose(ctx)
	case f.doc.Serial < current.Serial:
		f.conflict.Store(conflictNone)
		f.say(slog.LevelInfo, "the configuration file is older than the document in force, and is ignored", f.doc.Serial, "serial", f.doc.Serial, "in_force", current.Serial)
	case f.doc.Hash != current.Hash:
		f.conflict.Store(conflictText)
		f.say(slog.LevelError, "the configuration file says something else than the document in force, which has the same serial: give it a higher one", f.doc.Serial, "serial", f.doc.Serial)
	default:
		f.conflict.Store(conflictNone)
		f.told = ""
	}
}

// read answers nil for a text that cannot be used, and says why.
func (f *feeder) read(text []byte) *document.Document {
	doc, problems := document.Read(text, f.desk.listeners...)
	switch {
	case doc == nil:
		f.say(slog.LevelError, "the configuration file cannot be used: the document in force stays", problems, "errors", len(problems), "first", problems[0].In(f.path))
		return nil
	case doc.Serial == 0:
		f.say(slog.LevelError, "the configuration file needs a serial, which rises with every change", nil)
		return nil
	}
	for _, p := range problems {
		f.log.Warn("warning in the configuration file", "where", p.In(f.path))
	}
	return doc
}

func (f *feeder) propose(ctx context.Context) {
	if time.Now().Before(f.next) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, changeTimeout)
	defer cancel()
	before := f.desk.Document()
	taken, err := f.desk.Configure(ctx, f.desk.changeTo(f.doc, f.parsed))
	busy := (*cluster.BusyError)(nil)
	switch {
	case err == nil:
		f.conflict.Store(conflictNone)
		f.say(slog.LevelInfo, "the document of the configuration file is in force", taken.Serial, "serial", taken.Serial, "index", taken.Index, "changes", len(changesFrom(before, f.doc)))
	case errors.Is(err, cluster.ErrStale): // another node was quicker; the next look says with what
	case errors.As(err, &busy):
		f.conflict.Store(conflictBusy)
		f.next = time.Now().Add(busyEvery)
		f.say(slog.LevelError, "the configuration file does not have a room that holds visitors: it waits until the room is empty", busy.Room, "room", busy.Room, "visitors", busy.Visitors)
	default:
		f.say(slog.LevelWarn, "the cluster has not taken the configuration file yet", err, "serial", f.doc.Serial, "err", err)
	}
}

// say writes a line to the log, unless the last one was the same and about the same.
func (f *feeder) say(level slog.Level, text string, about any, attrs ...any) {
	if line := fmt.Sprint(text, about); line != f.told {
		f.told = line
		f.log.Log(context.Background(), level, text, attrs...) //nolint:sloglint // the text is a constant where it arises
	}
}

// readConfigFile reads no more than a document can have, and one byte.
func readConfigFile(path string) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return io.ReadAll(io.LimitReader(file, document.MaxSize+1))
}

// register makes the metric of the feeder.
func (f *feeder) register(r prometheus.Registerer) error {
	of := metric.For(r)
	of.Func("owr_config_conflict", func() float64 { return float64(f.conflict.Load()) })
	return of.Err()
}
