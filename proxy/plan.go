package proxy

import (
	"fmt"
	"net/netip"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/internal/dispatch"
	"github.com/openwaitingroom/owr/proxy/origin"
	"github.com/openwaitingroom/owr/proxy/page"
	"github.com/openwaitingroom/owr/route"
)

// A Plan says which rooms a Server has, and which request belongs to which.
type Plan struct {
	Router *route.Router // nil: every request belongs to Rooms[0]
	Rooms  []RoomConfig  // Rooms[0] is the default room; the indices are those of the Router
}

// A RoomConfig says how one room is served.
type RoomConfig struct {
	Name   string // letters in lower case, digits, "-" and "_"
	Gate   gate.Config
	Page   page.Config
	Origin origin.Config
	Strict bool // the modes pause and reject hold for requests that bypass the room, too

	// SiteDown is told whether this node fails to reach the room's site: see origin.Pool.Tell. nil:
	// nobody asks.
	SiteDown func(down bool)
}

// Apply makes p the plan for all requests that begin from now on. A request that has begun keeps
// its room until its end, also when the new plan does not have that room.
//
// A room keeps its gate, its pages or its connections to the site if it has the same name and the
// same config for them as before. A Room, a Cluster and a TLS configuration are the same only if
// they are the same value, so the caller has to keep them.
//
// After an error, the plan is the one from before. Any number of goroutines may call Apply.
func (s *Server) Apply(p Plan) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return fmt.Errorf("proxy: apply: %w", errShutDown)
	}
	rooms := make([]dispatch.RoomConfig, len(p.Rooms))
	for i, r := range p.Rooms {
		r.Gate.Name = r.Name // from now on, visitors and sites hear of rooms
		rooms[i] = dispatch.RoomConfig(r)
	}
	if err := s.dispatcher.Apply(p.Router, rooms); err != nil {
		return fmt.Errorf("proxy: apply: %w", err)
	}
	s.loops.Tidy()
	return nil
}

// Crawler reports whether a client is known to be the crawler that its User-Agent names. It looks
// an unknown client up in the background, and returns false until that is done. The routers of
// plans ask it: see route.Config.
func (s *Server) Crawler(client netip.Addr, agent []byte) bool { return s.crawlers.Has(client, agent) }
