package proxy

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	cdppage "github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"github.com/openwaitingroom/owr/proxy/identity"
	"github.com/openwaitingroom/owr/proxy/page"
	"github.com/openwaitingroom/owr/proxy/roomtest"
	"github.com/openwaitingroom/owr/queue"
)

// addScript has the tab run a script before those of each page.
func addScript(source string) func(context.Context, *chromedp.Target) error {
	return func(ctx context.Context, tab *chromedp.Target) error {
		_, err := cdp.Call(ctx, tab, cdppage.AddScriptToEvaluateOnNewDocument, cdppage.AddScriptToEvaluateOnNewDocumentParams{Source: source})
		return err
	}
}

// media has the tab report these preferences of its user.
func (b tab) media(features ...string) {
	b.t.Helper()
	params := emulation.SetEmulatedMediaParams{}
	for _, feature := range features {
		name, value, _ := strings.Cut(feature, ": ")
		params.Features = append(params.Features, &emulation.MediaFeature{Name: name, Value: value})
	}
	b.do(command(emulation.SetEmulatedMedia, params))
}

// lowContrast names the texts and controls that stand out too little (WCAG 2.2, 1.4.3 and 1.4.11).
const lowContrast = `(function () {
  function channel(v) { v /= 255; return v <= 0.04045 ? v / 12.92 : Math.pow((v + 0.055) / 1.055, 2.4); }
  function parse(text) { var m = text.match(/[\d.]+/g).map(Number); return m.length < 4 ? m.concat(1) : m; }
  function luminance(c) { return 0.2126 * channel(c[0]) + 0.7152 * channel(c[1]) + 0.0722 * channel(c[2]); }
  function ground(e) {
    for (; e; e = e.parentElement) {
      var c = parse(getComputedStyle(e).backgroundColor);
      if (c[3] === 1) { return c; }
    }
    return [255, 255, 255, 1];
  }
  function ratio(a, b) { var x = luminance(a) + 0.05, y = luminance(b) + 0.05; return Math.max(x, y) / Math.min(x, y); }
  var wrong = [];
  [].forEach.call(document.querySelectorAll("main *"), function (e) {
    var style = getComputedStyle(e), own = [].some.call(e.childNodes, function (n) { return n.nodeType === 3 && n.textContent.trim(); });
    if (!e.getClientRects().length || e.id === "said") { return; }
    var large = parseFloat(style.fontSize) >= 24 || parseFloat(style.fontSize) >= 18.66 && Number(style.fontWeight) >= 700;
    if (own && ratio(parse(style.color), ground(e)) < (large ? 3 : 4.5)) { wrong.push((e.id || e.className || e.tagName) + " " + ratio(parse(style.color), ground(e)).toFixed(2)); }
    if (e.tagName === "BUTTON" && parseFloat(style.borderTopWidth) > 0 && ratio(parse(style.borderTopColor), ground(e.parentElement)) < 3) { wrong.push("border of " + e.id); }
  });
  return wrong.join("; ");
})()`

// onTheWay focuses one control after another, as the Tab key does, and names those whose focus
// cannot be seen or that lie outside the window.
const onTheWay = `(function () {
  var names = [], controls = [].filter.call(document.querySelectorAll("a[href], button"), function (e) { return e.getClientRects().length; });
  controls.forEach(function (e) {
    e.focus({ focusVisible: true });
    var style = getComputedStyle(e), r = e.getBoundingClientRect(), seen = style.outlineStyle !== "none" && parseFloat(style.outlineWidth) >= 2;
    names.push((document.activeElement === e && seen && e.tabIndex === 0 ? "" : "not ") + (e.id || e.textContent) + (r.width >= 24 && r.height >= 24 ? "" : " small"));
  });
  return names.join(", ");
})()`

