// Package conns holds what both drivers know about connections of clients: how many may be open,
// and whether the client is still there.
package conns

import (
	"errors"
	"net/netip"
	"os"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/openwaitingroom/owr/internal/flow"
	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/via"
)

// Idle connections make way for new ones at a limit.
const (
	IdleLooks = 16          // how many connections are looked at to choose one
	IdleGrace = time.Second // how long a connection may be idle before a new one may take its place
)

// A Count counts open connections against their limits. Any number of goroutines may use it.
type Count struct {
	Max        int // of all addresses together; 0: no limit
	PerAddress int // 0: no limit
	// Proxies have no limit per address: each stands for many clients.
	Proxies *via.Proxies
	Limited func(gate.Limit) // hears of each connection that a limit refuses or closes
	Gauge   prometheus.Gauge

	mu   sync.Mutex
	of   map[netip.Addr]int
	open int
}

// Admit counts a new connection until Release, or returns the limit that is in its way. At the
// limit of the node it calls closeIdle, which reports whether it has closed another connection.
func (c *Count) Admit(peer netip.Addr, closeIdle func() bool) (why gate.Limit, ok bool) {
	why, ok = c.admit(peer)
	if !ok && why == gate.LimitConns && closeIdle() {
		c.Limited(gate.LimitIdle)
		why, ok = c.admit(peer)
	}
	if ok {
		c.Gauge.Inc()
	}
	return why, ok
}

func (c *Count) admit(peer netip.Addr) (gate.Limit, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.fullLocked(peer):
		return gate.LimitAddress, false
	case c.Max > 0 && c.open >= c.Max:
		return gate.LimitConns, false
	}
	c.addLocked(peer, 1)
	return 0, true
}

// Rename counts a connection for another address, or returns the answer that refuses it.
func (c *Count) Rename(from, to netip.Addr) (refusal []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.fullLocked(to) {
		return c.Refuse(gate.LimitAddress)
	}
	c.addLocked(from, -1)
	c.addLocked(to, 1)
	return nil
}

// Release forgets a closed connection.
func (c *Count) Release(peer netip.Addr) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.addLocked(peer, -1)
	c.Gauge.Dec()
}

// Open returns how many connections are open, and from how many addresses.
func (c *Count) Open() (open, addresses int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.open, len(c.of)
}

// TooSlow counts a connection that err ends, if its client has made too little progress or none.
func (c *Count) TooSlow(err error) {
	switch {
	case errors.Is(err, flow.ErrTooSlow):
		c.Limited(gate.LimitRate)
	case errors.Is(err, os.ErrDeadlineExceeded):
		c.Limited(gate.LimitStall)
	}
}

func (c *Count) fullLocked(peer netip.Addr) bool {
	return c.PerAddress > 0 && peer.IsValid() && c.of[via.Prefix(peer)] >= c.PerAddress && !c.Proxies.Trusts(peer)
}

func (c *Count) addLocked(peer netip.Addr, n int) {
	if c.of == nil {
		c.of = make(map[netip.Addr]int)
	}
	key := via.Prefix(peer)
	c.open += n
	if c.of[key] += n; c.of[key] <= 0 {
		delete(c.of, key)
	}
}

// Refuse records that a limit has stopped a connection, and returns the answer for it.
func (c *Count) Refuse(why gate.Limit) []byte {
	c.Limited(why)
	if why == gate.LimitAddress {
		return tooManyOfAddress
	}
	return tooManyConns
}

var (
	tooManyOfAddress = []byte("HTTP/1.1 429 Too Many Requests" + unwelcomeFields)
	tooManyConns     = []byte("HTTP/1.1 503 Service Unavailable" + unwelcomeFields)
)

const unwelcomeFields = "\r\nRetry-After: 10\r\nCache-Control: no-store\r\nVary: Cookie\r\nX-Content-Type-Options: nosniff\r\n" +
	"Content-Length: 0\r\nConnection: close\r\n\r\n"
