package proxy

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"

	"github.com/openwaitingroom/owr/internal/testenv"
	"github.com/openwaitingroom/owr/internal/testenv/chromium"
	"github.com/openwaitingroom/owr/proxy/identity"
	"github.com/openwaitingroom/owr/proxy/roomtest"
	"github.com/openwaitingroom/owr/queue"
)

// browserPatience ends the wait for a page that is stuck.
const browserPatience = 90 * time.Second

// A tab is one tab of a real browser.
type tab struct {
	context.Context
	t testing.TB
}

// openTab starts a browser with one tab, or skips the test where there is none. Further flags are
// for what a test needs of it.
func openTab(t *testing.T, flags ...chromedp.ExecAllocatorOption) tab {
	t.Helper()
	return tab{chromium.Open(t, flags...), t}
}

func (b tab) do(steps ...chromedp.Action[chromedp.Void]) {
	b.t.Helper()
	ctx := b.Context
	if len(steps) > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(b.Context, browserPatience)
		defer cancel()
	}
	if err := chromedp.Do(ctx, steps...); err != nil {
		b.t.Fatal(err)
	}
}

// command makes a step of a command of the browser's protocol that answers nothing.
func command[P any](c cdp.Command[P, cdp.Empty], params P) chromedp.Action[chromedp.Void] {
	return chromedp.Func(func(ctx context.Context, target *chromedp.Target) error {
		_, err := cdp.Call(ctx, target, c, params)
		return err
	})
}

// scripts switches the scripts of pages on or off.
func (b tab) scripts(on bool) {
	b.t.Helper()
	b.do(command(emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: !on}))
}

// says is the value of an expression, or why there is none, as between two pages.
func (b tab) says(expression string) string {
	ctx, cancel := context.WithTimeout(b.Context, patience)
	defer cancel()
	got, err := chromedp.Run(ctx, chromedp.Evaluate[string](expression))
	if err != nil {
		return err.Error()
	}
	return got
}

// shows waits until an expression has a value.
func (b tab) shows(what, expression, want string) {
	b.t.Helper()
	var got string
	for deadline := time.Now().Add(browserPatience); ; <-time.After(100 * time.Millisecond) {
		if got = b.says(expression); got == want {
			return
		}
		if time.Now().After(deadline) {
			b.t.Fatalf("%s: got %q, want %q", what, got, want)
		}
	}
}

// textOf is the expression for the text of an element.
func textOf(id string) string { return `document.getElementById("` + id + `").textContent` }

// wear gives the tab a visitor's cookie.
func (b tab) wear(s *stand, cookie string) {
	b.t.Helper()
	name, value, _ := strings.Cut(cookie, "=")
	b.do(chromedp.Func(func(ctx context.Context, target *chromedp.Target) error {
		_, err := cdp.Call(ctx, target, network.SetCookie, network.SetCookieParams{Name: name, Value: value, URL: "http://" + s.addr + "/"})
		return err
	}))
}

// outOfPlace names what of the card does not lie within the window, and what sticks out of the
// card.
const outOfPlace = `(function () {
  var wrong = [], main = document.querySelector("main"), card = main.getBoundingClientRect();
  if (document.documentElement.scrollWidth > innerWidth) { wrong.push("the page is " + document.documentElement.scrollWidth + " long"); }
  [].forEach.call(main.querySelectorAll("*"), function (e) {
    var range = document.createRange(), r = e.getBoundingClientRect();
    if (!r.width || e.id === "fill" || e.id === "said") { return; } // what is said is for screen readers
    range.selectNodeContents(e);
    var text = e.children.length || !e.textContent ? r : range.getBoundingClientRect();
    [r, text].forEach(function (r) {
      if (r.left < card.left - 1 || r.right > card.right + 1 || r.top < card.top - 1 || r.bottom > card.bottom + 1) {
        wrong.push((e.id || e.className || e.tagName) + " sticks out of the card");
      }
    });
    if (r.left < -0.5 || r.right > innerWidth + 0.5) { wrong.push((e.id || e.tagName) + " is outside the window"); }
  });
  if (card.top < -0.5 || card.bottom > innerHeight + 0.5) { wrong.push("the card is from " + card.top + " to " + card.bottom + " of " + innerHeight); }
  return wrong.join("; ");
})()`

