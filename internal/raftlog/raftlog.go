// Package raftlog writes the log lines of the Raft library to a slog.Logger. It uses owr's names
// for keys, drops routine lines, and does not repeat the same line several times a second.
package raftlog

import (
	"context"
	"fmt"
	"io"
	"log"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// logger implements hclog.Logger on a slog.Logger.
type logger struct {
	hclog.Logger // the null logger: methods that are not overridden write nothing
	log          *slog.Logger
	name         string
	args         []any
	complaints   *complaints
	campaign     *campaign
	explained    []error
	graceEnds    time.Time
}

// New returns a logger for the library. It writes to log. Lines with an error that is explained
// elsewhere belong to the debug level.
func New(log *slog.Logger, explained ...error) hclog.Logger {
	return WithGrace(log, 0, explained...)
}

// WithGrace is New for a first start. During grace, complaints about a peer belong to the info
// level, because that peer may not have started yet.
func WithGrace(log *slog.Logger, grace time.Duration, explained ...error) hclog.Logger {
	return &logger{
		Logger: hclog.NewNullLogger(), log: log, name: "raft", complaints: newComplaints(), campaign: new(campaign), explained: explained,
		graceEnds: time.Now().Add(grace),
	}
}

// isExplained looks for the text of an error: another node may have sent it.
func (r *logger) isExplained(args []any) bool {
	text := valueOf(args, "error")
	return slices.ContainsFunc(r.explained, func(err error) bool { return strings.Contains(text, err.Error()) })
}

// complaints remembers which warnings and errors were written. While a peer is down, Raft repeats
// its warnings several times a second. Any number of callers.
type complaints struct {
	mu    sync.Mutex
	paces map[string]*pace
}

func newComplaints() *complaints { return &complaints{paces: map[string]*pace{}} }

// due returns the pace of one warning. A warning is identified by its message, peer and error.
// Digits are ignored, because errors contain the ports of connections.
func (c *complaints) due(msg string, args []any) (untold int, ok bool) {
	line := msg + " " + peerIn(args) + " " + strings.Map(withoutDigits, valueOf(args, "error"))
	c.mu.Lock()
	defer c.mu.Unlock()
	p := c.paces[line]
	if p == nil {
		if len(c.paces) > 100 {
			clear(c.paces)
		}
		p = new(pace)
		c.paces[line] = p
	}
	return p.due(time.Now())
}

func withoutDigits(r rune) rune {
	if r >= '0' && r <= '9' {
		return -1
	}
	return r
}

// routine lines are correct but useless for an operator: they report Raft's normal work, or the
// effect of a commit notice on a follower that lags.
var routine = map[string]bool{
	"failed to get previous log":             true,
	"previous log term mis-match":            true,
	"entering follower state":                true,
	"pipelining replication":                 true,
	"aborting pipeline replication":          true,
	"votes needed":                           true,
	"starting snapshot up to":                true,
	"compacting logs":                        true,
	"snapshot complete up to":                true,
	"creating new snapshot":                  true,
	"reaping snapshot":                       true,
	"initial configuration":                  true,
	"pre-vote received":                      true,
	"pre-vote granted":                       true,
	"asking for vote":                        true,
	"asking for pre-vote":                    true,
	"vote granted":                           true,
	"entering candidate state":               true,
	"entering leader state":                  true,
	"election won":                           true,
	"pre-vote successful, starting election": true,

	// A member that has joined: its address is in the configuration.
	"unable to get address for server, using fallback address": true,

	// For a node that has not joined yet, or has no vote, owr's own log lines say what it waits
	// for.
	"no known peers, aborting election":                   true,
	"not part of stable configuration, aborting election": true,
	"heartbeat timeout reached, not part of a stable configuration or a non-voter, not triggering a leader election": true,
}

// isRoutine reports whether a line that is not an error belongs to the debug level.
func isRoutine(msg string, args []any) bool {
	// The first election after a start is normal: there was no leader that could have failed.
	return routine[msg] || fruitless[msg] || msg == sayHeartbeat && valueOf(args, "last-leader-id") == ""
}

// Log implements hclog.Logger.
func (r *logger) Log(level hclog.Level, msg string, args ...any) {
	at := slog.LevelDebug
	switch level {
	case hclog.Info:
		at = slog.LevelInfo
	case hclog.Warn:
		at = slog.LevelWarn
	case hclog.Error:
		at = slog.LevelError
	}
	if level, news, told := r.campaign.hear(msg, args); news != "" {
		r.write(level, news, told)
	}
	if at < slog.LevelError && isRoutine(msg, args) || r.isExplained(args) {
		at = slog.LevelDebug
	}
	if !r.log.Enabled(context.Background(), at) {
		return
	}
	if at >= slog.LevelWarn {
		untold, ok := r.complaints.due(msg, args)
		if !ok {
			return
		}
		if untold > 0 {
			args = append(slices.Clip(args), "suppressed", untold)
		}
		if (peerIn(args) != "" || valueOf(args, "from") != "") && time.Now().Before(r.graceEnds) {
			at = slog.LevelInfo
		}
	}
	r.write(at, msg, args)
}

func (r *logger) write(at slog.Level, msg string, args []any) {
	all := make([]any, 0, len(r.args)+len(args))
	for i, v := range append(append([]any(nil), r.args...), args...) {
		if key, ok := v.(string); ok && i%2 == 0 {
			all = append(all, ourKey(key))
		} else {
			all = append(all, ourValue(v))
		}
	}
	if len(all)%2 == 1 {
		all = append(all, "")
	}
	r.log.Log(context.Background(), at, "raft: "+msg, all...) //nolint:sloglint // the library brings the message
}

// ourKey translates a key of the library into owr's name for it.
func ourKey(key string) string {
	if key == "error" {
		return "err"
	}
	var out strings.Builder
	for i, c := range key {
		switch {
		case c == '-' || c == ' ':
			c = '_'
		case unicode.IsUpper(c):
			if i > 0 {
				out.WriteByte('_')
			}
			c = unicode.ToLower(c)
		}
		out.WriteRune(c)
	}
	return out.String()
}

// ourValue returns a value in the form that the library's own logger would write. A member is
// written as its name.
func ourValue(v any) any {
	switch v := v.(type) {
	case hclog.Format:
		if format, ok := first(v).(string); ok {
			return fmt.Sprintf(format, v[1:]...)
		}
	case hclog.Hex:
		return fmt.Sprintf("%#x", int(v))
	case hclog.Octal:
		return fmt.Sprintf("%#o", int(v))
	case hclog.Binary:
		return fmt.Sprintf("%#b", int(v))
	case hclog.Quote:
		return string(v)
	case raft.Server:
		return string(v.ID)
	}
	return v
}

func first(all []any) any {
	if len(all) == 0 {
		return nil
	}
	return all[0]
}

// peerIn returns the peer that a line is about.
func peerIn(args []any) string {
	for _, key := range []string{"peer", "id", "server-id", "target"} {
		if peer := valueOf(args, key); peer != "" {
			return peer
		}
	}
	return ""
}

// valueOf returns the value of one of the library's keys in a line, or "" when the line does not
// have it.
func valueOf(args []any, key string) string {
	for i := 0; i+1 < len(args); i += 2 {
		if args[i] == key {
			return fmt.Sprint(ourValue(args[i+1]))
		}
	}
	return ""
}

// Trace implements hclog.Logger.
func (r *logger) Trace(msg string, args ...any) { r.Log(hclog.Trace, msg, args...) }

// Debug implements hclog.Logger.
func (r *logger) Debug(msg string, args ...any) { r.Log(hclog.Debug, msg, args...) }

// Info implements hclog.Logger.
func (r *logger) Info(msg string, args ...any) { r.Log(hclog.Info, msg, args...) }

// Warn implements hclog.Logger.
func (r *logger) Warn(msg string, args ...any) { r.Log(hclog.Warn, msg, args...) }

// Error implements hclog.Logger.
func (r *logger) Error(msg string, args ...any) { r.Log(hclog.Error, msg, args...) }

// With implements hclog.Logger.
func (r *logger) With(args ...any) hclog.Logger {
	return &logger{
		Logger: r.Logger, log: r.log, name: r.name, complaints: r.complaints, campaign: r.campaign,
		args: append(append([]any(nil), r.args...), args...),
	}
}

// Named implements hclog.Logger.
func (r *logger) Named(name string) hclog.Logger { return r.ResetNamed(r.name + "." + name) }

// ResetNamed implements hclog.Logger.
func (r *logger) ResetNamed(name string) hclog.Logger {
	return &logger{Logger: r.Logger, log: r.log, name: name, args: r.args, complaints: r.complaints, campaign: r.campaign}
}

// Name implements hclog.Logger.
func (r *logger) Name() string { return r.name }

// IsDebug implements hclog.Logger. Raft calls it before it formats details.
func (r *logger) IsDebug() bool { return r.log.Enabled(context.Background(), slog.LevelDebug) }

// StandardLogger implements hclog.Logger.
func (r *logger) StandardLogger(*hclog.StandardLoggerOptions) *log.Logger {
	return log.New(io.Discard, "", 0)
}
