package main

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"net"
	"strconv"
	"strings"
	"testing"
	"time"
)

func hangs(until <-chan struct{}) func() error {
	return func() error {
		<-until
		return nil
	}
}

// A node that hangs while it stops ends all the same, and says where it hangs.
func TestAStopEndsInTime(t *testing.T) {
	var log, dump bytes.Buffer
	logger := slog.New(slog.NewTextHandler(&log, nil))
	wrong := errors.New("as it ended")
	if err := inTime(time.Minute, func() error { return wrong }, logger, &dump); !errors.Is(err, wrong) || log.Len()+dump.Len() > 0 {
		t.Errorf("in time: %v, log %q, %d bytes", err, &log, dump.Len())
	}
	until := make(chan struct{})
	defer close(until)
	err := inTime(20*time.Millisecond, hangs(until), logger, &dump)
	if err == nil || !strings.Contains(err.Error(), "has not ended") || !strings.Contains(log.String(), "level=ERROR") || !strings.Contains(dump.String(), "hangs") {
		t.Errorf("not in time: %v, log %q, goroutines %q", err, &log, &dump)
	}
}

// Browsers and Go's client open spare connections, and send nothing on them.
func TestASilentAdminConnectionDoesNotFailAStop(t *testing.T) {
	address := net.JoinHostPort("127.0.0.1", strconv.Itoa(freePorts(t, 1)[0]))
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var log bytes.Buffer
	ended := serving(ctx, &log, "WR_NODE_ID=n1", "WR_ADMIN_LISTEN="+address, "WR_DATA_DIR="+t.TempDir())
	until(t, "n1", "status", "--admin", address)
	silent, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	until(t, "n1", "status", "--admin", address) // by now the other one is accepted
	stop()
	if code := <-ended; code != exitOK {
		t.Errorf("exit code %d and\n%s", code, &log)
	}
}