// balanced names what is set badly: a last line of one word under a full one.
const balanced = `(function () {
  var wrong = [];
  ["headline", "hint", "ahead"].forEach(function (id) {
    var e = document.getElementById(id);
    e.textContent = e.textContent; // one node
    var words = e.textContent.split(" "), lines = {}, node = e.firstChild, at = 0;
    if (node) { words.forEach(function (word) {
      var range = document.createRange();
      range.setStart(node, at);
      range.setEnd(node, at + word.length);
      var r = range.getBoundingClientRect(), y = Math.round(r.top);
      lines[y] = (lines[y] || 0) + r.width;
      at += word.length + 1;
    }); }
    var widths = Object.keys(lines).sort(function (a, b) { return a - b; }).map(function (y) { return lines[y]; });
    if (widths.length > 1 && widths[widths.length - 1] < 0.4 * Math.max.apply(null, widths)) { wrong.push(id + ": " + widths.map(Math.round)); }
  });
  return wrong.join("; ");
})()`

// The card lies within the window whole, on phones of all kinds and whichever way they are held,
// with short numbers and with long ones, with scripts and without, and whatever it has to say.
// OWR_SCREENSHOTS names a directory for pictures.
func TestCardFitsItsWindow(t *testing.T) {
	t.Parallel()
	plainOnly(t) // the browser does not know the certificate
	b := openTab(t)
	room := roomtest.New(t, 0)
	s := serve(t, room, newSite(t, nil).URL, nil)
	places := map[string]int{"1": 1, "12,351": 12351, "1,234,567": 1234567}
	cookies := make(map[string]string)
	for name, n := range places {
		token := identity.NewToken()
		room.Set(token, queue.View{State: queue.Queued, Position: n})
		cookies[name] = room.Cookie(token, 50)
	}
	look := func(name, want string) {
		t.Helper()
		if got := b.says(outOfPlace); got != "" {
			t.Errorf("%s: %s", name, got)
		}
		if got := b.says(balanced); got != "" {
			t.Errorf("%s: %s", name, got)
		}
		if got := b.says(textOf("number")); got != want {
			t.Errorf("%s: the number is %q, want %q", name, got, want)
		}
		if dir := os.Getenv("OWR_SCREENSHOTS"); dir != "" {
			shot, err := chromedp.Run(b, chromedp.CaptureScreenshot())
			if err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(filepath.Join(dir, strings.ReplaceAll(name, " ", "-")+".png"), shot, 0o600); err != nil {
				t.Error(err)
			}
		}
	}
	page := "http://" + s.addr + "/queue.html?"
	sizes := [][2]int64{{320, 568}, {844, 390}, {390, 844}, {1280, 800}} // the tightest first
	for _, size := range sizes[:testenv.Size(2, len(sizes))] {
		window := fmt.Sprintf("%dx%d", size[0], size[1])
		still := emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{{Name: "prefers-reduced-motion", Value: "reduce"}}}
		b.do(chromedp.EmulateViewport(size[0], size[1]), command(emulation.SetEmulatedMedia, still))
		for place, n := range places {
			b.scripts(false)
			b.do(chromedp.Navigate(page + "s=in&p=" + strconv.Itoa(n)))
			look(window+" "+place+" no script", place)
			b.scripts(true)
			b.wear(s, cookies[place])
			b.do(chromedp.Navigate(page))
			b.shows("the place", textOf("number"), place)
			look(window+" "+place+" script", place)
			b.do(chromedp.Evaluate[chromedp.Void](`sessionStorage.setItem("wr:first", 2e6); location.reload()`))
			b.shows("the place again", textOf("number")+` + document.getElementById("bar").hidden`, place+"false")
			look(window+" "+place+" progress", place)
			b.do(chromedp.Evaluate[chromedp.Void](`sessionStorage.clear()`))
		}
		for _, stands := range []string{"out", "still", "lost"} {
			number := "12,351"
			query := url.Values{"s": {stands}, "p": {"12351"}}
			if stands == "out" {
				number = ""
			}
			b.scripts(false)
			b.do(chromedp.Navigate(page + query.Encode()))
			look(window+" "+stands, number)
			b.scripts(true)
		}
	}
}
