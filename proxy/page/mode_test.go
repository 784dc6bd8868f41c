package page

import (
	"bufio"
	"encoding/json"
	"io"
	"log/slog"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/proxy/roomtest"
	"github.com/openwaitingroom/owr/proxy/via"
	"github.com/openwaitingroom/owr/queue"
)

// A front is a gate with its pages. name is that of the room; empty: the cluster has none yet.
type front struct {
	t testing.TB
	*Set
	gate *gate.Gate
	http.Header
}

func newFront(t testing.TB, room *roomtest.TableRoom, name string) *front {
	t.Helper()
	g, err := gate.New(gate.Config{
		Room: room, Cluster: room.Room, Name: name, CookieName: "wr_token", CookieSameSite: gate.SameSiteLax, CookiePartitioned: gate.PartitionedAuto,
		HTTPS: gate.HTTPSAuto, Preflight: gate.PreflightPass, Bind: gate.BindOff, DecisionTimeout: time.Second,
	}, slog.Default(), prometheus.NewRegistry())
	if err != nil {
		t.Fatal(err)
	}
	o, err := New(Config{MainURL: "/", FrameAncestors: "'self'", QueueMode: ModeRedirect, QueueStatus: 503, PollMin: 2 * time.Second, PollMax: 30 * time.Second}, room, g)
	if err != nil {
		t.Fatal(err)
	}
	return &front{t: t, Set: o, gate: g}
}

// An answered is an answer as its client reads it. nil stands for the site's.
type answered struct {
	*http.Response
	text string
	json map[string]any
}

// ask returns the answer to a GET, or nil if the request goes on to the site.
func (f *front) ask(target, accept, cookie string) *answered {
	f.t.Helper()
	lines := []string{accept}
	if cookie != "" {
		lines = append(lines, "Cookie: "+cookie)
	}
	h, from := &http1.Head{}, &via.Sender{}
	if r := h.ReadRaw([]byte(roomtest.Request("GET", target, "", lines...)), gate.LongestTarget); r != nil {
		f.t.Fatal(r)
	}
	v := f.gate.Decide(f.t.Context(), h, from, false)
	f.gate.Conclude(h, from, &v)
	a := Answer{}
	switch {
	case string(h.Path) == gate.PathCheck:
		a = f.Poll(h, &v)
	case v.Outcome == gate.LetIn:
		return nil
	default:
		a = f.Hold(h, &v, from)
	}
	return f.read(&a)
}

func (f *front) read(a *Answer) *answered {
	f.t.Helper()
	r, err := http.ReadResponse(bufio.NewReader(strings.NewReader(string(f.Append(nil, a, via.Scope{})))), nil)
	if err != nil {
		f.t.Fatal(err)
	}
	text, err := io.ReadAll(r.Body)
	if err != nil {
		f.t.Fatal(err)
	}
	out := &answered{r, string(text), nil}
	if strings.Contains(r.Header.Get("Content-Type"), "json") {
		if err := json.Unmarshal(text, &out.json); err != nil {
			f.t.Fatalf("%v in %s", err, text)
		}
	}
	return out
}

// modeAnswers has the answers to a page, a program and a poll of version 2. The rows are those of
// roomtest.States. site: the site's answer. line: sent to the line. turn: sent to the page. place,
// held: the place, and whether the line moves. The others are 503 with that word.
var modeAnswers = map[queue.Mode][]string{
	queue.ModeNormal:      {"site site turn", "site site turn", "line line place", "line line place", "line line place"},
	queue.ModeHold:        {"site site turn", "site site turn", "line line held", "line line held", "line line held"},
	queue.ModePause:       {"paused paused paused", "paused paused paused", "line line held", "line line held", "line line held"},
	queue.ModeDrain:       {"site site turn", "site site turn", "line line place", "line line place", "draining draining draining"},
	queue.ModeReject:      slices.Repeat([]string{"closed closed closed"}, 5),
	queue.ModePassthrough: slices.Repeat([]string{"site site turn"}, 5),
	queue.ModeSuspended:   slices.Repeat([]string{"site site turn"}, 5),
	queue.ModeShadow:      slices.Repeat([]string{"site site turn"}, 5),
}

