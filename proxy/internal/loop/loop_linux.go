package loop

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/proxy/internal/dispatch"
	"github.com/openwaitingroom/owr/proxy/origin"
	"github.com/openwaitingroom/owr/proxy/push"
)

// A loop serves many connections on one thread. It waits for all of them at once (epoll(7),
// edge-triggered).
//
// Visitors inside come first. A second epoll instance, of low priority, watches the other clients,
// including those that have not yet said who they are. A turn looks at it last, and reads all
// requests from there. But a turn that also has visitors inside to serve takes only a few requests
// of the others, and parks the rest. So in an overload those wait, and visitors inside do not
// notice.
//
// Only the loop's own goroutine may use the fields, except for those that mu guards.
type loop struct {
	*Group
	ep   int    // the epoll instance
	low  int    // the second epoll instance, which ep watches
	ev   int    // an eventfd: readable when a function has been posted
	pipe [2]int // for splice

	mu     sync.Mutex
	posted []func()
	ended  bool

	heeding   []func() // taken from posted and not called yet
	files     []file   // by descriptor
	listening []int
	deaf      bool      // a descriptor or a watch was missing: no accept until the next sweep
	logged    time.Time // when the log last said so

	busy, idle set
	budget     int         // how many requests of low priority this turn may still serve
	parked     []*exchange // the oldest first
	ready      []*exchange // their sites have more to read; the oldest first
	spare      []*exchange
	outbox     outbox
	streams    *push.Streams
	told       time.Time // the beat at which all that was due to the streams was sent
	sites      map[*origin.Pool]*site
	site       *site // the one that was looked up last; nil: none
	meter      dispatch.Meter

	now, swept, sweptIdle, yielded time.Time
	stopped                        bool

	// These are scratch space, which holds nothing from one event to the next.
	inside, outside [maxEvents]syscall.EpollEvent
	response        http1.Response
	in              []byte // from a client
	piece           []byte // from a site
	out             []byte // to either
	sealed          []byte // out, as records of TLS
	scrap           [1]byte
}

// A file says who owns a descriptor.
type file struct {
	client   *client
	upstream *upstream
	listens  bool
}

const (
	sweepEvery = 100 * time.Millisecond
	maxEvents  = 256    // in one turn
	few        = 32     // most requests of low priority in a turn with events from visitors inside
	maxPieces  = 8      // most pieces of long answers in one turn, beside those that events bring
	maxParked  = 10_000 // further requests are turned away
	maxSpare   = 1024

	// yieldEvery is how long a loop runs before it calls the scheduler. Otherwise, once a goroutine
	// has run for 10 ms, the Go runtime sends its thread a signal, takes its processor away in the
	// next system call, and checks every 20 µs whether to do so again. That costs a tenth of the
	// loop's time.
	yieldEvery = 2 * time.Millisecond

	// reads are the events for new data, and for the end of the other side.
	reads = unix.EPOLLIN | unix.EPOLLRDHUP | unix.EPOLLET
)

func newLoop(g *Group, number int) (*loop, error) {
	l := &loop{
		Group: g, ep: -1, low: -1, ev: -1, pipe: [2]int{-1, -1}, now: time.Now(),
		meter: g.Dispatcher.LoopMeter(number), streams: g.Push.Streams(false), sites: make(map[*origin.Pool]*site),
		in: make([]byte, maxRequest), piece: make([]byte, headroom+http1.MaxResponseHead+largestPiece),
	}
	if err := l.open(); err != nil {
		l.close()
		return nil, err
	}
	return l, nil
}

func (l *loop) open() (err error) {
	if l.ep, err = syscall.EpollCreate1(syscall.EPOLL_CLOEXEC); err != nil {
		return fmt.Errorf("epoll: %w", err)
	}
	if l.low, err = syscall.EpollCreate1(syscall.EPOLL_CLOEXEC); err != nil {
		return fmt.Errorf("epoll: %w", err)
	}
	if l.ev, err = unix.Eventfd(0, unix.EFD_NONBLOCK|unix.EFD_CLOEXEC); err != nil {
		return fmt.Errorf("eventfd: %w", err)
	}
	if err := syscall.Pipe2(l.pipe[:], syscall.O_NONBLOCK|syscall.O_CLOEXEC); err != nil {
		return fmt.Errorf("pipe: %w", err)
	}
	_, _ = unix.FcntlInt(uintptr(l.pipe[0]), unix.F_SETPIPE_SZ, 2*largestPiece) // or the pieces are smaller
	// low is watched level-triggered: it stays ready until all its events have been served.
	const add = syscall.EPOLL_CTL_ADD
	if err := errors.Join(l.control(l.ep, add, l.ev, reads), l.control(l.ep, add, l.low, syscall.EPOLLIN)); err != nil {
		return fmt.Errorf("epoll: %w", err)
	}
	return nil
}

func (l *loop) close() {
	for _, fd := range []int{l.ep, l.low, l.ev, l.pipe[0], l.pipe[1]} {
		if fd >= 0 {
			_ = syscall.Close(fd)
		}
	}
}

