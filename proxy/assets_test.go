package proxy

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/openwaitingroom/owr/proxy/asset"
	"github.com/openwaitingroom/owr/proxy/roomtest"
)

// Whatever serves the connection, everybody gets the files of waiting pages: nobody takes a slot
// for one, gets a cookie or is counted, and the connection goes on with the next request.
func TestAssetsInEveryWay(t *testing.T) {
	dir, long := t.TempDir(), strings.Repeat("0123456789abcdef", 64<<10)
	for name, text := range map[string]string{"a.css": "css", "long.png": long} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for way, driver := range ways {
		t.Run(way, func(t *testing.T) {
			room := roomtest.New(t, 1)
			_, cookie := room.Active(t)
			room.Limit.MaxActive = 0
			site := newSite(t, nil)
			s := serve(t, room, site.URL, func(c *Config) {
				c.Assets = asset.New(dir)
				if driver.change != nil {
					driver.change(c)
				}
			})
			before := s.metric("owr_decisions_total")
			w, tag := s.dial(), ""
			for _, c := range []struct {
				method, path, want string
				status             int
			}{
				{"GET", "a.css", "css", 200},
				{"GET", "long.png", long, 200},
				{"HEAD", "a.css", "", 200},
				{"GET", "a.css", "", 304},
				{"GET", "none.css", "Not Found\n", 404},
				{"GET", "", "Not Found\n", 404},
				{"POST", "a.css", "Method Not Allowed\n", 405},
				{"GET", "a.css", "css", 200},
			} {
				lines := driver.aside
				if c.status == 304 {
					lines = append([]string{"If-None-Match: " + tag}, lines...)
				}
				r := w.send("%s", request(c.method, "/wr_assets/"+c.path, "", lines...)).mustAnswer(c.method)
				if r.StatusCode != c.status || r.text != c.want || r.Header["Set-Cookie"] != nil || c.method == "HEAD" && r.ContentLength != 3 {
					t.Errorf("%s %q: got %d %.40q %v", c.method, c.path, r.StatusCode, r.text, r.Header)
				}
				if c.status == 200 {
					tag = r.Header.Get("ETag")
				}
			}
			if n := len(room.Commands()) + room.Touches() + room.Asks() + len(site.seen()); n != 0 || s.metric("owr_decisions_total") != before {
				t.Errorf("the room or the site has heard of it %d times", n)
			}
			if r := w.send("%s", request("GET", "/shop", "", append([]string{"Cookie: " + cookie}, driver.aside...)...)).mustAnswer("GET"); r.StatusCode != 200 || len(site.seen()) != 1 {
				t.Errorf("the next request of a visitor inside: %d %.200q", r.StatusCode, r.text)
			}
		})
	}
}

// Without a directory, the path is owr's all the same.
func TestAssetsWithoutADirectory(t *testing.T) {
	site := newSite(t, nil)
	s := serve(t, roomtest.New(t, 1), site.URL, nil)
	if r := s.ask("GET", "/wr_assets/a.css"); r.StatusCode != 404 || len(site.seen()) != 0 {
		t.Errorf("got %d %.200q", r.StatusCode, r.text)
	}
}
