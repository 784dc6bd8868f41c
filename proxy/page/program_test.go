package page

import (
	"slices"
	"testing"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/proxy/lang"
	"github.com/openwaitingroom/owr/proxy/roomtest"
	"github.com/openwaitingroom/owr/proxy/via"
	"github.com/openwaitingroom/owr/queue"
)

// A program is told in a word why it has to wait. For one that knows Cloudflare's object, waiting
// is no error; a request that is wrong in itself is one to everybody.
func TestWhatProgramsAreTold(t *testing.T) {
	room, _ := roomtest.Crowd(t)
	h := &http1.Head{}
	if r := h.ReadRaw([]byte(roomtest.Request("GET", "/api", "", "Accept: application/json")), gate.LongestTarget); r != nil {
		t.Fatal(r)
	}
	for _, c := range []struct {
		gate.Outcome
		code       string
		status     int
		cloudflare int // the status there; 0: as for all others, and without the object
	}{
		{gate.Waits, "queued", 429, 200},
		{gate.Works, "queued", 429, 200},
		{gate.Withheld, "queued", 429, 200},
		{gate.Full, "full", 503, 200},
		{gate.Draining, "draining", 503, 200},
		{gate.Closed, "closed", 503, 200},
		{gate.Paused, "paused", 503, 200},
		{gate.Failed, "unavailable", 503, 200},
		{gate.Shed, "unavailable", 503, 200},
		{gate.Limited, "limited", 429, 0},
		{gate.Ambiguous, "ambiguous", 400, 0},
	} {
		for _, json := range []string{JSONOwn, JSONCloudflare} {
			f := newFront(t, room, "sale")
			f.cfg.JSON, f.cfg.QueueStatus = json, 200
			a := f.Hold(h, &gate.Verdict{Outcome: c.Outcome, Mode: queue.ModeNormal, Holding: gate.HoldsPlace}, &via.Sender{})
			got, status, kind := f.read(&a), c.status, typeProblem
			object, has := got.json["cfWaitingRoom"].(map[string]any)
			wants := json == JSONCloudflare && c.cloudflare != 0
			if wants {
				status, kind = c.cloudflare, typeJSON
			}
			if got.StatusCode != status || got.Header.Get("Content-Type") != kind || got.json["code"] != c.code || got.json["room"] != "sale" || got.json["status"] != float64(status) {
				t.Errorf("%s, %s: got %d %s %.200q", c.Outcome, json, got.StatusCode, got.Header.Get("Content-Type"), got.text)
			}
			if has != wants || has && (len(object) != len(cloudflareNames) || object["inWaitingRoom"] != true || object["queueIsFull"] != (c.Outcome == gate.Full)) {
				t.Errorf("%s, %s: Cloudflare's object: got %v", c.Outcome, json, object)
			}
		}
	}
}

// The status that a closed room was given holds for all programs, and what is for people is in
// their language.
func TestACloudflareRoomThatIsClosed(t *testing.T) {
	room, _ := roomtest.Crowd(t)
	f := newFront(t, room, "sale")
	f.cfg.JSON, f.cfg.QueueStatus, f.cfg.RejectStatus = JSONCloudflare, 200, 410
	room.Switch(queue.ModeReject)
	a := f.ask("/api", "Accept: application/json\r\nAccept-Language: de-AT", "")
	object, _ := a.json["cfWaitingRoom"].(map[string]any)
	if a.StatusCode != 410 || object["waitTimeFormatted"] != lang.Of("de").Text("unavailable") {
		t.Errorf("got %d %.200q", a.StatusCode, a.text)
	}
}

func TestOriginsThatMayRead(t *testing.T) {
	const app, other = "https://app.example", "https://b.example"
	for _, c := range []struct {
		name        string
		cors        CORS
		from        string // empty: there is no Origin
		reader      string
		credentials string
	}{
		{"nobody", CORS{}, app, "", ""},
		{"one of them", CORS{[]string{other, app}, true}, app, app, "true"},
		{"without cookies", CORS{[]string{app}, false}, app, app, ""},
		{"anybody", CORS{[]string{"*"}, false}, app, "*", ""},
		{"another one", CORS{[]string{app}, true}, other, "", ""},
		{"another port", CORS{[]string{app}, true}, app + ":8443", "", ""},
		{"a longer name", CORS{[]string{app}, true}, app + ".evil.example", "", ""},
		{"a sandbox", CORS{[]string{app}, true}, "null", "", ""},
		{"no origin", CORS{[]string{"*"}, false}, "", "", ""},
	} {
		room, cookies := roomtest.Crowd(t)
		f := newFront(t, room, "sale")
		f.cfg.CORS = c.cors
		line := "X-A: b"
		if c.from != "" {
			line = "Origin: " + c.from
		}
		for _, target := range []string{"/api", "/wr_check?v=2"} {
			h := f.ask(target, "Accept: application/json\r\n"+line, cookies[roomtest.InLine][0]).Header
			if h.Get("Access-Control-Allow-Origin") != c.reader || h.Get("Access-Control-Allow-Credentials") != c.credentials ||
				(h.Get("Access-Control-Expose-Headers") != "") != (c.reader != "") || slices.Contains(h.Values("Vary"), "Origin") != (len(c.cors.Origins) > 0) {
				t.Errorf("%s, %s: got %v", c.name, target, h)
			}
		}
	}
}
