//go:build !race

package proxy

import (
	"runtime"
	"strconv"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/proxy/identity"
	"github.com/openwaitingroom/owr/proxy/internal/dispatch"
	"github.com/openwaitingroom/owr/proxy/roomtest"
	"github.com/openwaitingroom/owr/proxy/via"
	"github.com/openwaitingroom/owr/queue"
	"github.com/openwaitingroom/owr/route"
)

func TestHotPathAllocatesNothing(t *testing.T) {
	room := roomtest.New(t, 10)
	s, err := New(testConfig(t, room, "http://127.0.0.1:1"))
	if err != nil {
		t.Fatal(err)
	}
	_, cookie := room.Active(t)
	block := []byte("Host: shop.test\r\nUser-Agent: x\r\nAccept: text/html\r\nCookie: theme=dark; a={\"b\":1}\r\nCookie: b=2; " + cookie + "\r\nX-A: b\r\n\r\n")
	var x struct {
		head http1.Head
		from via.Sender
	}
	method, target, proto := []byte("GET"), []byte("/shop?item=7"), []byte("HTTP/1.1")
	peer := via.PeerAddr(tcpAddr(t, "192.0.2.1:99"))
	admitted := 0
	if n := testing.AllocsPerRun(100, func() {
		if r := x.head.Read(method, target, proto, block, gate.LongestTarget); r != nil {
			t.Fatal(r)
		}
		x.from = s.proxies.SenderOf(peer, x.head.Fields)
		if v := s.first().Gate.Decide(s.base, &x.head, &x.from, false); v.Outcome == gate.LetIn && !v.Tell {
			admitted++
		}
	}); n != 0 {
		t.Errorf("the gate allocates %v times per request", n)
	}
	if admitted == 0 {
		t.Error("the visitor was not let in")
	}
	value := []byte(cookie[len("wr_token="):])
	var token queue.Token
	if n := testing.AllocsPerRun(100, func() { token, _, _ = identity.Parse(value) }); n != 0 {
		t.Errorf("ParseCookie allocates %v times", n)
	}
	if token == (queue.Token{}) {
		t.Error("no token")
	}
	out := make([]byte, 0, 4096)
	if n := testing.AllocsPerRun(100, func() { out = s.first().Origin.AppendRequest(out[:0], &x.head, &x.from) }); n > 2 {
		t.Errorf("the head to the origin allocates %v times", n)
	}
}

// With rooms, rules and 64 sites to choose from, the dispatcher allocates nothing either.
func TestTheDispatcherAllocatesNothing(t *testing.T) {
	room := roomtest.New(t, 10)
	cfg := testConfig(t, room, "http://127.0.0.1:1")
	s, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	rules, p := route.Config{Bypass: []route.Bypass{{Name: "x", Match: route.Match{Headers: map[string]string{"x-a": "c"}}}}}, Plan{}
	for i := range 64 {
		name := "room" + strconv.Itoa(i)
		rules.Rooms = append(rules.Rooms, route.Room{Match: []route.Match{{Host: "shop.test", Path: "/" + name}}})
		p.Rooms = append(p.Rooms, RoomConfig{Name: name, Gate: cfg.Gate, Page: cfg.Page, Origin: cfg.Origin})
	}
	p.Router = route.New(rules)
	if err := s.Apply(p); err != nil {
		t.Fatal(err)
	}
	_, cookie := room.Active(t)
	x, meter := new(dispatch.Request), s.dispatcher.SharedMeter()
	h := &x.Head
	if r := h.ReadRaw([]byte(request("GET", "/room42/x?y=1", "", "Accept: text/html", "X-A: b", "Cookie: "+cookie, "X-Forwarded-For: 192.0.2.2")), gate.LongestTarget); r != nil {
		t.Fatal(r)
	}
	peer, found := via.PeerAddr(tcpAddr(t, "192.0.2.1:99")), ""
	if n := testing.AllocsPerRun(100, func() {
		s.dispatcher.Begin(x, time.Now(), 0, "")
		if x.Start(peer) == dispatch.Forward {
			found = x.Room.Config.Name
		}
		x.Finish(&meter)
	}); n != 0 || found != "room42" {
		t.Errorf("%v allocations for %q", n, found)
	}
}

// A whole request of a visitor inside, on an event loop.
func TestAProxiedRequestAllocatesNothing(t *testing.T) {
	if *secure || *goroutines || runtime.GOOS != "linux" {
		t.Skip("fasthttp and crypto/tls allocate")
	}
	if n := testing.Benchmark(BenchmarkForward).AllocsPerOp(); n != 0 {
		t.Errorf("%d allocations", n)
	}
}