// wordFor returns which word of modeAnswers an answer is.
func wordFor(t testing.TB, a *answered) string {
	t.Helper()
	if a == nil {
		return "site"
	}
	status := a.Header.Get("X-WR-Status")
	if a.Header.Get("X-WR-Room") != "sale" {
		t.Errorf("%d names the room %q", a.StatusCode, a.Header.Get("X-WR-Room"))
	}
	place, _ := a.json["position"].(float64)
	if got := a.Header.Get("X-WR-Position"); a.json != nil && place > 0 && got != strconv.Itoa(int(place)) {
		t.Errorf("place %v, X-WR-Position %q", place, got)
	}
	location := a.Header.Get("Location")
	switch {
	case a.StatusCode == 302 && location == "/sale":
		return "turn"
	case a.StatusCode == 302 && strings.HasPrefix(location, "/queue.html?r=/sale&") && strings.Contains(location+"&", "&room=sale&") && status == "waiting",
		a.StatusCode == 429 && place >= 1 && a.json["code"] == "queued" && a.json["room"] == "sale":
		return "line"
	case a.StatusCode == 200 && place >= 1 && a.json["ahead"] == place-1 && a.json["status"] == "waiting" && status == "waiting":
		return map[any]string{true: "held", false: "place"}[a.json["held"]]
	case a.StatusCode != 503, a.json != nil && a.json["status"] != status && a.json["code"] != status, a.Header.Get("Retry-After") == "":
		return "something else"
	case status == "closed" && (a.Header.Get("Retry-After") != "60" || strings.Contains(a.text, "http-equiv")):
		return "closed, and asked again"
	}
	return status
}

func TestEveryModeForEveryVisitor(t *testing.T) {
	for mode, rows := range modeAnswers {
		room, cookies := roomtest.Crowd(t)
		f := newFront(t, room, "sale")
		room.Switch(mode)
		for i, row := range rows {
			state := roomtest.States[i]
			for k, want := range strings.Fields(row) {
				target, accept := "/sale", [...]string{roomtest.BrowserAccept, "Accept: application/json", "Accept: */*"}[k]
				if k == 2 {
					target = "/wr_check?v=2&r=%2Fsale"
				}
				a := f.ask(target, accept, cookies[state][k])
				if got := wordFor(t, a); got != want {
					t.Errorf("%s, %s, %s: got %s, want %s: %+v", mode, state, accept, got, want, a.Header)
				}
				if a != nil && a.json["v"] != nil && a.json["mode"] != mode.String() {
					t.Errorf("%s: the poll says %v", mode, a.json["mode"])
				}
			}
		}
	}
}

// Below feature level 5 the answers are those of before: no line about rooms, no word of the mode,
// and polls of one version.
func TestWithoutRooms(t *testing.T) {
	room, cookies := roomtest.Crowd(t)
	f := newFront(t, room, "")
	for _, target := range []string{"/sale", "/wr_check?v=2&claim=0&r=%2Fsale"} {
		for _, accept := range []string{roomtest.BrowserAccept, "Accept: application/json"} {
			a := f.ask(target, accept, cookies[roomtest.InLine][0])
			for _, name := range []string{"X-Wr-Room", "X-Wr-Status", "X-Wr-Position"} {
				if a.Header[name] != nil {
					t.Errorf("%s: %s: %s", target, name, a.Header[name])
				}
			}
			if strings.Contains(a.Header.Get("Location")+a.text, "room") || a.json["v"] != nil || a.json["code"] != nil {
				t.Errorf("%s: got %s%.200q", target, a.Header.Get("Location"), a.text)
			}
		}
	}
	if a := f.ask("/wr_check?v=2&claim=0", "Accept: */*", cookies[roomtest.Called][0]); a.StatusCode != 302 {
		t.Errorf("a poll with claim=0 takes no slot: got %d %.200q", a.StatusCode, a.text)
	}
}

