package proxy

import (
	"time"

	"github.com/openwaitingroom/owr/proxy/internal/conns"
)

// The whole process shares its file descriptors. If clients could take the last one, the node could
// neither open a snapshot nor reach its peers, and a flood of connections would cause an election.
// So clients have a share of their own (Config.MaxConns). The rest of Config.MaxDescriptors is for
// connections to the origin. Descriptors beyond Config.MaxDescriptors are for the rest of the
// process.
//
// When a share is used up, owr first closes idle connections. It looks at a few of them, and closes
// the one that has been idle for the longest time, preferably one of a visitor that is not inside.
// A new connection gets a second to send its request. Otherwise the next flood would push out
// every client that is slower than the flood.

// lent is how many descriptors a burst of requests may borrow from the rest of the process, until
// idle clients have given up theirs.
const lent = 16

// closeIdle closes one idle connection. It looks at a few of those that goroutines serve, and
// reports whether it found one.
func (cs *clientConns) closeIdle() bool {
	cs.mu.Lock()
	var some []*clientConn
	for c := range cs.all { // in random order
		if some = append(some, c); len(some) == conns.IdleLooks {
			break
		}
	}
	cs.mu.Unlock()
	for _, c := range some {
		if time.Since(c.born) >= conns.IdleGrace && c.state.CompareAndSwap(connIdle, connClosed) {
			c.cut() // the caller accepts connections, so it cannot wait for TLS's closing alert
			return true
		}
	}
	return false
}
