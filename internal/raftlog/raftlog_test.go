package raftlog

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

func TestRaftsLinesInOurSpelling(t *testing.T) {
	var out strings.Builder
	log := New(slog.New(slog.NewTextHandler(&out, nil)))
	log.With("node-id", "n1").Error("something broke", "last-index", 7, "error", errors.New("why"))
	log.Debug("details")
	log.Info("entering follower state", "follower", "n1")
	got := out.String()
	if !strings.Contains(got, `level=ERROR msg="raft: something broke" node_id=n1 last_index=7 err=why`) {
		t.Errorf("line %q", got)
	}
	if strings.Count(got, "\n") != 1 {
		t.Errorf("routine is logged: %q", got)
	}
}

func TestAComplaintAboutAPeerIsNotRepeated(t *testing.T) {
	var out strings.Builder
	log := New(slog.New(slog.NewTextHandler(&out, nil)))
	for range 50 {
		log.Error("failed to heartbeat to", "peer", "n2", "error", "refused")
		log.Error("failed to heartbeat to", "peer", "n3", "error", "refused")
	}
	if n := strings.Count(out.String(), "\n"); n != 2 {
		t.Errorf("%d lines, want one for each peer", n)
	}
}

// An error that owr explains itself is for those who look for it, also when another node has sent
// it.
func TestExplainedErrorsAreForDebugging(t *testing.T) {
	var out strings.Builder
	explained := errors.New("this node has forgotten")
	log := New(slog.New(slog.NewTextHandler(&out, nil)), explained)
	log.Error("failed to make requestVote RPC", "target", "n2", "error", fmt.Errorf("remote: %w", explained))
	log.Error("failed to make requestVote RPC", "target", "n2", "error", errors.New("remote: this node has forgotten"))
	if out.Len() > 0 {
		t.Errorf("at the level info: %s", out.String())
	}
}

// The library's own logger shows some values in a way of their own, and its keys are spelt in three
// ways.
func TestValuesAreShownAsTheLibraryMeansThem(t *testing.T) {
	n2 := raft.Server{Suffrage: raft.Voter, ID: "n2", Address: "127.0.0.1:7002"}
	for _, c := range []struct {
		key   string
		value any
		want  string
	}{
		{"percent-complete", hclog.Fmt("%0.2f%%", 42.5), "percent_complete=42.50%"},
		{"command", hclog.Fmt("%#v", []int{1}), `command=[]int{1}`},
		{"empty", hclog.Format{}, "empty=[]"},
		{"hex", hclog.Hex(255), "hex=0xff"},
		{"octal", hclog.Octal(8), "octal=010"},
		{"binary", hclog.Binary(5), "binary=0b101"},
		{"text", hclog.Quote("a b"), `text="a b"`},
		{"peer", n2, "peer=n2"},
		{"backoff time", 10 * time.Millisecond, "backoff_time=10ms"},
		{"votesNeeded", 2, "votes_needed=2"},
		{"read-bytes", 7, "read_bytes=7"},
		{"error", errors.New("why"), "err=why"},
	} {
		var text, machines strings.Builder
		New(slog.New(slog.NewTextHandler(&text, nil))).Info("something", c.key, c.value)
		if !strings.HasSuffix(text.String(), " "+c.want+"\n") {
			t.Errorf("%s, %#v: %q, want %q at its end", c.key, c.value, text.String(), c.want)
		}
		New(slog.New(slog.NewJSONHandler(&machines, nil))).Info("something", c.key, c.value)
		if strings.Contains(machines.String(), "%0") || strings.Contains(machines.String(), "Suffrage") {
			t.Errorf("as JSON: %s", machines.String())
		}
	}
}

// A trial feeds the adapter while time passes at once, and counts what comes out.
type trial struct {
	*testing.T
	log hclog.Logger
	out strings.Builder
}

func onTrial(t *testing.T, f func(*trial)) {
	synctest.Test(t, func(t *testing.T) {
		try := &trial{T: t}
		try.log = New(slog.New(slog.NewTextHandler(&try.out, nil)))
		f(try)
	})
}

