package loop

import (
	"io"
	"net/http"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/openwaitingroom/owr/proxy/roomtest"
)

// The write of a client that has ended is dropped, and its exchange serves nobody else until then.
func TestClientEndsWhileItsWriteIsHeld(t *testing.T) {
	room := roomtest.New(t, 1)
	_, cookie := room.Active(t)
	l := newStand(t, room, func(w http.ResponseWriter, r *http.Request) { io.WriteString(w, r.URL.Path) })
	inside, gone := l.comes(), l.comes()
	expect := func(path string) {
		t.Helper()
		eventually(t, "an answer", func() bool { l.turn(0); return inside.has() })
		if r := inside.answer(); r.text != path {
			t.Errorf("got %d %.200q, want %s", r.StatusCode, r.text, path)
		}
	}
	inside.get("/first", "Cookie: "+cookie)
	expect("/first")

	l.outbox.open = true
	gone.get("/")
	gone.near.event(unix.EPOLLIN)
	gone.near.end()
	inside.get("/second", "Cookie: "+cookie)
	inside.near.event(unix.EPOLLIN)
	if n := len(l.outbox.writes); n != 2 {
		t.Fatalf("%d writes are held, want an answer and a request", n)
	}
	l.outbox.flush()
	expect("/second")
	if got := must(io.ReadAll(gone)); len(got) > 0 {
		t.Errorf("the client that has ended got %.200q", got)
	}
}
