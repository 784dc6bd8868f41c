package proxy

import (
	"testing"

	"github.com/openwaitingroom/owr/proxy/roomtest"
)

// Every driver counts a request once, with its version, its answer and its bytes.
func TestRequestsAreCounted(t *testing.T) {
	for name, change := range map[string]func(*Config){"loops": nil, "goroutines": withoutLoops} {
		t.Run(name, func(t *testing.T) { requestsAreCounted(t, change) })
	}
}

func requestsAreCounted(t *testing.T, change func(*Config)) {
	room := roomtest.New(t, 10)
	s := serve(t, room, newSite(t, nil).URL, change)
	_, cookie := room.Active(t)
	ask := func(method, path string, lines ...string) int {
		return s.askBody(method, path, map[string]string{"POST": "abc"}[method], lines...).StatusCode
	}
	for _, r := range []struct {
		method, path string
		want         int
	}{
		{"GET", "/", 200},
		{"POST", "/", 200},
		{"GET", "/wr_check", 302},
		{"GET", "/wr_healthcheck", 200},
	} {
		if got := ask(r.method, r.path, "Cookie: "+cookie); got != r.want {
			t.Errorf("%s %s: got %d, want %d", r.method, r.path, got, r.want)
		}
	}
	for _, m := range []struct {
		name   string
		labels []string
		want   float64
	}{
		{"owr_http_requests_total", []string{"origin", "2xx"}, 2},
		{"owr_http_requests_total", []string{"owr", "2xx"}, 1},
		{"owr_http_requests_total", []string{"owr", "3xx"}, 1},
		{"owr_origin_responses_total", []string{"2xx"}, 2},
		{"owr_http_protocol_total", []string{"1.1"}, 4},
		{"owr_polls_total", []string{"called"}, 1},
		{"owr_polls_total", nil, 1},
	} {
		eventually(t, m.name, func() bool { return s.metric(m.name, m.labels...) == m.want })
	}
	for _, side := range []string{"client", "origin"} {
		for _, direction := range []string{"in", "out"} {
			if got := s.metric("owr_bytes_total", side, direction); got < 100 || got > 10_000 {
				t.Errorf("%v bytes %s from or to the %s", got, direction, side)
			}
		}
	}
}
