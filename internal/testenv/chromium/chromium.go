// Package chromium starts a headless browser for tests.
package chromium

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/openwaitingroom/owr/internal/testenv"
)

// Open returns a tab with cookies and storage of its own, and closes it with the test. With -short
// it skips the test. A start costs seconds of CPU time, so tests that run at the same time share a
// browser, each in a private window. A test that gives options gets a browser of its own.
func Open(t testing.TB, options ...chromedp.ExecAllocatorOption) context.Context {
	t.Helper()
	if testing.Short() {
		t.Skip("-short: no browser is started")
	}
	path := testenv.Program(t, "chromium", "chromium-browser", "google-chrome", "google-chrome-stable")
	b := &shared
	if len(options) > 0 || testenv.Full() {
		b = new(browser)
	}
	ctx, err := b.acquire(path, options)
	t.Cleanup(b.release)
	if err == nil && b == &shared {
		var cancel func()
		ctx, cancel = chromedp.NewContext(ctx, chromedp.WithNewBrowserContext())
		t.Cleanup(cancel)
		err = chromedp.Do(ctx)
	}
	if err != nil {
		t.Fatalf("open a tab: %v", err)
	}
	return ctx
}

// A browser is a Chromium process that runs for as long as a test uses it.
type browser struct {
	mu    sync.Mutex
	users int
	tab   context.Context
	stop  func()
}

var shared browser

// acquire starts the browser unless it runs, and returns its first tab.
func (b *browser) acquire(path string, more []chromedp.ExecAllocatorOption) (context.Context, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.users++; b.users > 1 {
		return b.tab, nil
	}
	options := append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.ExecPath(path),
		chromedp.NoSandbox, // it cannot start as root or in a container; the pages are our own
		chromedp.Flag("lang", "en-US"),
		chromedp.WSURLReadTimeout(2*time.Minute),
		// An emulated GPU, animations and the browser's own pages take most of its CPU time.
		chromedp.Flag("disable-gpu", true),
		chromedp.Flag("disable-software-rasterizer", true),
		chromedp.Flag("force-prefers-reduced-motion", !testenv.Full()),
		chromedp.Flag("disable-features", "Translate,InitialWebUI,PreloadTopChromeWebUI,"+
			"WebUIOmniboxPopup,WebUIOmniboxAimPopup,SpareRendererForSitePerProcess"),
	)
	allocator, stop := chromedp.NewExecAllocator(context.Background(), append(options, more...)...)
	tab, closeTab := chromedp.NewContext(allocator)
	b.tab, b.stop = tab, func() { closeTab(); stop() }
	return tab, chromedp.Do(tab) // the first call starts the process
}

func (b *browser) release() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.users--; b.users == 0 {
		b.stop()
	}
}
