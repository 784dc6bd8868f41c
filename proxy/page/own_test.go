package page

import (
	"fmt"
	"html"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/proxy/roomtest"
	"github.com/openwaitingroom/owr/proxy/via"
	"github.com/openwaitingroom/owr/queue"
)

// newOwnFront has a page of the operator's own at the address asked for.
func newOwnFront(t *testing.T, room *roomtest.TableRoom, source string) *front {
	t.Helper()
	f := newFront(t, room, "sale")
	f.cfg.QueueMode, f.cfg.Template = ModeInline, &Template{}
	if errs := f.cfg.Template.Use(source); errs != nil {
		t.Fatal(errs[0])
	}
	return f
}

// A visitor that is not let in sees the operator's page, and it says why.
func TestOwnPageInEveryMode(t *testing.T) {
	for mode, want := range map[queue.Mode]string{
		queue.ModeNormal: "site site waiting waiting waiting", queue.ModeHold: "site site waiting waiting waiting",
		queue.ModePause: "paused paused waiting waiting waiting", queue.ModeDrain: "site site waiting waiting draining",
		queue.ModeReject: "closed closed closed closed closed",
	} {
		room, cookies := roomtest.Crowd(t)
		f := newOwnFront(t, room, "{{status}}{{{refresh}}}")
		room.Switch(mode)
		var got []string
		for _, state := range roomtest.States {
			a, word := f.ask("/sale", roomtest.BrowserAccept, cookies[state][0]), "site"
			if a != nil {
				word, _, _ = strings.Cut(a.text, "<")
				if refreshes := strings.Contains(a.text, `;url=/sale"></noscript>`); a.StatusCode != 503 || refreshes == (word == "closed") || (a.Header["Refresh"] != nil) != refreshes {
					t.Errorf("%s, %s: %d %.200q, Refresh: %s", mode, state, a.StatusCode, a.text, a.Header["Refresh"])
				}
			}
			got = append(got, word)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %s, want %s", mode, got, want)
		}
	}
}

// The same for outcomes that no mode brings.
func TestOwnPageForEveryOutcome(t *testing.T) {
	room, _ := roomtest.Crowd(t)
	f := newOwnFront(t, room, "OWN {{status}} {{queueIsFull}} {{returnUrl}}")
	get, form := "GET", []string{roomtest.BrowserAccept}
	for _, c := range []struct {
		verdict gate.Verdict
		method  string
		want    string // empty: a page of owr's
	}{
		{gate.Verdict{Outcome: gate.Full}, get, "OWN full true /a?b=1"},
		{gate.Verdict{Outcome: gate.Shed}, get, "OWN error false /a?b=1"},
		{gate.Verdict{Outcome: gate.Failed}, get, "OWN error false /a?b=1"},
		{gate.Verdict{Outcome: gate.Limited}, get, "OWN limited false /a?b=1"},
		{gate.Verdict{Outcome: gate.Withheld}, get, ""}, // a page in a frame needs a window of its own
		{gate.Verdict{Outcome: gate.Resent}, get, ""},
		{gate.Verdict{Outcome: gate.Waits}, "POST", ""},
		{gate.Verdict{Outcome: gate.Closed}, "POST", ""},
	} {
		lines := form
		if c.method == "POST" {
			lines = append(slices.Clone(form), roomtest.FormType)
		}
		h := &http1.Head{}
		if r := h.ReadRaw([]byte(roomtest.Request(c.method, "/a?b=1", "", lines...)), gate.LongestTarget); r != nil {
			t.Fatal(r)
		}
		a := f.Hold(h, &c.verdict, &via.Sender{})
		got, _, _ := strings.Cut(string(a.Body), "<img")
		if own := strings.HasPrefix(got, "OWN"); own != (c.want != "") || own && got != c.want {
			t.Errorf("%s, %s: got %.200s, want %q", c.verdict.Outcome, c.method, got, c.want)
		}
	}
	if a := f.SiteError(Asker{page: true, words: f.languages.For(nil, nil)}, 502, nil, false); strings.Contains(string(a.Body), "OWN") {
		t.Errorf("the site does not answer, and the operator's page says %.200q", a.Body)
	}
}

