package loop

import (
	"net"
	"net/netip"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/roomtest"
)

// listener returns a listener, and a descriptor of it for listen.
func (s *stand) listener() (net.Listener, int) {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	s.t.Cleanup(func() { listener.Close() })
	s.Work.Add(1)
	return listener, must(dupOf(listener.(*net.TCPListener)))
}

// Without a descriptor for the next connection a loop stops asking for one, and asks again after a
// while.
func TestLoopAcceptsAgain(t *testing.T) {
	l := newStand(t, roomtest.New(t, 1), empty)
	listener, fd := l.listener()
	l.listen(fd)
	var before syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &before); err != nil {
		t.Fatal(err)
	}
	c, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: 3, Max: before.Max}); err != nil {
		t.Fatal(err)
	}
	l.swept = time.Now()
	l.turn(1000)
	deaf := l.deaf
	if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &before); err != nil {
		t.Fatal(err)
	}
	if !deaf || !strings.Contains(l.log.String(), "cannot accept connections") {
		t.Errorf("deaf %v, log:\n%s", deaf, &l.log)
	}
	eventually(t, "the connection is accepted", func() bool { l.turn(0); return len(l.idle) == 1 })
}

// Where the system has no room for another watch, a loop goes on with what it has, and tries again.
func TestALoopWithoutRoomForWatches(t *testing.T) {
	l := newStand(t, roomtest.New(t, 1), empty)
	listener, fd := l.listener()
	l.now = time.Now()
	ep := l.ep
	l.ep = -1
	l.listen(fd)
	if !l.deaf || !strings.Contains(l.log.String(), "cannot accept connections") {
		t.Fatalf("deaf %v, log:\n%s", l.deaf, &l.log)
	}
	l.sweep()
	if !l.deaf {
		t.Error("it has heard of nothing and does not try again")
	}
	l.ep = ep
	l.sweep()
	c, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	eventually(t, "the connection is accepted", func() bool { l.turn(0); return len(l.idle) == 1 })

	client := l.idle[0]
	l.ep = -1
	if client.move(true); client.urgent {
		t.Error("a client is watched nowhere")
	}
	l.ep = ep
	if client.move(true); !client.urgent {
		t.Error("the next request does not move it")
	}
	client.end()
}

// At the limit, idle connections make way in every loop, though one loop accepts all new ones.
func TestIdleConnectionsOfAllLoopsMakeWay(t *testing.T) {
	l := newStand(t, roomtest.New(t, 1), empty)
	other := must(newLoop(l.Group, 0))
	defer other.close()
	defer other.cutOff()
	l.all, l.Count.Max, l.CloseIdle = append(l.all, other), 2, func() bool { return false }
	limited := map[gate.Limit]int{}
	l.Count.Limited = func(why gate.Limit) { limited[why]++ }
	come := func(n int) {
		for range n {
			pair := must(syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_NONBLOCK, 0))
			t.Cleanup(func() { syscall.Close(pair[1]) })
			l.welcome(pair[0], netip.Addr{}, l.loop)
		}
	}
	expect := func(closed, refused int) {
		t.Helper()
		if limited[gate.LimitIdle] != closed || limited[gate.LimitConns] != refused {
			t.Errorf("got %v, want %d closed and %d refused", limited, closed, refused)
		}
	}
	come(2)
	other.heed(maxEvents)
	l.now, other.now = l.now.Add(time.Minute), other.now.Add(time.Minute)
	come(2)
	other.heed(maxEvents)
	expect(2, 0)

	// Now none is idle for long enough, and only a few new ones may wait for the other loop.
	come(maxPassing + 3)
	expect(2, 3)
	other.heed(maxEvents)
	expect(2, maxPassing+3)
}