// The waiting page can be read and used by everybody: in light and in dark, with forced colors,
// with the keyboard alone, at 400 % and without motion.
func TestEverybodyCanUseThePage(t *testing.T) {
	t.Parallel()
	plainOnly(t) // the browser does not know the certificate
	b := openTab(t)
	room := roomtest.New(t, 0)
	room.Called = 60
	s := serve(t, room, newSite(t, nil).URL, func(c *Config) { c.Gate.Name, c.Page.QueueMode = "default", page.ModeInline })
	token := identity.NewToken()
	room.Set(token, queue.View{State: queue.Queued, Position: 412, Present: 411})
	b.wear(s, room.Cookie(token, 50))
	b.do(chromedp.EmulateViewport(768, 900))
	for _, scheme := range []string{"light", "dark"} {
		for _, query := range []string{"", "?lang=ar"} {
			b.media("prefers-color-scheme: "+scheme, "prefers-reduced-motion: reduce")
			b.do(chromedp.Navigate("http://" + s.addr + "/shop" + query))
			b.shows("its place", textOf("number"), "412")
			if got := b.says(lowContrast); got != "" {
				t.Errorf("%s%s: %s", scheme, query, got)
			}
			if got := b.says(`String(document.getAnimations().filter(function (a) { return a.playState === "running" && a.effect.getTiming().iterations === Infinity; }).length)`); got != "0" {
				t.Errorf("%s: %s things move for ever", scheme, got)
			}
		}
	}
	b.do(command(emulation.SetFocusEmulationEnabled, emulation.SetFocusEmulationEnabledParams{Enabled: true}))
	if got := b.says(onTheWay); strings.Contains(got, "not ") || strings.Contains(got, "small") || !strings.Contains(got, "notify") || !strings.Contains(got, "freeze") {
		t.Errorf("with the keyboard: %s", got)
	}
	b.media("forced-colors: active")
	if got := b.says(`getComputedStyle(document.getElementById("notify")).borderTopStyle`); got != "solid" {
		t.Errorf("with forced colors a button has the border %q", got)
	}
	b.do(chromedp.EmulateViewport(320, 256)) // 1280 by 1024 at 400 %
	if got := b.says(`String(document.documentElement.scrollWidth)`); got != "320" {
		t.Errorf("at 400 %% the page is %s wide", got)
	}
	before := b.says(textOf("number"))
	b.do(chromedp.Evaluate[chromedp.Void](`document.getElementById("freeze").click()`))
	room.Set(token, queue.View{State: queue.Queued, Position: 300, Present: 299})
	polls := func() float64 { return s.metric("owr_decisions_total", "queued") }
	asked := polls()
	b.do(chromedp.Evaluate[chromedp.Void](`window.dispatchEvent(new Event("online"))`))
	eventuallyInBrowser(t, "it asks twice, so that it has heard the first answer", func() bool { return polls() >= asked+2 })
	if got := b.says(textOf("number")); got != before {
		t.Errorf("the text changes while its updates are paused: %s, then %s", before, got)
	}
	b.do(chromedp.Evaluate[chromedp.Void](`document.getElementById("freeze").click()`))
	b.shows("and goes on", textOf("number"), "300")
}

// unseen lets a test say whether somebody looks at the tab, and holds its event streams.
const unseen = `window.unseen = true; window.streams = [];
Object.defineProperty(document, "hidden", { get: function () { return window.unseen; } });
window.EventSource = function (url) { this.url = url; this.readyState = 1; this.on = {}; window.streams.push(this); };
window.EventSource.prototype = { addEventListener: function (kind, then) { this.on[kind] = then; }, close: function () { this.readyState = 2; } };
navigator.locks && Object.defineProperty(navigator, "locks", { value: undefined });`