// A page that was made for another room does not ask for the place. So the answer has the browser
// ask again, and take a place at once. A page that asks is left alone.
func TestOwnPageThatNeverAsks(t *testing.T) {
	room, cookies := roomtest.Crowd(t)
	for _, c := range []struct {
		source string
		asks   bool
	}{
		{"<p>{{waitTimeFormatted}}", false},
		{"{{{refresh}}}<p>", false}, // it is for browsers without scripts alone
		{`<script>fetch("/wr_check")</script>`, true},
	} {
		f := newOwnFront(t, room, c.source)
		for _, cookie := range []string{"", cookies[roomtest.InLine][0]} {
			a := f.ask("/sale?a=1", roomtest.BrowserAccept, cookie)
			picture := strings.HasSuffix(a.text, `<img src="/wr_check?v=2&amp;claim=0&amp;room=sale" alt="" width="1" height="1" hidden>`)
			if got := a.Header.Get("Refresh") == "20;url=/sale?a=1"; got == c.asks || picture != (!c.asks && cookie == "") {
				t.Errorf("%s with cookie %q: Refresh %q, %.200q", c.source, cookie, a.Header.Get("Refresh"), a.text)
			}
		}
		if a := f.ask("/queue.html?r=/sale&still=1", roomtest.BrowserAccept, cookies[roomtest.InLine][0]); a == nil || a.Header["Refresh"] != nil || strings.Contains(a.text, "http-equiv") {
			t.Errorf("%s: the page that stays still asks again: %+v", c.source, a)
		}
	}
}

// At /queue.html the page shows the place that the visitor has now, not that of the address, and
// none to a visitor who has none.
func TestOwnPageBehindARedirect(t *testing.T) {
	room, cookies := roomtest.Crowd(t)
	f := newOwnFront(t, room, "{{position}} {{ref}} {{returnUrl}} {{queueAll}}")
	room.Switch(queue.ModeHold)
	seen := func(cookie string) string {
		h := &http1.Head{}
		if r := h.ReadRaw([]byte(roomtest.Request("GET", "/queue.html?r=/shop&p=77&room=sale", "", "Cookie: "+cookie)), gate.LongestTarget); r != nil {
			t.Fatal(r)
		}
		before := room.Asks()
		a := f.Queue(h, &via.Sender{})
		if room.Asks() != before {
			t.Error("to show the page is a sign of life")
		}
		text, _, _ := strings.Cut(string(a.Body), "<img")
		return text
	}
	if got := seen(cookies[roomtest.InLine][0]); !regexp.MustCompile(`^[1-9] [0-9A-Z]{4}-[0-9A-Z]{4} /shop true$`).MatchString(got) {
		t.Errorf("a visitor in line sees %q", got)
	}
	if got := seen(""); got != "0  /shop false" {
		t.Errorf("a visitor without a cookie sees %q", got)
	}
}

// A page that cannot be used changes nothing, and the reasons have their places.
func TestOwnPageThatCannotBeUsed(t *testing.T) {
	room, cookies := roomtest.Crowd(t)
	f := newOwnFront(t, room, "first")
	sum := f.cfg.Template.Sum()
	for source, want := range map[string]string{
		"second\n{{#queueIsFull}}": "2:1: the section {{#queueIsFull}} has no end",
		"\n a\xe4":                 "2:3: this is not UTF-8, the encoding of all pages",
	} {
		if errs := f.cfg.Template.Use(source); len(errs) != 1 || errs[0].Error() != want {
			t.Errorf("%q: %v", source, errs)
		}
		if a := f.ask("/sale", roomtest.BrowserAccept, cookies[roomtest.InLine][0]); a.text != "first" || f.cfg.Template.Sum() != sum {
			t.Errorf("%q is what visitors see: %.200q", source, a.text)
		}
	}
	f.cfg.Template = &Template{}
	if a := f.ask("/sale", roomtest.BrowserAccept, cookies[roomtest.InLine][0]); !strings.Contains(a.text, `id="room"`) || f.cfg.Template.Sum() != "" {
		t.Errorf("without a page of the operator's, visitors see %.200s", a.text)
	}
}

