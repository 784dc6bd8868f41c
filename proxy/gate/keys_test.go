package gate

import (
	"errors"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/internal/seal"
	"github.com/openwaitingroom/owr/proxy/roomtest"
	"github.com/openwaitingroom/owr/queue"
)

// A node that has just started knows no key, and then knows it: who is looked at before that and
// answered after it keeps its cookie. A new name would cost it its place.
func TestAKeyThatComesMeanwhile(t *testing.T) {
	room := roomtest.New(t, 0)
	g := aGate(t, room)
	token, cookie := room.Queued(t)
	look := func() *Visit {
		v := &Visit{Head: headOf(t, "GET", PathCheck, "Cookie: "+cookie)}
		if next := g.Begin(v); next.Do != StepYield || !v.who.unknownKey {
			t.Fatalf("got %+v of %+v", next, v.who)
		}
		return v
	}
	room.Set(token, queue.View{}) // its log has not been read
	keys := room.Keys()
	room.Do(func(r *roomtest.Room) { r.Ring = nil })
	early := look()
	room.Do(func(r *roomtest.Room) { r.Ring = keys })
	unsaid := Verdict{Outcome: Failed} // which is said where the visitor is, and gives it no cookie
	if v := g.CarryOut(t.Context(), early, g.Proceed(early)); v != unsaid {
		t.Errorf("the key came meanwhile: got %+v", v)
	}
	room.Do(func(r *roomtest.Room) { r.Ring, r.NotReady = seal.Ring{seal.NewKey(9)}, errors.New("not yet") })
	late := look()
	if v := g.CarryOut(t.Context(), late, g.Proceed(late)); v != unsaid {
		t.Errorf("the node is not ready: got %+v", v)
	}
	room.Do(func(r *roomtest.Room) { r.NotReady = nil })
	if v := g.CarryOut(t.Context(), late, g.Proceed(late)); v.Outcome != Waits || v.Token == token {
		t.Errorf("a key that is gone: got %+v", v)
	}
}

// A cookie without a proof may be that of a visitor whom this node does not know yet: the cluster
// may be importing the OpenResty room that has written it.
func TestACookieWithoutAProofOnANodeThatIsBehind(t *testing.T) {
	room := roomtest.New(t, 0)
	g := aGate(t, room)
	token, _ := room.Queued(t)
	known := room.Lookup(token)
	room.Set(token, queue.View{})
	ask := func(path string) Verdict {
		v := &Visit{Head: headOf(t, "GET", path, "Cookie: wr_token="+string(token.AppendText(nil)))}
		if next := g.Begin(v); next.Do != StepYield {
			t.Fatalf("got %+v", next)
		}
		return g.CarryOut(t.Context(), v, g.Proceed(v))
	}
	room.Behindhand.Store(true)
	for _, path := range []string{"/", PathCheck} {
		if v := ask(path); v != (Verdict{Outcome: Failed}) { // as above
			t.Errorf("%s: got %+v", path, v)
		}
	}
	room.Behindhand.Store(false)
	if v := ask("/"); v.Outcome != Waits || v.Token == token {
		t.Errorf("nobody knows it: got %+v", v)
	}
	room.Set(token, known)
	if v := ask("/"); v.Token != token {
		t.Errorf("it is in line: got %+v", v)
	}
}

// WR_NO_QUORUM=admit lets it in like a newcomer: a node without a majority may stay behind for long.
func TestACookieWithoutAProofInAnOutage(t *testing.T) {
	for perMinute, want := range map[int]Outcome{0: Failed, 60_000: LetIn} {
		room := roomtest.New(t, 1)
		now := time.Unix(1_700_000_000, 0)
		g := aGate(t, room, func(c *Config) { c.NoQuorumPerMinute, c.Now = perMinute, func() time.Time { return now } })
		room.Lost(true)
		room.Behindhand.Store(true)
		token, _ := room.Queued(t)
		room.Set(token, queue.View{})
		var out Verdict
		for range 3 { // the pace begins with the first who asks
			v := &Visit{Head: headOf(t, "GET", "/", "Cookie: wr_token="+string(token.AppendText(nil)))}
			if next := g.Begin(v); next.Do != StepYield {
				t.Fatalf("got %+v", next)
			}
			out = g.CarryOut(t.Context(), v, g.Proceed(v))
			now = now.Add(time.Second)
		}
		if out.Outcome != want || out.Token == token {
			t.Errorf("%d a minute: got %+v", perMinute, out)
		}
	}
}
