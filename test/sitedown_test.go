package test

import (
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/test/harness"
)

// A fickleSite is a site that can go away and come back at the same address.
type fickleSite struct {
	t       *testing.T
	address string
	server  *httptest.Server
}

func (s *fickleSite) begin() {
	s.t.Helper()
	l, err := net.Listen("tcp", s.address)
	must(s.t, err)
	s.server = httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte("the site")) }))
	must(s.t, s.server.Listener.Close())
	s.server.Listener = l
	s.server.Start()
}

func (s *fickleSite) end() {
	s.server.CloseClientConnections()
	s.server.Close()
}

// TestASiteThatIsAway stops the site behind three nodes. The line stands still, also when visitors
// inside fall silent for longer than active_ttl. Once the site is back, it moves on.
func TestASiteThatIsAway(t *testing.T) {
	t.Parallel()
	const slots, ttl = 2, 3 * time.Second
	site := &fickleSite{t: t, address: harness.Address(harness.Port(t))}
	site.begin()
	defer func() { site.end() }()
	c := harness.NewCluster(t, 3, "http://"+site.address, harness.Settings{"WR_MAX_ACTIVE": "2", "WR_ACTIVE_TTL": "3"})
	c.Start()
	held := func(want string) func() bool {
		return func() bool {
			for _, n := range c.Nodes {
				var s struct {
					Room struct {
						HeldBy string `json:"held_by"`
					}
				}
				if _, err := n.Admin("GET", "/v1/status", &s); err != nil || s.Room.HeldBy != want {
					return false
				}
			}
			return true
		}
	}
	room := func() harness.Room {
		s, err := c.Nodes[0].Status()
		must(t, err)
		return s.Room
	}
	var visitors []*harness.Browser
	for i := range slots + 2 {
		b := harness.NewBrowser(t, func(harness.Event) {})
		visitors = append(visitors, b)
		if e := b.Visit(c.Nodes[i%3], "/"); (e.Outcome == harness.Inside) != (i < slots) {
			t.Fatalf("visitor %d: %v", i, e)
		}
	}
	harness.WaitFor(t, "nobody holds the room", 5*time.Second, held(""))

	site.end()
	harness.WaitFor(t, "the room is held", 20*time.Second, func() bool {
		for _, b := range visitors[:slots] {
			b.Get(c.Nodes[1], "/")
		}
		return held("backend")()
	})
	for end := time.Now().Add(2 * ttl); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		for _, b := range visitors[slots:] {
			if e := b.Check(c.Nodes[2]); e.Outcome != harness.Waiting {
				t.Fatalf("the line moves: %v", e)
			}
		}
	}
	if got := room(); got.Active != slots || got.Queued != 2 {
		t.Errorf("%d are inside and %d in line; want 2 and 2", got.Active, got.Queued)
	}

	site.begin()
	harness.WaitFor(t, "the line moves on", 30*time.Second, func() bool {
		inside := 0
		for _, b := range visitors[slots:] {
			if b.Enter(c.Nodes[2]).Outcome == harness.Inside {
				inside++
			}
		}
		return inside == 2
	})
	if !held("")() {
		t.Error("the room is still held")
	}
}
