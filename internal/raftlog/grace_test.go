package raftlog

import (
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestGraceCoversOnlyPeersAndEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		log := WithGrace(slog.New(slog.NewTextHandler(&out, nil)), time.Minute)
		logs := func(level, msg string, args ...any) {
			t.Helper()
			out.Reset()
			if log.Error(msg, args...); !strings.Contains(out.String(), "level="+level) {
				t.Errorf("got %q, want level %s", out.String(), level)
			}
		}
		logs("INFO", "failed to heartbeat to", "peer", "n3")
		logs("ERROR", "failed to commit logs")
		time.Sleep(time.Minute)
		logs("ERROR", "failed to heartbeat to", "peer", "n3")
	})
}
