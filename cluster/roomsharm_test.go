package cluster_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/cluster/clustertest"
	"github.com/openwaitingroom/owr/queue"
)

// Three rooms go through the same cuts between nodes, each with visitors of its own behind the same
// tokens. In each of them the cap holds on every replica (I1), a place is kept (I3), and somebody
// gets in; in the end the nodes agree on all of them (I7).
func TestRoomsUnderHarm(t *testing.T) {
	t.Parallel()
	l := limits(2)
	l.ActiveTTL, l.ClaimTTL = 600*time.Millisecond, 600*time.Millisecond
	c := clustertest.New(t, 3, l)
	links := c.Links()
	raiseRooms(t, c)
	end := time.Now().Add(8 * time.Second)
	var wg sync.WaitGroup
	var mu sync.Mutex
	admitted := map[queue.RoomID]int{}
	for _, id := range rooms {
		for v := range 5 {
			wg.Go(func() {
				ticket := uint64(0)
				for turn := v; time.Now().Before(end); turn++ {
					ctx, cancel := context.WithTimeout(t.Context(), time.Second)
					d, err := c.Nodes[turn%3].Room(id).Submit(ctx, queue.Command{Kind: queue.KindArrive, Token: token(v)})
					cancel()
					switch {
					case err != nil:
						ticket = 0 // it may have been let in, and lost its slot since
					case d.State == queue.Active:
						ticket = 0
						mu.Lock()
						admitted[id]++
						mu.Unlock()
						<-time.After(time.Second) // it goes, so that its slot ends
					case ticket != 0 && d.Ticket != ticket:
						t.Errorf("room %d: visitor %d had ticket %d and has %d (I3)", id, v, ticket, d.Ticket)
					default:
						ticket = d.Ticket
					}
					<-time.After(50 * time.Millisecond)
				}
			})
		}
	}
	for i := 0; time.Now().Before(end); i++ {
		switch i % 20 {
		case 0:
			links.Heal()
		case 10:
			links.Cut(i/20%3, (i/20+1)%3)
		}
		for _, n := range c.Nodes {
			for _, id := range rooms {
				if held := n.Room(id).Counts().Held(); held > 2 {
					t.Errorf("room %d has %d slots held of 2 (I1)", id, held)
				}
			}
		}
		<-time.After(50 * time.Millisecond)
	}
	links.Heal()
	wg.Wait()
	for _, id := range rooms {
		if admitted[id] < 5 {
			t.Errorf("room %d let %d in", id, admitted[id])
		}
	}
	sameTables(t, c)
}
