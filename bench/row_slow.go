//go:build linux

package main

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

const slowReaders = 5000

// measureSlow measures what large responses cost everybody else: memory while clients read them
// slowly, and latency while one client reads as fast as it can.
func measureSlow(l *lab) (figures []*figure, err error) {
	for _, measure := range []func(*lab, string, bool) (*figure, error){slowMemory, besideDownload} {
		for _, way := range []string{"plain", "TLS"} {
			f, err := measure(l, way, way == "TLS")
			if err != nil {
				return nil, fmt.Errorf("%s: %w", way, err)
			}
			figures = append(figures, f)
			l.endAll()
		}
	}
	return figures, nil
}

// slowMemory has one round, because a process keeps the memory that it has used once.
func slowMemory(l *lab, way string, tls bool) (*figure, error) {
	listener, err := (&net.ListenConfig{Control: narrowLink}).Listen(l.ctx, "tcp", l.address())
	if err != nil {
		return nil, err
	}
	// nginx cannot be the site here, because it has no option for the size of segments.
	body := make([]byte, download.size)
	var sending atomic.Int64
	server := http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		sending.Add(1)
		defer sending.Add(-1)
		w.Header().Set("Content-Length", strconv.Itoa(len(body)))
		_, _ = w.Write(body) // no reader stays to the end
	})}
	go func() { _ = server.Serve(listener) }() // the readers notice a failure
	defer server.Close()
	s := &site{plain: listener.Addr().String()}
	if err := s.certify(l.folder("certificate")); err != nil {
		return nil, err
	}
	c, sides, err := l.sides(s, setup{tls: tls, visitors: slowReaders, bufferKB: 16})
	if err != nil {
		return nil, err
	}
	var values [][]float64
	for _, side := range sides {
		grown, err := readSlowly(l.ctx, side, c.crowd(0, slowReaders), &sending)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", side.name, err)
		}
		values = append(values, []float64{grown / slowReaders / 1024})
		side.processes[0].end()
	}
	what := fmt.Sprintf("%s: resident memory for each of %s slow readers", way, thousands(slowReaders))
	return againstBest(what, "KiB", sides, values).noted("the kernel's socket buffers and pipes are not counted"), nil
}

// narrowLink gives a socket small buffers and Ethernet's segments. With those of loopback, the
// kernel would hold megabytes for each reader, and TCP would run out of memory.
func narrowLink(_, _ string, c syscall.RawConn) error {
	var set error
	err := c.Control(func(fd uintptr) {
		set = errors.Join(syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_RCVBUF, 3<<10),
			syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_SNDBUF, 4<<10),
			syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, syscall.TCP_MAXSEG, 1400))
	})
	return errors.Join(err, set)
}

// readSlowly has every visitor start a download, and then read 2 KiB of it a second, three times.
// It returns by how many bytes the side has grown at most. The site must be sending to all of them
// until the end.
func readSlowly(ctx context.Context, s side, visitors *crowd, sending *atomic.Int64) (grown float64, err error) {
	before := s.processes[0].memoryWithChildren()
	readers := make([]browser, visitors.count)
	for i := range readers {
		b := &readers[i]
		defer b.hangUp()
		b.in = bufio.NewReader(nil)
		if err = b.connect(net.Dialer{Control: narrowLink}, s, 0); err == nil {
			err = cmp.Or(b.ask(download, visitors.cookie(i)), ctx.Err())
		}
		if err != nil {
			return 0, fmt.Errorf("reader %d: %w", i, err)
		}
		if size := b.head.ContentLength(); size != download.size {
			return 0, fmt.Errorf("reader %d: a length of %d, want %d", i, size, download.size)
		}
	}
	for range 3 {
		next := time.Now().Add(time.Second)
		for i := range readers {
			readers[i].bePatient()
			if _, err := readers[i].in.Discard(2 << 10); err != nil {
				return 0, fmt.Errorf("reader %d: %w", i, err)
			}
		}
		sleep(ctx, time.Until(next))
		grown = max(grown, s.processes[0].memoryWithChildren()-before)
	}
	if n := int(sending.Load()); n != len(readers) {
		return 0, fmt.Errorf("the site is sending %d responses, want %d", n, len(readers))
	}
	return grown, nil
}

func besideDownload(l *lab, way string, tls bool) (*figure, error) {
	s, err := l.site()
	if err != nil {
		return nil, err
	}
	c, sides, err := l.sides(s, setup{tls: tls})
	if err != nil {
		return nil, err
	}
	cookie := c.crowd(0, 1).cookie(0)
	undisturbed, err := smallLatency(l, sides[0], cookie)
	if err != nil {
		return nil, err
	}
	values := make([][]float64, len(sides))
	for range l.o.rounds {
		for i, side := range sides {
			ctx, stop := context.WithCancel(l.ctx)
			var wg sync.WaitGroup
			var downloaded error
			wg.Go(func() {
				downloaded = traffic{mix: only(download)}.browse(ctx, side, 0, func() []byte { return cookie }, func() {})
			})
			p99, err := smallLatency(l, side, cookie)
			stop()
			wg.Wait()
			if err := errors.Join(err, downloaded); err != nil {
				return nil, fmt.Errorf("%s: %w", side.name, err)
			}
			values[i] = append(values[i], p99)
		}
	}
	return againstBest(way+": p99 of a small GET beside a download at full speed", "ms", sides, values).
		noted("owr without the download: %s ms", number(undisturbed)), nil
}

// smallLatency returns the p99 of small GETs in milliseconds. It sends one at a time with pauses,
// over so many connections that every event loop gets some.
func smallLatency(l *lab, s side, cookie []byte) (float64, error) {
	browsers := make([]browser, connections)
	for i := range browsers {
		defer browsers[i].hangUp()
		if err := browsers[i].connect(net.Dialer{}, s, 0); err != nil {
			return 0, err
		}
	}
	var r report
	for begun := time.Now(); time.Since(begun) < l.o.trafficWindow; time.Sleep(time.Millisecond) {
		sent := time.Now()
		if err := browsers[len(r.micros)%connections].fetch(smallGet, cookie); err != nil {
			return 0, err
		}
		r.micros = append(r.micros, uint32(time.Since(sent).Microseconds()))
	}
	return r.percentile(99), l.ctx.Err()
}
