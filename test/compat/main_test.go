// Package compat holds this version to what the releases promised: their interface, which is listed
// in testdata/interface.txt, and their stored data. scripts/apidiff does the same for Go names.
package compat

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/test/harness"
)

func TestMain(m *testing.M) { os.Exit(harness.Main(m)) }

const patience = 30 * time.Second

// facts is a set of statements about a version, one line each. A later version may add to it.
type facts map[string]bool

func (f facts) add(format string, args ...any) {
	f[strings.TrimSpace(fmt.Sprintf(format, args...))] = true
}

// missing returns those of want that f lacks.
func (f facts) missing(want []string) []string {
	return slices.DeleteFunc(slices.Clone(want), func(line string) bool { return f[line] })
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func readLines(t *testing.T, path string) []string {
	t.Helper()
	text, err := os.ReadFile(path)
	must(t, err)
	return strings.Split(strings.TrimSpace(string(text)), "\n")
}

// newNode prepares a node with one slot, whose visitors do not expire during a test.
func newNode(t *testing.T, binary string) *harness.Node {
	t.Helper()
	n := harness.NewNode(t, "n1", harness.NewOrigin(t).URL, harness.Settings{
		"WR_MAX_ACTIVE": "1", "WR_FIRST_HIT_TTL": "0",
		"WR_ACTIVE_TTL": "1h", "WR_CLAIM_TTL": "1h", "WR_QUEUE_ABSENT": "1h", "WR_QUEUE_TTL": "2h",
	})
	n.Use(binary)
	return n
}

// start returns once the node serves at the feature level of its version.
func start(t *testing.T, n *harness.Node) {
	t.Helper()
	n.Start()
	n.WaitReady()
	harness.WaitFor(t, "the feature level rises", patience, func() bool {
		s, err := n.Status()
		return err == nil && s.FeatureLevel > 1
	})
}

type response struct {
	status       int
	body, cookie string
}

// send makes one request and follows no redirect. header has names and values in turn.
func send(t *testing.T, method, url, body string, header ...string) response {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader(body))
	must(t, err)
	for pair := range slices.Chunk(header, 2) {
		req.Header.Set(pair[0], pair[1])
	}
	transport := &http.Transport{DisableKeepAlives: true, ResponseHeaderTimeout: patience}
	res, err := transport.RoundTrip(req)
	must(t, err)
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	must(t, err)
	cookie, _, _ := strings.Cut(res.Header.Get("Set-Cookie"), ";")
	return response{res.StatusCode, string(text), cookie}
}

// admin makes a call that is written as "METHOD PATH [JSON]".
func admin(t *testing.T, n *harness.Node, call string) response {
	t.Helper()
	method, rest, _ := strings.Cut(call, " ")
	path, body, _ := strings.Cut(rest, " ")
	return send(t, method, n.AdminURL+path, body, "Content-Type", "application/json")
}

// fetch makes the request of a program that has a visitor's cookie.
func fetch(t *testing.T, n *harness.Node, path, cookie string) response {
	t.Helper()
	return send(t, "GET", n.URL+path, "", "Accept", "application/json", "Cookie", cookie)
}

// arrive brings a new visitor into the room of path and returns its cookie.
func arrive(t *testing.T, n *harness.Node, path string) (cookie string) {
	t.Helper()
	for range 2 { // a place is stored once the cookie has come back
		if r := fetch(t, n, path, cookie); r.cookie != "" {
			cookie = r.cookie
		}
	}
	return cookie
}

// leaves returns the scalars of a JSON text by their paths, such as .peers[0].id. Other texts have
// none.
func leaves(text string) map[string]any {
	all := map[string]any{}
	var walk func(path string, v any)
	walk = func(path string, v any) {
		switch v := v.(type) {
		case map[string]any:
			for name, child := range v {
				walk(path+"."+name, child)
			}
		case []any:
			for i, child := range v {
				walk(fmt.Sprintf("%s[%d]", path, i), child)
			}
		default:
			all[path] = v
		}
	}
	var root any
	if json.Unmarshal([]byte(text), &root) == nil {
		walk("", root)
	}
	return all
}
