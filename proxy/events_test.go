package proxy

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/identity"
	"github.com/openwaitingroom/owr/proxy/push"
	"github.com/openwaitingroom/owr/proxy/roomtest"
	"github.com/openwaitingroom/owr/queue"
)

// withEvents offers streams, which may tell a place as often as it changes.
func withEvents(c *Config) {
	c.Gate.Name, c.Push = "default", push.Config{Max: 100, Within: 3, Pace: push.Beat}
}

// eventStand serves in one of the ways.
func eventStand(t *testing.T, room *roomtest.Room, driver string, more ...func(*Config)) *stand {
	return serve(t, room, newSite(t, nil).URL, func(c *Config) {
		withEvents(c)
		if d := ways[driver].change; d != nil {
			d(c)
		}
		for _, change := range more {
			change(c)
		}
	})
}

// A listening is an event stream as a browser reads it.
type listening struct {
	*wire
	head  *http.Response
	lines *bufio.Reader
}

// listen asks for a stream. Without one, head is the answer.
func (s *stand) listen(driver, cookie string, lines ...string) *listening {
	s.t.Helper()
	w := s.dial()
	lines = append(append(lines, "Accept: text/event-stream", "Cookie: "+cookie), ways[driver].aside...)
	w.send("%s", request("GET", gate.PathEvents+"?room=default", "", lines...))
	r, err := http.ReadResponse(w.br, &http.Request{Method: "GET"})
	if err != nil {
		s.t.Fatalf("no answer: %v", err)
	}
	return &listening{w, r, bufio.NewReader(r.Body)}
}

// hear returns the data of the next event, which has to have that name.
func (l *listening) hear(name string) string {
	l.t.Helper()
	kind := ""
	for {
		line, err := l.lines.ReadString('\n')
		if err != nil {
			l.t.Fatalf("no event %s: %v", name, err)
		}
		if value, ok := strings.CutPrefix(line, "event: "); ok {
			kind = strings.TrimSpace(value)
		}
		if value, ok := strings.CutPrefix(line, "data: "); ok {
			if kind != name {
				l.t.Fatalf("event %s %s instead of %s", kind, value, name)
			}
			return strings.TrimSpace(value)
		}
	}
}

// standing returns the status and the position of the next event.
func (l *listening) standing(name string) (status string, position int) {
	l.t.Helper()
	var told struct {
		Status   string
		Position int
	}
	if err := json.Unmarshal([]byte(l.hear(name)), &told); err != nil {
		l.t.Fatal(err)
	}
	return told.Status, told.Position
}

// mustEnd reads to the end of the stream, which has to be complete.
func (l *listening) mustEnd(why string) {
	l.t.Helper()
	if rest, err := io.ReadAll(l.lines); err != nil {
		l.t.Errorf("%s: the stream ends after %q with %v", why, rest, err)
	}
}

func TestVisitorsInLineHearEvents(t *testing.T) {
	t.Parallel()
	for driver := range ways {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			room := roomtest.New(t, 1)
			s := eventStand(t, room, driver)
			first, _ := room.Queued(t)
			second, cookie := room.Queued(t)
			l := s.listen(driver, cookie)
			h := l.head.Header
			if l.head.StatusCode != 200 || h.Get("Content-Type") != "text/event-stream" || h.Get("X-Accel-Buffering") != "no" || h.Get("Cache-Control") != "no-store" ||
				h.Get("Content-Length") != "" || len(l.head.TransferEncoding) != 1 {
				t.Fatalf("got %d %q", l.head.StatusCode, h)
			}
			if status, position := l.standing("place"); status != "waiting" || position != 2 {
				t.Errorf("%s at %d", status, position)
			}
			if got := s.metric("owr_streams"); got != 1 {
				t.Errorf("owr_streams is %v", got)
			}
			room.Set(first, queue.View{})
			if status, position := l.standing("place"); status != "waiting" || position != 1 {
				t.Errorf("%s at %d", status, position)
			}
			if got := room.Asks(); got != 1 {
				t.Errorf("%d signs of life: only opening the stream is one", got)
			}
			room.Release()
			if status, _ := l.standing("turn"); status != "released" || room.Lookup(second).State != queue.Released {
				t.Errorf("%s, and then it is %v", status, room.Lookup(second).State)
			}
			room.Do(func(r *roomtest.Room) { r.AdmitLocked(second) })
			l.mustEnd("it is inside")
			if got := room.Commands(); len(got) != 0 {
				t.Errorf("the stream has sent commands: %v", got)
			}
			eventually(t, "the stream is not counted any more", func() bool { return s.metric("owr_streams") == 0 })
			if driver == "loops" && !*goroutines && !*secure {
				l.send("%s", request("GET", "/shop", "", "Cookie: "+cookie))
				if r := l.mustAnswer("GET"); r.StatusCode != 200 {
					t.Errorf("the next request of the connection: %d", r.StatusCode)
				}
			}
		})
	}
}