// control is epoll_ctl. After it, files has a place for the descriptor.
func (l *loop) control(ep, op, fd int, events uint32) error {
	for fd >= len(l.files) {
		l.files = append(l.files, file{})
	}
	return syscall.EpollCtl(ep, op, fd, &syscall.EpollEvent{Events: events, Fd: int32(fd)})
}

// post makes the loop call f soon. It returns false, and drops f, when the loop has ended. Any
// number of goroutines may call post.
func (l *loop) post(f func()) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.ended {
		return false
	}
	l.posted = append(l.posted, f)
	if len(l.posted) == 1 {
		ring(l.ev)
	}
	return true
}

// heed calls posted functions, but not more than most. A commit can answer thousands of requests at
// once, and visitors inside must not wait for all of them.
func (l *loop) heed(most int) {
	silence(l.ev)
	l.mu.Lock()
	l.heeding, l.posted = append(l.heeding, l.posted...), nil // now the next post rings again
	l.mu.Unlock()
	n := min(len(l.heeding), most)
	turn := l.heeding[:n]
	if l.heeding = l.heeding[n:]; len(l.heeding) > 0 {
		ring(l.ev)
	}
	for i, f := range turn {
		turn[i] = nil
		l.call(f)
	}
}

// call keeps a panic in a posted function, or in a sweep, from ending the process.
func (l *loop) call(f func()) {
	defer func() {
		if r := recover(); r != nil {
			l.Panicked(r)
		}
	}()
	f()
}

// run serves until stop has been posted and no client is left.
func (l *loop) run() {
	defer l.close()
	for !l.stopped {
		l.turn(l.patience())
	}
}

// patience returns how long the loop may sleep, in milliseconds.
func (l *loop) patience() int {
	switch {
	case len(l.parked) > 0 || len(l.ready) > 0:
		return 0
	case l.streams.Len() > 0:
		return int((max(0, push.Beat-time.Since(l.told)) + time.Millisecond - 1) / time.Millisecond)
	case len(l.busy) > 0 || l.deaf:
		return int(sweepEvery / time.Millisecond)
	case len(l.idle) > 0 || l.keepsSites():
		return 1000
	}
	return -1
}

// turn waits for events, at most patience milliseconds, and serves them. Descriptors get new owners
// only outside the passes over events, so no event reaches the wrong one.
func (l *loop) turn(patience int) {
	events := take(l.ep, l.inside[:], patience)
	l.now, l.budget, l.outbox.open = time.Now(), maxEvents, true
	// Sites come first. A connection may have been closed by its site, or may carry bytes that
	// nobody asked for. It must be gone before a client's request in the same turn takes it.
	rung, low, knocked := false, false, false
	for _, e := range events {
		switch f := &l.files[e.Fd]; {
		case int(e.Fd) == l.ev:
			rung = true
		case int(e.Fd) == l.low:
			low = true
		case f.listens:
			knocked = true
		default:
			if l.budget = few; f.upstream != nil {
				f.upstream.event(e.Events)
			}
		}
	}
	l.serve(events)
	l.outbox.flush()
	l.pullReady()
	l.outbox.open = true
	if rung {
		l.heed(l.budget)
	}
	l.unpark()
	if low {
		l.attend()
	}
	l.outbox.flush()
	if knocked {
		l.call(l.accept)
	}
	if l.streams.Len() > 0 && l.now.Sub(l.told) >= push.Beat {
		l.call(l.tell)
	}
	if l.now.Sub(l.swept) >= sweepEvery {
		l.call(l.sweep)
	}
	if l.now.Sub(l.yielded) >= yieldEvery {
		l.yielded = l.now
		runtime.Gosched()
	}
}

// serve handles the events of clients.
func (l *loop) serve(events []syscall.EpollEvent) {
	for _, e := range events {
		if c := l.files[e.Fd].client; c != nil {
			c.event(e.Events)
		}
	}
}

// attend serves the events of low priority.
func (l *loop) attend() { l.serve(take(l.low, l.outside[:], 0)) }

// pullReady moves one more piece of some long answers.
func (l *loop) pullReady() {
	n := min(len(l.ready), maxPieces)
	for i := range n {
		l.ready[i].dequeue()
	}
	l.ready = slices.Delete(l.ready, 0, n)
}

// unpark serves as many parked requests as this turn has time for.
func (l *loop) unpark() {
	n := 0
	for ; n < len(l.parked) && l.budget > 0; n++ {
		l.parked[n].unpark()
	}
	l.parked = slices.Delete(l.parked, 0, n)
}

// sweep ends requests and connections that have taken too long.
func (l *loop) sweep() {
	l.swept = l.now
	if l.deaf {
		l.hear()
	}
	// This goes backward, because the last client takes the place of a removed one.
	for _, c := range slices.Backward(l.busy) {
		c.x.sweep()
	}
	if l.now.Sub(l.sweptIdle) < time.Second {
		return
	}
	l.sweptIdle = l.now
	for _, c := range slices.Backward(l.idle) {
		if l.now.After(c.deadline) {
			c.expire()
		}
	}
	l.sweepSites(origin.MaxIdle)
}
