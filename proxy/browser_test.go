package proxy

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/openwaitingroom/owr/proxy/page"
	"github.com/openwaitingroom/owr/proxy/roomtest"
	"github.com/openwaitingroom/owr/queue"
)

// The page in a real browser: it waits, follows its place, says when something is wrong, and
// takes its visitor to the page it came for. Policy violations show as console errors.
func TestPageInABrowser(t *testing.T) {
	t.Parallel()
	plainOnly(t) // the browser does not know the certificate
	for _, mode := range []string{page.ModeRedirect, page.ModeInline} {
		t.Run(mode, func(t *testing.T) {
			t.Parallel()
			followPage(t, mode)
		})
	}
}

func followPage(t *testing.T, mode string) {
	origin := newSite(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/html")
		_, _ = w.Write([]byte("<title>shop</title>" + r.RequestURI))
	})
	room := roomtest.New(t, 1)
	s := serve(t, room, origin.URL, func(c *Config) { c.Page.QueueMode = mode })
	inside, _ := room.Active(t)
	room.Do(func(r *roomtest.Room) { r.Limit.QueueAbsent = 3 * time.Second }) // asks once a second
	var ahead []queue.Token
	for range 2 {
		token, _ := room.Queued(t)
		ahead = append(ahead, token)
	}

	b := openTab(t)
	ctx, cancel := context.WithCancel(b)
	defer cancel()
	messages := chromedp.Console(ctx)
	complaints := make(chan []string, 1)
	go func() {
		var heard []string
		for m, err := range messages {
			if err != nil {
				break
			}
			if m.IsException() || m.Source == "security" || strings.Contains(m.Text, "Content Security Policy") {
				heard = append(heard, m.String())
			}
		}
		complaints <- heard
	}()

	shows, text := b.shows, textOf

	if err := chromedp.Do(ctx, chromedp.Navigate("http://"+s.addr+"/shop?item=7&name=a%20b#part")); err != nil {
		t.Fatal(err)
	}
	hidden := `document.getElementById("bar").hidden + " " + document.getElementById("bar").getAttribute("aria-valuenow")`
	shows("the place", text("number"), "3")
	shows("no progress, where there is none", hidden, "true null")
	shows("the sentence", text("ahead"), "2 people ahead of you")
	shows("the title", "document.title", "3 in line")
	shows("the style is applied", `getComputedStyle(document.querySelector("main")).borderRadius`, "24px")
	room.Set(ahead[0], queue.View{})
	shows("the place moves up", text("number"), "2")
	shows("the bar moves", `document.getElementById("bar").getAttribute("aria-valuenow")`, "67")
	var mine queue.Token
	room.Do(func(r *roomtest.Room) { // its turn has come, and the cluster cannot agree on that
		for token, v := range r.Views {
			if v.State == queue.Queued && token != ahead[1] {
				mine = token
				r.Views[token] = queue.View{State: queue.Released, Ticket: v.Ticket}
			}
		}
		r.SubmitErr = roomtest.ErrNoQuorum
	})
	shows("trouble is said in the headline", text("headline"), headlineBlind)
	shows("what is kept is said to be", text("hint"), hintKept)
	shows("the last place stays", text("number"), "2")
	room.Do(func(r *roomtest.Room) { // the table knows it no more
		delete(r.Views, mine)
		r.Line = r.Line[:1]
	})
	shows("who has no place hears of none", text("ahead"), notInLine)
	shows("nor sees one", `document.body.innerText.indexOf("kept") + " " + document.body.innerText.indexOf("Your place in line")`, "-1 -1")
	shows("nor progress", hidden, "true null")
	room.Do(func(r *roomtest.Room) { r.Limit.QueueMax, r.SubmitErr = 1, nil })
	shows("a full line is said", text("headline"), "The line is full at the moment")
	room.Do(func(r *roomtest.Room) { r.Limit.QueueMax = 0 })
	if _, err := chromedp.Run(ctx, chromedp.Evaluate[bool](`window.dispatchEvent(new Event("online"))`)); err != nil {
		t.Fatal(err)
	}
	shows("why the place is another one", text("note"), "The earlier place was given up, because nothing was heard of it for too long or the visit had ended. This is your new place.")
	shows("the new place", text("number"), "2")

	room.Do(func(r *roomtest.Room) { r.Limit.QueueMax, r.Limit.MaxActive, r.Line = 0, 10, nil })
	room.Set(inside, queue.View{})
	room.Set(ahead[1], queue.View{})
	room.Set(mine, queue.View{State: queue.Released, Ticket: 9})
	// The page goes on asking at the interval it was told, up to 30 s for a full line.
	if _, err := chromedp.Run(ctx, chromedp.Evaluate[bool](`window.dispatchEvent(new Event("online"))`)); err != nil {
		t.Fatal(err)
	}
	shows("the visitor arrives where it wanted to go", "location.pathname + location.search + location.hash", "/shop?item=7&name=a%20b#part")
	shows("and the site answers", "document.title", "shop")
	cancel()
	if heard := <-complaints; len(heard) > 0 {
		t.Errorf("the browser complains: %q", heard)
	}
	if got := origin.last(t).target; !strings.HasPrefix(got, "/shop") && got != "/favicon.ico" {
		t.Errorf("the origin saw %q", got)
	}
}
