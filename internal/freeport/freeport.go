// Package freeport finds ports for the tests of every package.
package freeport

import (
	"math/rand/v2"
	"net"
	"strconv"
	"sync"
	"testing"
)

var given struct {
	sync.Mutex
	ports map[int]bool
}

// TCP returns a port of 127.0.0.1 that no process listens on and that this process has not returned
// before. It is below the range from which systems take ports for outgoing connections and for
// listeners on any port. So no such connection or listener can take the port while its owner
// restarts. Until the test ends, a UDP socket with the same number reserves the port against the
// tests of other packages. Any number of callers.
func TCP(t testing.TB) int {
	t.Helper()
	given.Lock()
	defer given.Unlock()
	if given.ports == nil {
		given.ports = map[int]bool{}
	}
	for range 1000 {
		port := 10000 + rand.IntN(22000)
		if given.ports[port] {
			continue
		}
		reserved, err := net.ListenPacket("udp", address(port))
		if err != nil {
			continue
		}
		t.Cleanup(func() { _ = reserved.Close() })
		l, err := net.Listen("tcp", address(port))
		if err != nil {
			continue
		}
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
		given.ports[port] = true
		return port
	}
	t.Fatal("no free port on 127.0.0.1")
	return 0
}

// Address returns host:port with such a port.
func Address(t testing.TB) string {
	t.Helper()
	return address(TCP(t))
}

func address(port int) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(port)) }
