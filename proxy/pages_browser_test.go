package proxy

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/target"
	"github.com/chromedp/chromedp"

	"github.com/openwaitingroom/owr/proxy/identity"
	"github.com/openwaitingroom/owr/proxy/page"
	"github.com/openwaitingroom/owr/proxy/roomtest"
)

// Visitors of long addresses wait, are let in, and end at exactly the address that they came for,
// in both modes, with scripts and without.
func TestLongAddressesInABrowser(t *testing.T) {
	t.Parallel()
	plainOnly(t) // the browser does not know the certificate
	for _, mode := range []string{page.ModeRedirect, page.ModeInline} {
		t.Run(mode, func(t *testing.T) {
			t.Parallel()
			followLongAddresses(t, mode)
		})
	}
}

func followLongAddresses(t *testing.T, mode string) {
	b := openTab(t)
	var asked atomic.Pointer[string]
	site := newSite(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/favicon.ico" {
			asked.Store(&r.RequestURI)
		}
		w.Header().Set("Content-Type", "text/html")
		_, _ = w.Write([]byte("<title>shop</title>"))
	})
	for _, scripts := range []bool{true, false} {
		b.scripts(scripts)
		for _, which := range []string{"a path of escapes", "a long query", "its own words"} {
			if !scripts && which != "its own words" {
				continue // such a page asks every 20 seconds
			}
			name, target := fmt.Sprintf("%s, scripts %v, %s", mode, scripts, which), roomtest.LongTargets[which]
			asked.Store(new(string))
			room := roomtest.New(t, 0)
			s := serve(t, room, site.URL, func(c *Config) { c.Gate.Name, c.Page.QueueMode = "default", mode })
			room.Do(func(r *roomtest.Room) { r.Limit.QueueAbsent = 3 * time.Second }) // asks once a second
			b.do(command(network.ClearBrowserCookies, struct{}{}), chromedp.Navigate("http://"+s.addr+target+"#part"))
			eventuallyInBrowser(t, name+": it is in line", func() bool { return room.Waiting() == 1 })
			b.shows(name+": its place", textOf("number"), "1")
			room.Release()
			b.shows(name+": it is inside", "document.title", "shop")
			want := target
			if scripts {
				want += "#part"
			}
			if got := strings.TrimPrefix(b.says("location.href"), "http://"+s.addr); got != want && (scripts || mode != page.ModeInline || got != target+"#part") {
				t.Errorf("%s: it is at %d bytes, %.80q", name, len(got), got)
			}
			if got := *asked.Load(); got != target {
				t.Errorf("%s: the site was asked for %d bytes, %.80q", name, len(got), got)
			}
		}
	}
}