// Each status can be previewed, and has the values that its visitors get.
func TestPreview(t *testing.T) {
	for status, want := range map[string]string{
		"": "412 5 0 fifo", "full": "0 0 0 fifo", "released": "0 0 90 fifo", "closed": "0 0 0 reject",
	} {
		body, policy, errs := (&Sample{Status: status}).Preview("<script>var w = {{waitTime}}</script>{{position}} {{waitTime}} {{claimSecondsLeft}} {{queueingMethod}}")
		_, text, _ := strings.Cut(string(body), "</script>")
		nonce := regexp.MustCompile(`nonce="(\w+)"`).FindStringSubmatch(string(body))
		if errs != nil || text != want || len(nonce) != 2 || !strings.Contains(policy, "'nonce-"+nonce[1]+"'") {
			t.Errorf("%q: %v, %s, policy %s; want %s", status, errs, body, policy, want)
		}
	}
	for _, status := range SampleStatuses {
		s := Sample{Status: status, Language: "ar"}
		if body, _, errs := s.Preview("{{status}} {{dir}}"); s.Check() != nil || errs != nil || string(body) != status+" rtl" {
			t.Errorf("%s: %v, %s", status, errs, body)
		}
	}
	if err := (&Sample{Status: "inside"}).Check(); err == nil || !strings.Contains(err.Error(), `"inside" is not one of waiting, `) {
		t.Errorf("got %v", err)
	}
}

// The page of docs has every variable, with its type.
func TestVariablesAreDocumented(t *testing.T) {
	source, err := os.ReadFile("variables.go")
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile("../../docs/pages.md")
	if err != nil {
		t.Fatal(err)
	}
	documented := map[string]string{}
	for _, row := range regexp.MustCompile("(?m)^\\| (`[^|]+`) \\| (text|number|true or false) \\|").FindAllStringSubmatch(string(text), -1) {
		for _, name := range regexp.MustCompile("`(\\w+)`").FindAllStringSubmatch(row[1], -1) {
			documented[name[1]] = row[2]
		}
	}
	for _, line := range regexp.MustCompile(`(?m)^\tcase "(.*)":$`).FindAllStringSubmatch(string(source), -1) {
		for name := range strings.SplitSeq(line[1], `", "`) {
			kind := map[string]string{"string": "text", "int": "number", "bool": "true or false"}[fmt.Sprintf("%T", newExample().variables.Value(name))]
			if documented[name] != kind {
				t.Errorf("docs/pages.md has %q as %q, and it is %q", name, documented[name], kind)
			}
			delete(documented, name)
		}
	}
	for name := range documented {
		t.Errorf("docs/pages.md has %q, and there is no such variable", name)
	}
}

// The examples of the page can be used as they are.
func TestDocumentedPagesCompile(t *testing.T) {
	text, err := os.ReadFile("../../docs/pages.md")
	if err != nil {
		t.Fatal(err)
	}
	examples := regexp.MustCompile("(?s)```html\n(.*?)```").FindAllStringSubmatch(string(text), -1)
	for _, example := range examples {
		if _, _, errs := (&Sample{Message: html.EscapeString("hi")}).Preview(example[1]); errs != nil {
			t.Errorf("%v in\n%s", errs[0], example[1])
		}
	}
	if len(examples) < 2 {
		t.Errorf("docs/pages.md has %d examples", len(examples))
	}
}

// A page with marks stands for the waiting page alone, and not for the one that sends a request
// again.
func TestMarkedPageIsTheWaitingPageAlone(t *testing.T) {
	room, cookies := roomtest.Crowd(t)
	f := newFront(t, room, "sale")
	f.cfg.QueueMode = ModeInline
	var err error
	if f.marked, err = newMarkedPage([]byte("MARKED {{wr:position}}")); err != nil {
		t.Fatal(err)
	}
	if a := f.ask("/sale", roomtest.BrowserAccept, cookies[roomtest.InLine][0]); !strings.HasPrefix(a.text, "MARKED ") {
		t.Errorf("got %.200s", a.text)
	}
	h := &http1.Head{}
	if r := h.ReadRaw([]byte(roomtest.Request("POST", "/pay", "", roomtest.FormType)), gate.LongestTarget); r != nil {
		t.Fatal(r)
	}
	if a := f.FormAgain(h, []byte("card=1"), "wr_token"); !strings.Contains(string(a.Body), `name="card" value="1"`) {
		t.Errorf("a form that has to be sent again is lost: %.200s", a.Body)
	}
}