// lines are what was written since the last call.
func (t *trial) lines() []string {
	text := strings.TrimSuffix(t.out.String(), "\n")
	t.out.Reset()
	if text == "" {
		return nil
	}
	return strings.Split(text, "\n")
}

// round is one that no majority answers, as the library tells of it.
func (t *trial) round() {
	t.log.Info("entering candidate state", "node", "n1", "term", 5)
	t.log.Error("failed to make requestVote RPC", "target", raft.Server{ID: "n2"}, "error", "dial tcp 127.0.0.1:7002: connect: connection refused", "term", 5)
	t.log.Error("failed to make requestVote RPC", "target", raft.Server{ID: "n3"}, "error", "dial tcp 127.0.0.1:7003: connect: connection refused", "term", 5)
	t.log.Info("pre-vote campaign failed, waiting for election timeout", "term", 5, "tally", 1, "refused", 2, "votesNeeded", 2)
	time.Sleep(625 * time.Millisecond)
	t.log.Warn("Election timeout reached, restarting election")
}

func contain(t *testing.T, lines []string, wants ...string) {
	t.Helper()
	if len(lines) != len(wants) {
		t.Fatalf("%d lines, want %d:\n%s", len(lines), len(wants), strings.Join(lines, "\n"))
	}
	for i, want := range wants {
		if !strings.Contains(lines[i], want) {
			t.Errorf("line %d is %s, want %s in it", i, lines[i], want)
		}
	}
}

func TestACampaignIsAFewLines(t *testing.T) {
	for name, end := range map[string]struct {
		say  func(hclog.Logger)
		want string
	}{
		"won": {func(l hclog.Logger) { l.Info("election won", "term", 6, "tally", 2) }, "won=true"},
		"another leads": {func(l hclog.Logger) {
			l.Info("entering follower state", "leader-address", "127.0.0.1:7002", "leader-id", "n2")
		}, "won=false"},
		"after a denial": {func(l hclog.Logger) {
			l.Info("entering follower state", "leader-address", "", "leader-id", "") // a newer term, and nobody leads in it
			l.Info("entering candidate state")
			l.Info("election won")
		}, "won=true"},
	} {
		t.Run(name, func(t *testing.T) {
			onTrial(t, func(t *trial) {
				for range 96 { // a minute
					t.round()
				}
				campaign, rest := split(t.lines(), "no majority votes for this node yet")
				contain(t.T, campaign, "level=INFO", "level=WARN", "level=WARN")
				contain(t.T, campaign, "rounds=1 ", "rounds=16 for=10s", "rounds=48 for=30s")
				if !strings.Contains(campaign[0], "tally=1 refused=2 votes_needed=2") {
					t.Errorf("the first is %s", campaign[0])
				}
				// So are the causes, each with a count.
				contain(t.T, rest, "target=n2", "target=n3", "target=n2", "target=n3", "target=n2", "target=n3")
				if !strings.Contains(rest[2], "suppressed=15") || !strings.Contains(rest[5], "suppressed=31") {
					t.Errorf("the causes:\n%s", strings.Join(rest, "\n"))
				}
				end.say(t.log)
				contain(t.T, t.lines(), "the election is over")
				end.say(t.log)
				contain(t.T, t.lines()) // once
				t.round()
				again, _ := split(t.lines(), "no majority votes for this node yet")
				contain(t.T, again, "rounds=1 ") // and a new one begins with a line of its own
			})
		})
	}
	onTrial(t, func(t *trial) { // an hour
		for range 96 * 60 {
			t.round()
		}
		campaign, rest := split(t.lines(), "no majority votes for this node yet")
		if len(campaign) < 8 || len(campaign) > 13 || len(rest) > 26 {
			t.Errorf("in an hour %d lines of the campaign and %d of its causes", len(campaign), len(rest))
		}
	})
}