// Everybody else gets 204, after which a browser does not ask again, and no cookie and no place.
func TestWhoGetsNoEvents(t *testing.T) {
	inLine := func(r *roomtest.Room) string { _, cookie := r.Queued(t); return cookie }
	for _, c := range []struct {
		name   string
		cookie func(*roomtest.Room) string
		change func(*Config)
	}{
		{"without a cookie", func(*roomtest.Room) string { return "a=b" }, nil},
		{"a cookie without a place", func(r *roomtest.Room) string { return r.Cookie(identity.NewToken(), r.Applied()) }, nil},
		{"inside", func(r *roomtest.Room) string { _, cookie := r.Active(t); return cookie }, nil},
		{"far from the head", func(r *roomtest.Room) string { inLine(r); inLine(r); inLine(r); return inLine(r) }, nil},
		{"no streams here", inLine, func(c *Config) { c.Push.Max = 0 }},
		{"below feature level 5", inLine, func(c *Config) { c.Gate.Name = "" }},
		{"a room that is closed", inLine, func(c *Config) { c.Gate.Room.(*roomtest.Room).Limit.Mode = queue.ModeReject }},
		{"a room without a line", inLine, func(c *Config) { c.Gate.Room.(*roomtest.Room).Limit.Mode = queue.ModePassthrough }},
		{"no majority", func(r *roomtest.Room) string { r.Lost(true); return inLine(r) }, nil},
		{"connections are short", inLine, func(c *Config) { c.MaxConns = 1 }},
	} {
		for driver := range ways {
			room := roomtest.New(t, 0)
			s := eventStand(t, room, driver, func(cfg *Config) {
				if c.change != nil {
					c.change(cfg)
				}
			})
			cookie := c.cookie(room)
			before := room.All()
			r := s.listen(driver, cookie).head
			if r.StatusCode != 204 || len(r.Cookies()) != 0 || r.Header.Get("Content-Length") != "" {
				t.Errorf("%s, %s: %d %q", c.name, driver, r.StatusCode, r.Header)
			}
			if got := room.All(); len(got) != len(before) {
				t.Errorf("%s, %s: it has a place now", c.name, driver)
			}
		}
	}
}

func TestOtherRequestsForEvents(t *testing.T) {
	room := roomtest.New(t, 0)
	s := eventStand(t, room, "loops")
	_, cookie := room.Queued(t)
	for _, c := range []struct {
		text string
		want int
	}{
		{request("HEAD", gate.PathEvents, "", "Cookie: "+cookie), 204},
		{request("POST", gate.PathEvents, "a", "Cookie: "+cookie), 405},
		{"GET /wr_events HTTP/1.0\r\nHost: shop.test\r\nCookie: " + cookie + "\r\n\r\n", 204},
		{request("GET", gate.PathEvents, "", "Cookie: "+cookie, "Connection: close"), 200},
	} {
		w := s.dial().send("%s", c.text)
		method, _, _ := strings.Cut(c.text, " ")
		r, err := http.ReadResponse(w.br, &http.Request{Method: method})
		if err != nil || r.StatusCode != c.want {
			t.Errorf("%q: %v, want %d (%v)", c.text, r, c.want, err)
		}
		w.Close()
	}
}

// A stream ends when its visitor loses the place, or the line itself is gone.
func TestWhatAStreamDoesNotSurvive(t *testing.T) {
	t.Parallel()
	for name, harm := range map[string]func(*house, queue.Token){
		"leaving": func(h *house, token queue.Token) { h.rooms["sale"].Set(token, queue.View{}) },
		"mode reject": func(h *house, _ queue.Token) {
			h.rooms["sale"].Do(func(r *roomtest.Room) { r.Limit.Mode = queue.ModeReject })
		},
		"no majority": func(h *house, _ queue.Token) { h.rooms["default"].Lost(true) },
		"the room has gone": func(h *house, _ queue.Token) {
			rules := h.rules
			rules.Rooms = rules.Rooms[:1]
			h.apply(rules, h.plan.Rooms[0])
		},
	} {
		for driver := range ways {
			h := newHouse(t, func(c *Config) {
				withEvents(c)
				if d := ways[driver].change; d != nil {
					d(c)
				}
			})
			token, cookie := h.rooms["sale"].Queued(t)
			w := h.dial()
			w.send("%s", request("GET", gate.PathEvents+"?room=sale", "", append(ways[driver].aside, "Cookie: "+cookie)...))
			r, err := http.ReadResponse(w.br, &http.Request{Method: "GET"})
			if err != nil || r.StatusCode != 200 {
				t.Fatalf("%s, %s: %v (%v)", name, driver, r, err)
			}
			l := &listening{w, r, bufio.NewReader(r.Body)}
			l.hear("place")
			h.apply(h.rules, h.plan.Rooms...) // another plan with the same room is no reason
			h.rooms["sale"].SiteAway.Store(true)
			if !strings.Contains(l.hear("place"), `"held":true`) {
				t.Errorf("%s, %s: it does not hear that the line is held", name, driver)
			}
			harm(h, token)
			l.mustEnd(name + ", " + driver)
		}
	}
}

