package main

import (
	"context"
	"fmt"
	"log/slog"
	"strconv"
	"sync"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"
)

// statusEvery is the time between two descriptions of a node for systemd. While the node is not
// ready, it is unreadyEvery.
const (
	statusEvery  = 10 * time.Second
	unreadyEvery = time.Second
)

// A supervisor is systemd, or another program that has set NOTIFY_SOCKET. Without that variable
// nothing is sent.
type supervisor struct{ log *slog.Logger }

// tell reports whether somebody was told.
func (s supervisor) tell(state string) bool {
	sent, err := daemon.SdNotify(false, state)
	if err != nil {
		s.log.Warn("cannot write to NOTIFY_SOCKET", "err", err)
	}
	return sent
}

// follow tells how the node is, until ctx ends. The watchdog of the service hears only from a node
// whose turns returns nil in time.
func (s supervisor) follow(ctx context.Context, describe func() (text string, ready bool), turns func(context.Context) error) {
	patience, err := daemon.SdWatchdogEnabled(false)
	if err != nil {
		s.log.Warn("cannot notify the systemd watchdog", "err", err)
	}
	var watched <-chan time.Time
	if patience > 0 {
		tick := time.NewTicker(patience / 3)
		defer tick.Stop()
		watched = tick.C
	}
	look := time.NewTimer(0)
	defer look.Stop()
	for {
		select {
		case <-look.C:
			text, ready := describe()
			s.tell("STATUS=" + text)
			look.Reset(unreadyEvery)
			if ready {
				look.Reset(statusEvery)
			}
		case <-watched:
			limit, cancel := context.WithTimeout(ctx, patience/3)
			if err := turns(limit); err == nil {
				s.tell(daemon.SdNotifyWatchdog)
			} else if ctx.Err() == nil {
				s.log.Error("the node is stalled: not notifying the systemd watchdog", "err", err)
			}
			cancel()
		case <-ctx.Done():
			return
		}
	}
}

// supervise tells the supervisor that this node serves, and from then on how it is, until end is
// called.
func (i *instance) supervise(s supervisor) (end func()) {
	if !s.tell(daemon.SdNotifyReady) {
		return func() {}
	}
	ctx, cancel := context.WithCancel(context.Background())
	var work sync.WaitGroup
	work.Go(func() { s.follow(ctx, i.describe, i.turns) })
	return func() {
		cancel()
		work.Wait()
	}
}

// describe says in one line how this node is.
func (i *instance) describe() (text string, ready bool) {
	if err := i.ready.Ready(); err != nil {
		return "not ready: " + err.Error(), false
	}
	s := i.node.Status()
	inside, waiting := 0, 0
	for _, r := range s.Rooms {
		inside += r.Counts.Active
		waiting += r.Counts.Queued + r.Counts.Released
	}
	return fmt.Sprintf("%s of %d, %s inside, %s waiting", s.Role, len(s.Members), thousands(inside), thousands(waiting)), true
}

// turns returns nil once every event loop has come round and the tables could be read.
func (i *instance) turns(ctx context.Context) error {
	read := make(chan struct{})
	go func() {
		i.node.Status()
		close(read)
	}()
	select {
	case <-read:
		return i.proxy.Turns(ctx)
	case <-ctx.Done():
		return fmt.Errorf("read the tables: %w", ctx.Err())
	}
}

// thousands writes 5210 as 5,210.
func thousands(n int) string {
	if n < 1000 {
		return strconv.Itoa(n)
	}
	return fmt.Sprintf("%s,%03d", thousands(n/1000), n%1000)
}