// Where pre-votes are not answered at all, or where one round was enough.
func TestCampaignsOfOtherKinds(t *testing.T) {
	onTrial(t, func(t *trial) {
		for range 3 {
			t.log.Info("entering candidate state")
			time.Sleep(time.Second)
			t.log.Warn("Election timeout reached, restarting election")
		}
		contain(t.T, t.lines(), "no majority votes for this node yet")
		t.log.Info("election won")
		contain(t.T, t.lines(), "the election is over")
	})
	onTrial(t, func(t *trial) {
		t.log.Info("entering candidate state")
		t.log.Info("pre-vote campaign failed, waiting for election timeout", "tally", 1)
		contain(t.T, t.lines(), "level=INFO")
		t.log.Info("entering follower state", "leader-id", "n2")
		contain(t.T, t.lines())
	})
	onTrial(t, func(t *trial) { // another node has won, of which the library says nothing
		t.round()
		t.log.Info("entering follower state", "leader-id", "")
		time.Sleep(time.Hour)
		t.lines()
		t.log.Warn("heartbeat timeout reached, starting election", "last-leader-id", "n2")
		for range 3 {
			t.round()
		}
		t.log.Info("election won")
		if over := t.lines(); !strings.Contains(over[len(over)-1], "rounds=3 for=1.") {
			t.Errorf("the second campaign: %s", over[len(over)-1])
		}
	})
	onTrial(t, func(t *trial) { // a leader that nobody stood against
		t.log.Info("entering follower state", "leader-id", "n2")
		t.log.Info("election won")
		contain(t.T, t.lines())
	})
}

// The first election after a start is no trouble, and a leader that has fallen silent is.
func TestWhenASilenceIsAWarning(t *testing.T) {
	const silence = "heartbeat timeout reached, starting election"
	for _, c := range []struct {
		name, msg string
		args      []any
		want      bool
	}{
		{"a node alone starts", silence, []any{"last-leader-addr", "", "last-leader-id", ""}, false},
		{"nothing is said of a leader", silence, nil, false},
		{"a node that has joined nobody", "no known peers, aborting election", nil, false},
		{"a node without a vote", "heartbeat timeout reached, not part of a stable configuration or a non-voter, not triggering a leader election", nil, false},
		{"a member to be", "not part of stable configuration, aborting election", nil, false},
		{"the leader is silent", silence, []any{"last-leader-addr", "127.0.0.1:7002", "last-leader-id", raft.ServerID("n2")}, true},
		{"the majority is silent", "failed to contact quorum of nodes, stepping down", nil, true},
	} {
		var out strings.Builder
		New(slog.New(slog.NewTextHandler(&out, nil))).Warn(c.msg, c.args...)
		if got := strings.Contains(out.String(), "level=WARN"); got != c.want {
			t.Errorf("%s: %q", c.name, out.String())
		}
	}
}

// Complaints of one kind are told at growing intervals with a count, and each of another kind at
// once.
func TestComplaintsGrowRare(t *testing.T) {
	onTrial(t, func(t *trial) {
		for range 700 { // seconds
			t.log.Error("failed to heartbeat to", "peer", "n2", "error", "dial tcp 127.0.0.1:40000: refused")
			time.Sleep(time.Second)
		}
		contain(t.T, t.lines(), "peer=n2", "suppressed=9", "suppressed=19", "suppressed=39", "suppressed=79", "suppressed=159", "suppressed=319")
		t.log.Error("failed to heartbeat to", "peer", "n2", "error", "read tcp 127.0.0.1:40001: no route to host")
		t.log.Error("failed to heartbeat to", "peer", "n3", "error", "dial tcp 127.0.0.1:40000: refused")
		t.log.Error("failed to persist vote", "error", "no space left on device")
		t.log.Error("failed to heartbeat to", "peer", "n2", "error", "read tcp 127.0.0.1:40002: no route to host")
		contain(t.T, t.lines(), "no route to host", "peer=n3", "no space left")
		time.Sleep(repeatRest + time.Second)
		t.log.Error("failed to heartbeat to", "peer", "n2", "error", "dial tcp 127.0.0.1:40000: refused")
		if lines := t.lines(); len(lines) != 1 || strings.Contains(lines[0], "suppressed") {
			t.Errorf("after a rest: %q", lines)
		}
	})
}

func split(lines []string, words string) (with, without []string) {
	for _, line := range lines {
		if strings.Contains(line, words) {
			with = append(with, line)
		} else {
			without = append(without, line)
		}
	}
	return with, without
}