// A page whose cookie does not come back says so after its second poll, says what
// would help, and asks no more than rarely.
func TestPageWithoutItsCookieInABrowser(t *testing.T) {
	t.Parallel()
	plainOnly(t) // each case makes its own
	for name, c := range map[string]struct {
		flags        []chromedp.ExecAllocatorOption
		config       func(*Config)
		open         func(b tab, s *stand) string // what to open; the page may be in a frame of it
		headline     string
		says, button string
		link         func(s *stand) string
	}{
		"in a frame of another site": {
			config: func(c *Config) { c.Page.FrameAncestors = "'self' http://partner.test:*" },
			open: func(b tab, s *stand) string {
				partner := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
					w.Header().Set("Content-Type", "text/html")
					_, _ = fmt.Fprintf(w, `<iframe src="http://shop.test:%s/x?y=1" width=400 height=700></iframe>`, portOf(s.addr))
				}))
				b.t.Cleanup(partner.Close)
				return "http://partner.test:" + portOf(partner.Listener.Addr().String()) + "/"
			},
			says: "Inside another page your browser keeps the cookie away that holds your place in line.", button: "Open in a window of its own",
			link: func(s *stand) string { return "http://shop.test:" + portOf(s.addr) + "/queue.html?r=/x%3Fy%3D1&p=1" },
		},
		"by http behind a cookie of https": {
			open: func(b tab, s *stand) string {
				b.do(chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error {
					_, err := cdp.Call(ctx, tab, network.SetCookie, network.SetCookieParams{
						Name: "wr_token", Value: s.room.Cookie(identity.NewToken(), 0)[len("wr_token="):], URL: "https://shop.test/", Secure: new(true),
					})
					return err
				}))
				return "http://shop.test:" + portOf(s.addr) + "/x"
			},
			says: "The cookie that holds your place in line does not come back from your browser. Try the same address with https.", button: "Try with https",
			link: func(s *stand) string { return "https://shop.test:" + portOf(s.addr) + "/queue.html?r=/x&p=1" },
		},
		"by https with cookies off": {
			flags:  []chromedp.ExecAllocatorOption{chromedp.Flag("ignore-certificate-errors", true), chromedp.UserDataDir(cookiesOff(t))},
			config: func(c *Config) { c.TLS = ownTLS(t) },
			open:   func(_ tab, s *stand) string { return "https://shop.test:" + portOf(s.addr) + "/x" },
			says:   "The cookie that holds your place in line does not come back from your browser. Please allow cookies for this site, and reload this page.",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := openTab(t, append(c.flags, chromedp.Flag("host-resolver-rules", "MAP *.test 127.0.0.1"))...)
			room := roomtest.New(t, 0)
			s := serve(t, room, newSite(t, nil).URL, c.config)
			address := c.open(b, s)
			b.do(chromedp.Navigate(address))
			page := b
			if strings.Contains(name, "frame") {
				page = b.frame("http://shop.test")
			}
			page.shows("what would help", textOf("hint"), c.says)
			page.shows("the headline", textOf("headline"), "This page cannot wait for you")
			page.shows("no number", `getComputedStyle(document.getElementById("number")).display + document.body.innerText.indexOf("kept")`, "none-1")
			if c.button == "" {
				page.shows("no link", `String(document.getElementById("do").hidden)`, "true")
			} else {
				page.shows("the link", `document.getElementById("link").textContent + " " + document.getElementById("link").href`, c.button+" "+c.link(s))
			}
			if got := page.says(outOfPlace); got != "" && !strings.Contains(name, "frame") {
				t.Errorf("layout: %s", got)
			}
			if n := len(room.Commands()); n != 0 || room.Waiting() != 0 {
				t.Errorf("%d commands, %d in line", n, room.Waiting())
			}
			polls := func() float64 {
				return s.metric("owr_decisions_total", "queued") + s.metric("owr_decisions_total", "no_cookies")
			}
			told := polls()
			for rest := time.Now().Add(4 * time.Second); time.Now().Before(rest); <-time.After(100 * time.Millisecond) {
				if n := polls(); told > 4 || n > told {
					t.Fatalf("%v requests before it was told, %v then", told, n)
				}
			}
		})
	}
}

// frame is the frame of another site in the tab, at an address that begins so.
func (b tab) frame(prefix string) tab {
	b.t.Helper()
	var found target.ID
	eventuallyInBrowser(b.t, "the frame is there", func() bool {
		all, err := chromedp.Targets(b)
		if err != nil {
			b.t.Fatal(err)
		}
		for _, info := range all {
			if info.Type == "iframe" && strings.HasPrefix(info.URL, prefix) {
				found = info.TargetID
			}
		}
		return found != ""
	})
	ctx, cancel := chromedp.NewContext(b, chromedp.WithTargetID(found))
	b.t.Cleanup(cancel)
	frame := tab{ctx, b.t}
	frame.do() // attaches for as long as its context lives
	return frame
}

func portOf(addr string) string {
	_, port, _ := net.SplitHostPort(addr)
	return port
}

// cookiesOff is a browser's profile that takes no cookies.
func cookiesOff(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.MkdirAll(filepath.Join(dir, "Default"), 0o700); err != nil {
		t.Fatal(err)
	}
	settings := `{"profile":{"default_content_setting_values":{"cookies":2}}}`
	if err := os.WriteFile(filepath.Join(dir, "Default", "Preferences"), []byte(settings), 0o600); err != nil {
		t.Fatal(err)
	}
	return dir
}