// A slot is taken when the setting says so, and not before.
func TestWhenThePageGoesIn(t *testing.T) {
	t.Parallel()
	plainOnly(t) // the browser does not know the certificate
	for _, claim := range []string{page.ClaimVisible, page.ClaimAuto, page.ClaimButton} {
		t.Run(claim, func(t *testing.T) {
			t.Parallel()
			b := openTab(t)
			b.do(chromedp.Func(addScript(unseen)))
			room := roomtest.New(t, 0)
			room.Do(func(r *roomtest.Room) { r.Limit.QueueAbsent = 3 * time.Second }) // asks once a second
			site := newSite(t, nil)
			s := serve(t, room, site.URL, func(c *Config) { c.Gate.Name, c.Page.QueueMode, c.Page.Claim = "default", page.ModeInline, claim })
			token := identity.NewToken()
			room.Set(token, queue.View{State: queue.Queued, Position: 1})
			b.wear(s, room.Cookie(token, 50))
			b.do(chromedp.Navigate("http://" + s.addr + "/shop"))
			b.shows("its place", textOf("number"), "1")
			room.Set(token, queue.View{State: queue.Released, Ticket: 9, Seen: room.Now()})
			inside := func() bool { return room.Lookup(token).State == queue.Active }
			if claim == page.ClaimAuto {
				eventuallyInBrowser(t, "it goes in unseen", inside)
				return
			}
			b.shows("it is called", textOf("headline"), "It is your turn")
			if inside() {
				t.Fatal("nobody looks, and it has taken the slot")
			}
			b.do(chromedp.Evaluate[chromedp.Void](`window.unseen = false; document.dispatchEvent(new Event("visibilitychange"))`))
			if claim == page.ClaimButton {
				polls := func() float64 { return s.metric("owr_decisions_total", "released") }
				asked := polls()
				eventuallyInBrowser(t, "it asks twice", func() bool { return polls() >= asked+2 })
				if inside() {
					t.Fatal("nobody has pressed the button, and it has taken the slot")
				}
				b.do(chromedp.Evaluate[chromedp.Void](`document.querySelector("#do .button").click()`))
			}
			eventuallyInBrowser(t, "it goes in", inside)
		})
	}
}

// A page that comes back from the browser's memory asks at once, and so does one whose event stream
// is cut.
func TestThePageAsksAgain(t *testing.T) {
	t.Parallel()
	plainOnly(t) // the browser does not know the certificate
	b := openTab(t)
	b.do(chromedp.Func(addScript(strings.Replace(unseen, "unseen = true", "unseen = false", 1))))
	room := roomtest.New(t, 0)
	s := serve(t, room, newSite(t, nil).URL, func(c *Config) {
		c.Gate.Name, c.Page.QueueMode, c.Page.PollMin, c.Page.PollMax = "default", page.ModeInline, time.Minute, time.Minute
		c.Push.Max, c.Push.Within, c.Push.Pace = 10, 10, 5*time.Second
	})
	token := identity.NewToken()
	place := func(n int) { room.Set(token, queue.View{State: queue.Queued, Position: n, Present: n - 1}) }
	place(9)
	b.wear(s, room.Cookie(token, 50))
	b.do(chromedp.Navigate("http://" + s.addr + "/shop"))
	b.shows("its place", textOf("number"), "9")
	b.shows("its stream", `String(window.streams.length && window.streams[0].url)`, "/wr_events?room=default")
	b.do(chromedp.Evaluate[chromedp.Void](`window.streams[0].on.place({ data: JSON.stringify({ v: 2, status: "waiting", room: "default", position: 8, eta: { known: false } }) })`))
	b.shows("news from the stream", textOf("number"), "8")
	place(7)
	b.do(chromedp.Evaluate[chromedp.Void](`window.streams[0].readyState = 2; window.streams[0].onerror()`))
	b.shows("after the stream was cut", textOf("number"), "7")
	place(6)
	b.do(chromedp.Evaluate[chromedp.Void](`window.dispatchEvent(new PageTransitionEvent("pageshow", { persisted: true }))`))
	b.shows("back from the browser's memory", textOf("number"), "6")
}

// Where a page may not share its work with other tabs, as in some frames, it asks for itself.
func TestThePageWithoutLocks(t *testing.T) {
	t.Parallel()
	plainOnly(t) // the browser does not know the certificate
	b := openTab(t)
	b.do(chromedp.Func(addScript(`Object.defineProperty(navigator, "locks", { value: { request: function () { return Promise.reject(new DOMException("no", "SecurityError")); } } })`)))
	room := roomtest.New(t, 0)
	s := serve(t, room, newSite(t, nil).URL, func(c *Config) { c.Gate.Name, c.Page.QueueMode = "default", page.ModeInline })
	token := identity.NewToken()
	room.Set(token, queue.View{State: queue.Queued, Position: 9})
	b.wear(s, room.Cookie(token, 50))
	b.do(chromedp.Navigate("http://" + s.addr + "/shop"))
	eventuallyInBrowser(t, "it asks, and again", func() bool { return s.metric("owr_decisions_total", "queued") >= 3 })
	b.shows("its place", textOf("number"), "9")
}
