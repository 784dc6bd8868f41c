package loop

import (
	"math/rand/v2"
	"net/http"
	"strconv"
	"testing"

	"github.com/openwaitingroom/owr/proxy/roomtest"
)

// A client that reads nothing costs one piece, and the site is not read on. It gets every byte
// later.
func TestBackPressure(t *testing.T) {
	long := make([]byte, 16<<20)
	rand.NewChaCha8([32]byte{}).Read(long)
	for _, target := range []string{"/sized", "/chunked"} {
		room := roomtest.New(t, 1)
		s := newStand(t, room, func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/sized" {
				w.Header().Set("Content-Length", strconv.Itoa(len(long)))
			}
			if r.URL.Path != "/small" {
				w.Write(long)
			}
		})
		_, cookie := room.Active(t)
		slow, other := s.comes(), s.comes()
		turn := func() {
			before := s.meter.Origin.In.Load()
			if s.turn(0); s.meter.Origin.In.Load()-before > 2*largestPiece+1<<10 || len(slow.near.pending) > largestPiece+1<<10 {
				t.Fatalf("%s: one turn has read %d bytes, and %d are pending", target, s.meter.Origin.In.Load()-before, len(slow.near.pending))
			}
		}
		slow.get(target, "Cookie: "+cookie)
		eventually(t, "the client is full", func() bool { turn(); return slow.near.x.state == blocked })
		for range 50 {
			other.get("/small", "Cookie: "+cookie)
			eventually(t, "the other client is served", func() bool { turn(); return other.has() })
			other.answer()
		}
		if read := s.meter.Origin.In.Load(); read > 8*maxUnsent {
			t.Errorf("%s: %d bytes were read for a client that takes none", target, read)
		}
		got := make(chan reply, 1)
		go func() { got <- slow.answer() }()
		eventually(t, "the answer ends", func() bool { turn(); return len(got) > 0 })
		if r := <-got; r.text != string(long) {
			t.Errorf("%s: got %d bytes that are not the site's %d", target, len(r.text), len(long))
		}
	}
}
