package loop

import (
	"errors"
	"math/rand/v2"
	"net/netip"
	"slices"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/openwaitingroom/owr/internal/flow"
	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/internal/conns"
)

// This file holds how a loop gets its clients, and how it gets rid of them.

func (l *loop) listen(fd int) {
	l.listening = append(l.listening, fd)
	if l.Dispatcher.Draining.Load() {
		l.stopListening()
		return
	}
	l.hear()
}

// hear makes the loop accept connections from all its listeners. When the kernel refuses another
// watch, the loop goes on with the listeners that it already watches, and the next sweep tries
// again.
func (l *loop) hear() {
	l.deaf = false
	for _, fd := range l.listening {
		if fd < len(l.files) && l.files[fd].listens {
			continue
		}
		// A new connection wakes one loop, but only through the instance on which the loops wait.
		if err := l.control(l.ep, syscall.EPOLL_CTL_ADD, fd, unix.EPOLLIN|unix.EPOLLEXCLUSIVE); err != nil {
			l.cannotAccept(err)
			return
		}
		l.files[fd].listens = true
	}
}

// cannotAccept records that a resource is missing, usually descriptors. It becomes free as requests
// end.
func (l *loop) cannotAccept(err error) {
	l.deaf = true
	l.Count.Limited(gate.LimitDescriptors)
	if l.now.Sub(l.logged) >= time.Minute {
		l.logged = l.now
		l.Log.Error("cannot accept connections", "err", err)
	}
}

// ignore undoes hear.
func (l *loop) ignore() {
	for _, fd := range l.listening {
		_ = l.control(l.ep, syscall.EPOLL_CTL_DEL, fd, 0) // it fails for one that is not watched
		l.files[fd] = file{}
	}
}

func (l *loop) stopListening() {
	l.ignore()
	for _, fd := range l.listening {
		_ = syscall.Close(fd)
		l.Work.Done()
	}
	l.listening, l.deaf = nil, false
}

// accept takes in new connections, as many as a turn has events at most from each listener.
func (l *loop) accept() {
	for _, listener := range l.listening {
		for range maxEvents {
			fd, from, err := syscall.Accept4(listener, syscall.SOCK_NONBLOCK|syscall.SOCK_CLOEXEC)
			if errors.Is(err, syscall.EAGAIN) {
				break
			}
			if err == nil {
				l.welcome(fd, addrOf(from), l)
			} else if !errors.Is(err, syscall.ECONNABORTED) && !errors.Is(err, syscall.EINTR) {
				l.ignore()
				l.cannotAccept(err)
				return
			}
		}
	}
}

// welcome refuses a new connection that first has accepted, or gives it to the loop whose turn it
// is. At the limit it goes from loop to loop, and stays with the one that closes an idle one for it.
func (l *loop) welcome(fd int, peer netip.Addr, first *loop) {
	to := l.pick()
	why, ok := l.Count.Admit(peer, func() bool {
		to = l
		return l.freeOne() || l == first && l.CloseIdle()
	})
	if !ok {
		if why != gate.LimitConns || !l.passOn(fd, peer, first) {
			_, _ = sendTo(fd, l.Count.Refuse(why)) // it is closed either way
			_ = syscall.Close(fd)
		}
		return
	}
	l.Work.Add(1) // until the client leaves the loop
	if target := to; target == l {
		l.adopt(fd, Conn{Peer: peer}, l.HeaderTimeout)
	} else {
		target.post(func() { target.adopt(fd, Conn{Peer: peer}, l.HeaderTimeout) })
	}
}

// maxPassing bounds the connections between two loops, whose descriptors no limit counts.
const maxPassing = 16

// passOn has the next loop welcome a connection, and reports whether it will.
func (l *loop) passOn(fd int, peer netip.Addr, first *loop) bool {
	next := l.all[(slices.Index(l.all, l)+1)%len(l.all)]
	if next == first || l == first && l.passing.Load() >= maxPassing {
		return false
	}
	l.passing.Add(1)
	l.Work.Add(1) // so next has not ended
	next.post(func() {
		defer l.Work.Done()
		defer l.passing.Add(-1)
		next.welcome(fd, peer, first)
	})
	return true
}

// adopt makes the loop serve a client through fd. wait is how long its next request may take to
// arrive.
func (l *loop) adopt(fd int, conn Conn, wait time.Duration) {
	c := &client{socket: socket{l: l, fd: fd}, peer: conn.Peer, tlsVersion: conn.TLSVersion, sent: flow.NewRate(l.MinRate, l.StallTimeout)}
	c.secure(conn.TLS)
	c.await(wait)
	if c.watch(syscall.EPOLL_CTL_ADD, false) != nil || l.Dispatcher.Draining.Load() {
		c.end()
		return
	}
	l.files[fd].client = c
	c.event(0) // epoll reports what the kernel has, but not what TLS has read ahead
}

// freeOne closes one connection that is between two requests, or before its first. It reports
// whether there was one.
func (l *loop) freeOne() bool {
	var best *client
	for range min(conns.IdleLooks, len(l.idle)) {
		c := l.idle[rand.IntN(len(l.idle))]
		switch {
		case l.now.Sub(c.idleFrom) < conns.IdleGrace:
		case best == nil, best.urgent && !c.urgent, best.urgent == c.urgent && c.idleFrom.Before(best.idleFrom):
			best = c
		}
	}
	if best == nil {
		return false
	}
	best.end()
	return true
}

// drain stops accepting connections, and closes the clients that wait for nothing. A client that
// has begun a head goes to a goroutine. The others are closed after their answers.
func (l *loop) drain() {
	l.stopListening()
	for len(l.idle) > 0 {
		if c := l.idle[len(l.idle)-1]; len(c.partial) > 0 {
			c.handOver(c.partial)
		} else {
			c.end()
		}
	}
}

// cutOff closes all clients.
func (l *loop) cutOff() {
	l.drain()
	for len(l.busy) > 0 {
		l.busy[len(l.busy)-1].end()
	}
	l.streams.DropAll()
}

// stop ends the loop, which has no clients any more. The results of their dials were posted
// earlier, so they have been handled. Only decisions that nobody waits for can be left.
func (l *loop) stop() {
	l.sweepSites(0)
	l.mu.Lock()
	l.ended = true
	l.mu.Unlock()
	l.stopped = true
}
