package browser

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"github.com/openwaitingroom/owr/test/harness"
)

// cookieID is the visitor's id as the tab's cookie has it.
func cookieID(t *testing.T, ctx context.Context, r *room) string {
	t.Helper()
	var id string
	do(t, ctx, chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error {
		all, err := cdp.Call(ctx, tab, network.GetCookies, network.GetCookiesParams{URLs: []string{r.node.URL}})
		for _, c := range all.Cookies {
			if c.Name == "wr_token" {
				id = c.Value[:36]
			}
		}
		return err
	}))
	return id
}

// note waits until the page says something of an earlier place.
func note(t *testing.T, ctx context.Context, want string) {
	t.Helper()
	var got string
	if !harness.Poll(patience, func() bool {
		got, _ = ask[string](ctx, `document.getElementById("note").innerText`)
		return strings.Contains(got, want) && strings.Contains(got, "This is your new place.")
	}) {
		t.Fatalf("not within %v: %q; the page says %q", patience, want, got)
	}
}

func lifecycle(t *testing.T, ctx context.Context, state string) {
	t.Helper()
	do(t, ctx, send(page.SetWebLifecycleState, page.SetWebLifecycleStateParams{State: page.SetWebLifecycleStateState(state)}))
}

// A phone that slept for longer than a place is kept wakes up at the end of the line, and its page
// says why, also after a reload.
func TestPageThatSleptTooLong(t *testing.T) {
	ctx := open(t)
	r := &room{origin: harness.NewOrigin(t)}
	r.node = harness.NewNode(t, "n1", r.origin.URL, harness.Settings{"WR_MAX_ACTIVE": "0", "WR_QUEUE_TTL": "4"})
	r.node.Start()
	r.node.WaitReady()
	do(t, ctx, chromedp.Navigate(r.node.URL+target))
	harness.WaitFor(t, "it is in line", patience, func() bool {
		s, err := r.node.Status()
		return err == nil && s.Room.Queued == 1
	})
	number(t, ctx, "1")
	id := cookieID(t, ctx, r)
	lifecycle(t, ctx, "frozen")
	harness.WaitFor(t, "the place is given up", 20*time.Second, func() bool {
		s, err := r.node.Status()
		return err == nil && s.Room.Queued == 0
	})
	later := harness.NewBrowser(t, nil)
	if e := later.Visit(r.node, "/"); e.Position != 1 {
		t.Fatalf("somebody else: %v", e)
	}
	over := make(chan struct{})
	defer func() { close(over) }()
	go func() { // the other one goes on asking
		for {
			select {
			case <-over:
				return
			case <-time.After(time.Second):
				later.Check(r.node)
			}
		}
	}()
	lifecycle(t, ctx, "active")
	note(t, ctx, "The earlier place was given up")
	number(t, ctx, "2")
	if again := cookieID(t, ctx, r); again != id {
		t.Errorf("its name was %s, and is %s", id, again)
	}
	do(t, ctx, chromedp.Reload())
	note(t, ctx, "The earlier place was given up")
}

// A place that somebody took away is told as one, too.
func TestPageWhoseVisitorWasRemoved(t *testing.T) {
	ctx := open(t)
	r := newRoom(t, harness.Settings{"WR_ACTIVE_TTL": "600", "WR_QUEUE_MODE": "inline"})
	do(t, ctx, chromedp.Navigate(r.node.URL+target))
	number(t, ctx, "2")
	harness.WaitFor(t, "it is in line", patience, func() bool {
		s, err := r.node.Status()
		return err == nil && s.Room.Queued == 2
	})
	if err := r.node.Leave(cookieID(t, ctx, r)); err != nil {
		t.Fatal(err)
	}
	note(t, ctx, "The earlier place was given up")
	r.moveUp(t)
	r.moveUp(t)
	shows(t, ctx, target, "/shop/item")
}

// Somebody who was inside and comes back too late hears why it has to wait.
func TestPageOfAVisitorThatWasInside(t *testing.T) {
	for _, scripts := range []bool{true, false} {
		ctx := open(t)
		r := &room{origin: harness.NewOrigin(t)}
		r.node = harness.NewNode(t, "n1", r.origin.URL, harness.Settings{"WR_MAX_ACTIVE": "1", "WR_ACTIVE_TTL": "3"})
		r.node.Start()
		r.node.WaitReady()
		do(t, ctx, chromedp.Navigate(r.node.URL+"/first"))
		shows(t, ctx, "/first", "/first")
		do(t, ctx, chromedp.Navigate(r.node.URL+"/second")) // brings its cookie
		shows(t, ctx, "/second", "/second")
		do(t, ctx, chromedp.Navigate("about:blank")) // a late request for the icon would get the news
		other := harness.NewBrowser(t, nil)
		harness.WaitFor(t, "its time has passed, and somebody else is inside", patience, func() bool { return other.Visit(r.node, "/").Outcome == harness.Inside })
		if !scripts {
			do(t, ctx, send(emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: true}))
		}
		r.node.SetLimits(map[string]any{"active_ttl": 600})
		if e := other.Get(r.node, "/"); e.Outcome != harness.Inside {
			t.Fatalf("somebody else: %v", e)
		}
		do(t, ctx, chromedp.Navigate(r.node.URL+target))
		note(t, ctx, "The earlier place was given up")
		number(t, ctx, "1")
	}
}
