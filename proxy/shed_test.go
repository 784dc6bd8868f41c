package proxy

import (
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/proxy/identity"
	"github.com/openwaitingroom/owr/proxy/roomtest"
	"github.com/openwaitingroom/owr/queue"
)

// hurried is a clock that goes a quarter of a second further each time that somebody looks.
func hurried() func() time.Time {
	var looks atomic.Int64
	return func() time.Time {
		return time.Unix(1_700_000_000, 0).Add(time.Duration(looks.Add(1)) * 250 * time.Millisecond)
	}
}

// overload makes the gate see decisions that take too long, until it turns away as many newcomers
// as it ever does. Its clock has to be hurried.
func (s *stand) overload() {
	for range 20 {
		s.first().Gate.Took(time.Second)
	}
}

// An overload turns away those who have nothing yet, asks those who wait to come back later, and
// leaves those inside alone.
func TestOverload(t *testing.T) {
	room := roomtest.New(t, 2)
	s := serve(t, room, newSite(t, nil).URL, func(c *Config) { c.Gate.Now, c.Gate.Random = hurried(), func() float64 { return 0 } })
	_, inside := room.Active(t)
	_, waiting := room.Queued(t)
	usual := 0
	for range 50 {
		usual += retryAfterOf(t, s.ask("GET", "/wr_check", "Cookie: "+waiting))
	}
	s.overload()
	if r := s.ask("GET", "/", "Cookie: "+inside); r.StatusCode != 200 || r.text != "GET / 0" {
		t.Errorf("a visitor inside: %d %.200q", r.StatusCode, r.text)
	}
	later := 0
	for range 50 {
		s.overload()
		r := s.ask("GET", "/wr_check", "Cookie: "+waiting)
		if r.StatusCode != 200 || !strings.Contains(r.text, `"position":1`) {
			t.Fatalf("a visitor in line: %d %.200q", r.StatusCode, r.text)
		}
		later += retryAfterOf(t, r)
	}
	if later < 2*usual {
		t.Errorf("a visitor in line is asked to stay away for %d s in all, usually %d", later, usual)
	}
	room.Commands()
	s.overload()
	unknown := room.Cookie(identity.NewToken(), 0)
	for name, r := range map[string]reply{
		"a page":   s.ask("GET", "/", "Accept: text/html", "Cookie: "+unknown),
		"a script": s.ask("GET", "/", "Accept: application/json", "Cookie: "+unknown),
		"a poll":   s.ask("GET", "/wr_check", "Cookie: "+unknown),
	} {
		ownAnswer(t, r)
		if r.StatusCode != 503 || retryAfterOf(t, r) < 5 {
			t.Errorf("%s of an arrival: %d, Retry-After %s", name, r.StatusCode, r.Header.Get("Retry-After"))
		}
	}
	room.Do(func(r *roomtest.Room) { r.Line, r.Views = nil, make(map[queue.Token]queue.View) })
	s.overload()
	if r := s.ask("GET", "/"); r.StatusCode != 503 {
		t.Errorf("a first visit while there is room: %d", r.StatusCode)
	}
	if got := room.Commands(); len(got) != 0 {
		t.Errorf("the cluster was asked: %v", got)
	}
}

func retryAfterOf(t *testing.T, r reply) int {
	t.Helper()
	n, err := strconv.Atoi(r.Header.Get("Retry-After"))
	if err != nil {
		t.Errorf("Retry-After: %v", err)
	}
	return n
}

// When requests have been parked for long, a share of those who are new is told to come later.
func TestLobbyShedsNewcomers(t *testing.T) {
	room := roomtest.New(t, 1)
	room.Active(t)
	s := serve(t, room, newSite(t, nil).URL, func(c *Config) { c.Gate.Now, c.Gate.Random = hurried(), func() float64 { return 0 } })
	for range 20 {
		s.first().Gate.Crowded(time.Second)
	}
	if r := s.ask("GET", "/"); r.StatusCode != 503 || r.ours() != "" || r.Header.Get("Retry-After") == "" {
		t.Errorf("a newcomer: got %d, cookie %q", r.StatusCode, r.ours())
	}
	_, waiting := room.Queued(t)
	if r := s.ask("GET", "/wr_check", "Cookie: "+waiting); r.StatusCode != 200 {
		t.Errorf("who has a place: got %d", r.StatusCode)
	}
}
