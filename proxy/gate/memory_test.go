package gate

import (
	"testing"

	"github.com/openwaitingroom/owr/proxy/identity"
	"github.com/openwaitingroom/owr/proxy/roomtest"
)

type fakeMemory struct{ short bool }

func (m *fakeMemory) Short() bool { return m.short }

func TestShortMemoryTurnsOnlyNewcomersAway(t *testing.T) {
	room, memory := roomtest.New(t, 1), &fakeMemory{}
	g := aGate(t, room, func(c *Config) { c.Memory = memory })
	_, inside := room.Active(t)
	_, waiting := room.Queued(t)
	for _, c := range []struct {
		name, cookie string
		short, after Outcome
	}{
		{"inside", inside, LetIn, LetIn},
		{"in the queue", waiting, Waits, Waits},
		{"a first visit", "other=1", Shed, Waits},
		{"a cookie without a place", room.Cookie(identity.NewToken(), 0), Shed, Waits},
	} {
		room.Commands()
		memory.short = true
		if got, sent := decideAlone(t, g, "", "/", "Cookie: "+c.cookie).Outcome, room.Commands(); got != c.short || len(sent) != 0 {
			t.Errorf("%s: %s with commands %v, want %s with none", c.name, got, sent, c.short)
		}
		memory.short = false
		if got := decideAlone(t, g, "", "/", "Cookie: "+c.cookie).Outcome; got != c.after {
			t.Errorf("%s, after the shortage: %s, want %s", c.name, got, c.after)
		}
	}
}
