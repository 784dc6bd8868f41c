package dispatch

import (
	"testing"
	"time"

	"github.com/openwaitingroom/owr/proxy/access"
)

// All that a proxied request costs for its metrics, but for the reading of the clock.
func BenchmarkCount(b *testing.B) {
	t := Meter{tally: new(tally)}
	in := &Room{live: &liveRoom{tallies: newRoomTallies(1)}}
	now := time.Now()
	rec := access.Record{
		Begun: now, Status: 200, SiteStatus: 200, Source: access.ByOrigin, FirstByte: 800 * time.Microsecond,
		Asked: now.Add(30 * time.Microsecond), Answered: now.Add(700 * time.Microsecond),
	}
	for b.Loop() {
		t.Client.In.Add(100)
		t.Client.Out.Add(200)
		t.Origin.In.Add(200)
		t.Origin.Out.Add(100)
		rec.Out = 0
		rec.Sent(200)
		t.count(in, &rec)
	}
}
