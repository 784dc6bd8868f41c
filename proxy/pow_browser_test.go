package proxy

import (
	"context"
	"net/http"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	cdppage "github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"github.com/openwaitingroom/owr/proxy/roomtest"
)

// The page gets its visitor a place: with a worker, without one, and without scripts.
func TestPlaceInABrowser(t *testing.T) {
	t.Parallel()
	plainOnly(t) // the browser knows no authority of ours
	for name, c := range map[string]struct {
		prepare func(context.Context, *chromedp.Target) error
		way     string // as the metric names it
	}{
		"worker": {nil, "solved"},
		"no worker": {func(ctx context.Context, tab *chromedp.Target) error {
			_, err := cdp.Call(ctx, tab, cdppage.AddScriptToEvaluateOnNewDocument, cdppage.AddScriptToEvaluateOnNewDocumentParams{Source: "delete window.Worker"})
			return err
		}, "solved"},
		"no scripts": {func(ctx context.Context, tab *chromedp.Target) error {
			_, err := cdp.Call(ctx, tab, emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: true})
			return err
		}, "waited"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			room := roomtest.New(t, 1)
			room.Active(t)
			site := newSite(t, func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte("<title>shop</title>")) })
			s := serve(t, room, site.URL, func(c *Config) { c.Gate.Pow, c.Gate.PowBits = true, 16 })
			ctx := openTab(t)
			var steps []chromedp.Action[chromedp.Void]
			if c.prepare != nil {
				steps = append(steps, chromedp.Func(c.prepare))
			}
			if err := chromedp.Do(ctx, append(steps, chromedp.Navigate("http://"+s.addr+"/shop"))...); err != nil {
				t.Fatal(err)
			}
			if name == "no scripts" {
				eventuallyInBrowser(t, "the page has been asked for", func() bool { return s.metric("owr_decisions_total", "challenged") > 0 })
				room.Advance(31 * time.Second) // the page comes back by itself
			}
			eventuallyInBrowser(t, "the visitor is in line", func() bool { return room.Waiting() == 1 })
			if got := s.metric("owr_pow_total", c.way); got != 1 {
				t.Errorf("in this way: got %v, want 1", got)
			}
			// The policy lets the worker of the page's own run: what is made of a blob could not
			// otherwise.
			if name == "worker" {
				eventuallyInBrowser(t, "the page shows the place", func() bool {
					number, err := chromedp.Run(ctx, chromedp.Evaluate[string](`document.getElementById("number").textContent`))
					return err == nil && number == "1"
				})
				if got, err := chromedp.Run(ctx, chromedp.Evaluate[string](workerProbe, chromedp.EvalAwaitPromise)); err != nil || got != "runs" {
					t.Errorf("a worker made of a blob: got %q, %v", got, err)
				}
			}
		})
	}
}

// workerProbe says whether a worker made of a blob runs under the page's policy.
const workerProbe = `new Promise(function (answer) {
  var worker = new Worker(URL.createObjectURL(new Blob(["postMessage('runs')"])));
  worker.onmessage = function (e) { answer(e.data); };
  worker.onerror = function () { answer("refused"); };
})`

// eventuallyInBrowser is eventually for what takes a browser.
func eventuallyInBrowser(t testing.TB, what string, ok func() bool) {
	t.Helper()
	for deadline := time.Now().Add(browserPatience); !ok(); <-time.After(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("not within %v: %s", browserPatience, what)
		}
	}
}