// Programs that know version 1 hear none of the words that came with modes.
func TestModesInVersion1(t *testing.T) {
	room, cookies := roomtest.Crowd(t)
	f := newFront(t, room, "sale")
	for mode, want := range map[queue.Mode]string{queue.ModePause: "error", queue.ModeReject: "error", queue.ModeHold: "waiting", queue.ModeDrain: "waiting"} {
		room.Switch(mode)
		state := roomtest.Inside
		if want == "waiting" {
			state = roomtest.InLine
		}
		a := f.ask("/wr_check", "Accept: */*", cookies[state][0])
		if a.json["status"] != want || a.json["mode"] != nil || a.json["held"] != nil {
			t.Errorf("%s: got %.200q", mode, a.text)
		}
	}
}

// Somebody who sends a form is told that it has not arrived, and a program's status of a closed
// room is the one that was set.
func TestAFormToAClosedSite(t *testing.T) {
	room, _ := roomtest.Crowd(t)
	f := newFront(t, room, "sale")
	f.cfg.RejectStatus = 410
	h := &http1.Head{}
	if r := h.ReadRaw([]byte(roomtest.Request("POST", "/pay", "", roomtest.FormType, roomtest.BrowserAccept)), gate.LongestTarget); r != nil {
		t.Fatal(r)
	}
	a := f.Hold(h, &gate.Verdict{Outcome: gate.Closed}, &via.Sender{})
	if got := f.read(&a); got.StatusCode != 410 || !strings.Contains(got.text, "What you sent has not reached the site") || !strings.Contains(got.text, "Please come back later") {
		t.Errorf("got %d %.200q", got.StatusCode, got.text)
	}
}

// A line that the site's state holds is said to stand still, and so is one that an operator holds.
func TestAHeldLineStandsStill(t *testing.T) {
	room, cookies := roomtest.Crowd(t)
	f := newFront(t, room, "sale")
	room.Apply(queue.KindDown, queue.Token{})
	a := f.ask("/sale", roomtest.BrowserAccept, cookies[roomtest.InLine][0])
	if !strings.Contains(a.Header.Get("Location"), "&s=still") {
		t.Errorf("sent to %s", a.Header.Get("Location"))
	}
	if a = f.ask("/sale", "Accept: application/json", cookies[roomtest.InLine][0]); !strings.Contains(a.text, standsStill) {
		t.Errorf("got %.200q", a.text)
	}
}

// The page of a room polls as that room's, in the language of its visitor.
func TestPageInARoom(t *testing.T) {
	room, _ := roomtest.Crowd(t)
	f := newFront(t, room, "sale")
	look := func(target string) string {
		h := &http1.Head{}
		if r := h.ReadRaw([]byte("GET "+target+" HTTP/1.1\r\nHost: a\r\nAccept-Language: de\r\n\r\n"), gate.LongestTarget); r != nil {
			t.Fatal(r)
		}
		a := f.Queue(h, &via.Sender{})
		return string(a.Body)
	}
	text := look("/queue.html?r=/x&p=7&s=in")
	for _, part := range []string{`<html lang="de" dir="ltr">`, `data-room="sale"`, `data-place="7"`, "6</bdi> Personen vor Ihnen", `href="/queue.html?r=/x&amp;p=7&amp;s=in&amp;room=sale&amp;still=1"`} {
		if !strings.Contains(text, part) {
			t.Errorf("the page does not have %q", part)
		}
	}
	if text = look("/queue.html?r=/x&p=7&s=in&still=1"); strings.Contains(text, "http-equiv") || !strings.Contains(text, `href="/x"`) {
		t.Error("the page that stays still refreshes itself, or has no way back")
	}
}
