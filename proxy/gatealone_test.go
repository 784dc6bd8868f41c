package proxy

import (
	"log/slog"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/proxy/roomtest"
	"github.com/openwaitingroom/owr/proxy/via"
)

// alone has a gate without a server decide a request.
func alone(t *testing.T, room *roomtest.Room, target string, lines ...string) gate.Verdict {
	t.Helper()
	g, err := gate.New(testConfig(t, room, "http://origin.test").Gate, slog.Default(), prometheus.NewRegistry())
	if err != nil {
		t.Fatal(err)
	}
	h, from := &http1.Head{}, &via.Sender{}
	if r := h.ReadRaw([]byte(request("GET", target, "", lines...)), gate.LongestTarget); r != nil {
		t.Fatal(r)
	}
	v := g.Decide(t.Context(), h, from, false)
	g.Conclude(h, from, &v)
	return v
}

// TestTheGateAlone asks the gate what TestGate asks by way of a socket.
func TestTheGateAlone(t *testing.T) {
	t.Parallel()
	for _, c := range gateCases {
		t.Run(c.name, func(t *testing.T) {
			for target, poll := range map[string]bool{"/shop?item=7": false, "/wr_check?r=%2Fshop%3Fitem%3D7": true} {
				room := roomtest.New(t, 10)
				cookie := c.prepare(t, room)
				lines := []string{"Accept: text/html"}
				if cookie != "" {
					lines = append(lines, "Cookie: "+cookie)
				}
				out := alone(t, room, target, lines...)
				if out.Outcome != c.outcome || out.Outcome == gate.Waits && out.Position != c.position {
					t.Errorf("%s: got %s at %d, want %s at %d", target, out.Outcome, out.Position, c.outcome, c.position)
				}
				if got := out.Tell && len(room.Keys()) > 0; got != c.tell {
					t.Errorf("%s: the visitor needs a cookie: %v", target, got)
				}
				want := c.kinds
				if poll && c.poll != nil {
					want = c.poll
				}
				if got := room.Commands(); !sameKinds(got, want) {
					t.Errorf("%s: submitted %v, want %v", target, got, want)
				}
				if asks := c.asked || poll && c.reserved; room.Asks() > 0 != asks || room.Touches() > 0 != (c.touch && !asks) {
					t.Errorf("%s: %d asks, %d touches", target, room.Asks(), room.Touches())
				}
			}
		})
	}
}
