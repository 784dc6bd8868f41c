//go:build linux

package browser

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/openwaitingroom/owr/internal/certs/certstest"
	"github.com/openwaitingroom/owr/test/harness"
)

// shopScripts are the sizes of the scripts of each page.
var shopScripts = []int{100, 100, 2_000, 2_000, 30_000, 30_000, 30_000, 500_000}

// startShopSite serves a chunked page, its scripts and a form. The page shows how many orders
// the site has taken, and how many bytes of its text and of its scripts the browser has received.
func startShopSite(t *testing.T) *httptest.Server {
	var orders atomic.Int64
	note := strings.Repeat("n", 600)
	mux := http.NewServeMux()
	mux.HandleFunc("GET /product", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "no-store")
		fmt.Fprint(w, "<!doctype html><title>shop</title><script>let bytes = 0</script>")
		for i, size := range shopScripts {
			fmt.Fprintf(w, `<script src="/script/%d?%d"></script>`, size, i)
		}
		fmt.Fprint(w, "<p id=text hidden>")
		for range 4 {
			fmt.Fprint(w, strings.Repeat("x", 7500))
			w.(http.Flusher).Flush()
		}
		fmt.Fprintf(w, `</p><form method=post action=/order><input name=note value=%s></form><script>
			document.write("orders: %d, text: " + text.textContent.length + ", scripts: " + bytes + ".")
			</script>`, note, orders.Load())
	})
	mux.HandleFunc("GET /script/{size}", func(w http.ResponseWriter, r *http.Request) {
		size, _ := strconv.Atoi(r.PathValue("size"))
		script := fmt.Sprintf("bytes += %q.length", strings.Repeat("x", size))
		w.Header().Set("Cache-Control", "no-store")
		w.Header().Set("Content-Type", "text/javascript")
		w.Header().Set("Content-Length", strconv.Itoa(len(script)))
		fmt.Fprint(w, script)
	})
	mux.HandleFunc("POST /order", func(w http.ResponseWriter, r *http.Request) {
		if got := r.PostFormValue("note"); got != note {
			t.Errorf("the form's note: got %q, want %q", got, note)
		}
		orders.Add(1)
		http.Redirect(w, r, "/product", http.StatusSeeOther)
	})
	shop := httptest.NewServer(mux)
	t.Cleanup(shop.Close)
	return shop
}

func TestEventLoopsServeAShopOverTLS(t *testing.T) {
	ctx := open(t, chromedp.IgnoreCertErrors)
	cert, key := certstest.NewCA(t, "tests of owr").Issue(nil, harness.Host).Files(t.TempDir())
	c := harness.NewCluster(t, 3, startShopSite(t).URL, harness.Settings{"WR_TLS_CERT": cert, "WR_TLS_KEY": key})
	c.Start()

	bytes, orders, pages := 0, 0, 0
	for _, size := range shopScripts {
		bytes += size
	}
	for _, n := range c.Nodes {
		page := "https://" + n.Settings["WR_LISTEN"] + "/product"
		loaded := func() {
			shows(t, ctx, page, fmt.Sprintf("orders: %d, text: 30000, scripts: %d.", orders, bytes))
			pages++
		}
		do(t, ctx, chromedp.Navigate(page))
		loaded()
		for range 3 {
			if _, err := ask[int](ctx, "setTimeout(() => document.forms[0].submit())"); err != nil {
				t.Fatal(err)
			}
			orders++
			loaded()
		}
	}

	served := func(driver string) (sum float64) {
		for _, n := range c.Nodes {
			count, err := n.Metric(fmt.Sprintf("owr_http_driver_requests_total{driver=%q}", driver))
			if err != nil {
				t.Fatal(err)
			}
			sum += count
		}
		return sum
	}
	var loop, all float64
	harness.WaitFor(t, "every request is counted", patience, func() bool {
		loop = served("loop")
		all = loop + served("fasthttp")
		return int(all) >= orders+pages*(1+len(shopScripts))
	})
	if loop < 0.95*all {
		t.Errorf("the event loops served %g of %g requests, want at least 95 %%", loop, all)
	}
}