// The headline says what the matter is, and what the page promises is what the last answer said.
func TestTroubleInABrowser(t *testing.T) {
	t.Parallel()
	plainOnly(t) // the browser does not know the certificate
	b := openTab(t)
	room := roomtest.New(t, 0)
	room.Queued(t)
	room.Lost(true)
	room.Do(func(r *roomtest.Room) { r.Limit.QueueAbsent = 3 * time.Second }) // asks once a second
	s := serve(t, room, newSite(t, nil).URL, func(c *Config) { c.Page.QueueMode = page.ModeInline })
	hidden := `String(getComputedStyle(document.getElementById("number")).display) + document.body.innerText.indexOf("kept")`

	b.do(chromedp.Navigate("http://" + s.addr + "/x"))
	b.shows("a newcomer without a majority", textOf("ahead"), notInLine)
	b.shows("hears no number, nor that something is kept", hidden, "none-1")
	b.shows("in the headline", textOf("headline"), headlineBlind)
	b.do(offline(true)...)
	b.shows("nobody promises anything offline", textOf("headline")+" + "+textOf("ahead"), "You are offline"+notInLine)
	b.shows("nor a number", hidden, "none-1")
	b.do(offline(false)...)
	room.Lost(false)
	b.shows("with a majority it is in line", textOf("number")+" + "+textOf("headline"), "2"+headlineBusy)
	room.Lost(true)
	b.shows("the line stands still", textOf("headline")+" + "+textOf("hint"), headlineStill+hintStill)
	b.shows("its place is there", textOf("number"), "2")
	b.do(offline(true)...)
	b.shows("a place is kept for a while", textOf("headline")+" + "+textOf("hint"), "You are offlineYour place is kept for a while, and this page keeps trying.")
	b.shows("and shown", textOf("number"), "2")
	b.do(offline(false)...)
	room.Lost(false)
	b.shows("all is well again", textOf("headline")+" + "+textOf("hint"), headlineBusy+hintWaits)
}

func offline(is bool) []chromedp.Action[chromedp.Void] {
	return []chromedp.Action[chromedp.Void]{
		func(ctx context.Context, tab *chromedp.Target) (chromedp.Void, error) {
			_, err := cdp.Call(ctx, tab, network.EmulateNetworkConditionsByRule, network.EmulateNetworkConditionsByRuleParams{
				MatchedNetworkConditions: []*network.Conditions{{Offline: is, DownloadThroughput: -1, UploadThroughput: -1}},
			})
			return chromedp.Void{}, err
		},
		command(network.OverrideNetworkState, network.OverrideNetworkStateParams{Offline: is, DownloadThroughput: -1, UploadThroughput: -1}),
	}
}

// A site that cannot be reached is asked for again by its page: by itself, ever more slowly, and at
// once by the button, until it is there. The part after the # stays.
func TestSiteErrorsInABrowser(t *testing.T) {
	t.Parallel()
	plainOnly(t) // the browser does not know the certificate
	b := openTab(t)
	var down atomic.Bool
	down.Store(true)
	var asked atomic.Int32
	origin := newSite(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/shop" {
			asked.Add(1)
		}
		if down.Load() {
			panic(http.ErrAbortHandler)
		}
		w.Header().Set("Content-Type", "text/html")
		_, _ = w.Write([]byte("<title>shop</title>"))
	})
	for _, scripts := range []bool{true, false} {
		down.Store(true)
		asked.Store(0)
		room := roomtest.New(t, 1)
		s := serve(t, room, origin.URL, nil)
		room.Do(func(r *roomtest.Room) { r.Limit.ActiveTTL = 9 * time.Second }) // every 3 s
		b.scripts(scripts)
		b.do(command(network.ClearBrowserCookies, struct{}{}))
		if _, err := chromedp.Run(b, chromedp.Navigate("http://"+s.addr+"/shop?a=1#part")); err != nil {
			t.Logf("as one sees it: %v", err)
		}
		b.shows("the page says what the matter is", "document.title", "The site cannot be reached")
		b.shows("and promises nothing", `String(document.body.innerText.indexOf("kept"))`, "-1")
		eventuallyInBrowser(t, "it asks again by itself, and again", func() bool { return asked.Load() >= 3 })
		if scripts {
			b.shows("the button", textOf("again"), "Try again now")
			before := asked.Load()
			b.do(chromedp.Evaluate[chromedp.Void](`sessionStorage.setItem("wr:tries", "40 " + Date.now()); document.getElementById("again").click()`))
			eventuallyInBrowser(t, "it asks at once", func() bool { return asked.Load() > before })
			b.shows("and counts", `String(Number((sessionStorage.getItem("wr:tries") || "").split(" ")[0]) > 0)`, "true")
		}
		down.Store(false)
		b.shows("the site is there again", "document.title", "shop")
		if scripts {
			b.shows("with what follows the #", "location.pathname + location.search + location.hash", "/shop?a=1#part")
		}
	}
}
