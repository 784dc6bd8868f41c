package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"runtime/pprof"
	"time"
)

// stop ends the node in good order. First it says that it is not ready, goes on serving until a
// load balancer may have noticed, and hands leadership over. Then it takes no new connections, lets
// the requests and tunnels under way finish, and leaves the cluster if it is to. All of it takes at
// most stopTime + closeTime; the log names the goroutines that are left then.
func (i *instance) stop() error {
	return inTime(stopTime+closeTime, i.unwind, i.log, os.Stderr)
}

// inTime returns the result of end. If that takes longer than limit, it writes the goroutines that
// are left to dump, and leaves them.
func inTime(limit time.Duration, end func() error, log *slog.Logger, dump io.Writer) error {
	ended := make(chan error, 1)
	go func() { ended <- end() }() // the process ends with it where it does not return
	select {
	case err := <-ended:
		return err
	case <-time.After(limit):
		log.Error("shutdown timed out; a goroutine dump follows")
		err := fmt.Errorf("the node has not ended %v after it was told to", limit)
		return errors.Join(err, pprof.Lookup("goroutine").WriteTo(dump, 1))
	}
}

// unwind is stop without an end of its own.
func (i *instance) unwind() error {
	begun := time.Now()
	i.proxy.Drain()
	limit, cancel := context.WithTimeout(context.Background(), stopTime)
	defer cancel()
	heard := time.After(i.drainDelay)
	handOver, done := context.WithTimeout(limit, handOverTime)
	if err := i.node.HandOver(handOver); err != nil {
		i.log.Warn("leadership was not handed over", "err", err)
	}
	done()
	<-heard
	if !i.leaves {
		return errors.Join(i.drain(limit), i.close())
	}
	requests, done := context.WithTimeout(limit, stopTime-leaveTime-time.Since(begun))
	defer done()
	err := i.drain(requests)
	i.quit(limit)
	return errors.Join(err, i.close())
}

// endWithDemo ends a node of the demonstration. Nobody is left to lead, so it hands nothing over,
// and it does not wait for slow visitors.
func (i *instance) endWithDemo() error {
	limit, cancel := context.WithTimeout(context.Background(), demoDrainTime)
	defer cancel()
	return errors.Join(i.drain(limit), i.close())
}

// quit takes this node out of the cluster. Until the last request has ended it is a member: the
// leader takes no commands from others.
func (i *instance) quit(limit context.Context) {
	limit, cancel := context.WithTimeout(limit, leaveTime)
	defer cancel()
	if err := i.node.Leave(limit); err != nil {
		i.log.Warn("this node may be a member still: see owr cluster list", "err", err)
		return
	}
	i.log.Info("this node has left the cluster, and joins again when it is started")
}

// drain ends the public listener once the requests under way have ended, or limit has.
func (i *instance) drain(limit context.Context) error {
	i.following.end()
	return i.shutDown(limit, "public", i.proxy.Shutdown)
}

// shutDown ends a listener. A client that outlasts limit is no failure of the node.
func (i *instance) shutDown(limit context.Context, listener string, end func(context.Context) error) error {
	begun := time.Now()
	err := end(limit)
	if errors.Is(err, context.DeadlineExceeded) {
		i.log.Warn("requests were cut off", "listener", listener, "after", time.Since(begun).Round(time.Second).String())
		return nil
	}
	return err
}

// close ends what was started, the newest first, without waiting for visitors.
func (i *instance) close() error {
	var errs []error
	limit, cancel := context.WithTimeout(context.Background(), closeTime)
	defer cancel()
	i.following.end()
	if i.certs != nil {
		i.certs.close()
	}
	if i.admin != nil {
		errs = append(errs, i.shutDown(limit, "admin", i.admin.Shutdown))
	}
	if i.sampler != nil {
		i.sampler.Close()
	}
	if i.node != nil {
		errs = append(errs, i.node.Close())
	}
	if i.mirror != nil {
		errs = append(errs, i.mirror.Close())
	}
	if i.traces != nil {
		errs = append(errs, i.traces.Close())
	}
	if i.access != nil {
		i.access.Lines.Close()
	}
	i.memory.Close()
	i.public.Close()
	i.private.Close()
	return errors.Join(errs...)
}