// Open streams do not hold up the end of a node.
func TestANodeWithStreamsEndsAtOnce(t *testing.T) {
	t.Parallel()
	for driver := range ways {
		t.Run(driver, func(t *testing.T) {
			room := roomtest.New(t, 0)
			s := eventStand(t, room, driver, func(c *Config) { c.Push.Pace = time.Minute })
			var all []*listening
			for range 3 {
				_, cookie := room.Queued(t)
				l := s.listen(driver, cookie)
				l.hear("place")
				all = append(all, l)
			}
			ctx, cancel := context.WithTimeout(t.Context(), patience)
			defer cancel()
			if err := s.Shutdown(ctx); err != nil {
				t.Errorf("shutdown waits for the streams: %v", err)
			}
			for _, l := range all {
				l.hear("bye")
				l.mustEnd("the node has ended")
			}
		})
	}
}

// Without time to say goodbye, streams are cut off.
func TestStreamsAreCutOff(t *testing.T) {
	for driver := range ways {
		room := roomtest.New(t, 0)
		s := eventStand(t, room, driver)
		_, cookie := room.Queued(t)
		s.listen(driver, cookie).hear("place")
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		_ = s.Shutdown(ctx)
		if got := s.metric("owr_streams") + s.metric("owr_connections"); got != 0 {
			t.Errorf("%s: %v streams and connections are left", driver, got)
		}
	}
}

// A talker is a room whose operators say something long and new all the time.
type talker struct{ *roomtest.Room }

func (r talker) Message() queue.Message {
	return queue.Message{Index: uint64(time.Now().UnixNano()), Text: strings.Repeat("x", 100<<10)}
}

// A client that does not read its events is closed. Others do not wait for it.
func TestASlowReaderOfEvents(t *testing.T) {
	t.Parallel()
	for driver := range ways {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			room := roomtest.New(t, 1)
			s := eventStand(t, room, driver, func(c *Config) { c.Gate.Room = talker{room} })
			_, inside := room.Active(t)
			_, cookie := room.Queued(t)
			slow := s.listen(driver, cookie)
			eventually(t, "the stream has ended", func() bool {
				if r := s.ask("GET", "/", "Cookie: "+inside); r.StatusCode != 200 {
					t.Fatalf("a visitor inside: %d", r.StatusCode)
				}
				return s.metric("owr_streams") == 0
			})
			if _, err := io.Copy(io.Discard, slow.lines); err == nil {
				t.Error("the stream says that it is whole")
			}
		})
	}
}

// A client that has gone frees its stream. One that is silent does not keep its visitor's place: no
// sign of life comes from a stream.
func TestAClientOfEventsThatHasGone(t *testing.T) {
	for driver := range ways {
		room := roomtest.New(t, 0)
		s := eventStand(t, room, driver)
		_, cookie := room.Queued(t)
		l := s.listen(driver, cookie)
		l.hear("place")
		_ = l.Close()
		room.SiteAway.Store(true) // there is something to tell
		eventually(t, driver+": the stream has ended", func() bool { return s.metric("owr_streams") == 0 && s.metric("owr_connections") == 0 })
	}
}

// Polls say who may have a stream.
func TestPollsOfferEvents(t *testing.T) {
	room := roomtest.New(t, 0)
	s := eventStand(t, room, "loops", func(c *Config) { c.Push.Max = 1 })
	offered := func(cookie string) string {
		r := s.ask("GET", "/wr_check?v=2&claim=0", "Cookie: "+cookie)
		var told struct{ Push *bool }
		if err := json.Unmarshal([]byte(r.text), &told); err != nil || told.Push == nil {
			t.Fatalf("%.200q: %v", r.text, err)
		}
		return fmt.Sprint(*told.Push)
	}
	var cookies []string
	for range 4 {
		_, cookie := room.Queued(t)
		cookies = append(cookies, cookie)
	}
	if got := offered(cookies[0]) + offered(cookies[2]) + offered(cookies[3]); got != "truetruefalse" {
		t.Errorf("the first, the third and the fourth: %s", got)
	}
	s.listen("loops", cookies[1]).hear("place")
	if got := offered(cookies[0]); got != "false" {
		t.Errorf("there is no stream left, and one is offered: %s", got)
	}
}
