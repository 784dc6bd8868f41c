package test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/test/harness"
)

// documentOf has the path /x in one of three rooms, by its serial. padding makes it so many bytes
// longer.
func documentOf(serial, padding int) []byte {
	text := fmt.Appendf(nil, "version: 1\nserial: %d\nrooms:\n  - name: default\n    max_active: 0\n", serial)
	for i := range 3 {
		text = fmt.Appendf(text, "  - name: r%d\n    max_active: 0\n    match:\n      - path: /r%d\n", i, i)
		if serial%3 == i {
			text = append(text, "      - path: /x\n"...)
		}
	}
	return append(text, strings.Repeat("# "+strings.Repeat("x", 97)+"\n", padding/100)...)
}

// putDocument returns the status of the answer, or 0 if there was none.
func putDocument(n *harness.Node, text []byte) int {
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodPut, n.AdminURL+"/v1/config", bytes.NewReader(text))
	if err != nil {
		return 0
	}
	request.Header.Set("Content-Type", "application/yaml")
	request.Header.Set("Authorization", "Bearer "+n.Token)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0
	}
	defer func() { _ = response.Body.Close() }()
	_, _ = io.Copy(io.Discard, response.Body)
	return response.StatusCode
}

// roomOf returns the room in which a node has a request for /x.
func roomOf(client *http.Client, n *harness.Node) string {
	request, err := http.NewRequestWithContext(context.Background(), http.MethodGet, n.URL+"/x", http.NoBody)
	if err != nil {
		return ""
	}
	request.Header.Set("Accept", "application/json")
	response, err := client.Do(request)
	if err != nil {
		return ""
	}
	defer func() { _ = response.Body.Close() }()
	_, _ = io.Copy(io.Discard, response.Body)
	return response.Header.Get("X-WR-Room")
}

func serialOf(n *harness.Node) int {
	serial, err := n.Metric("owr_config_serial")
	if err != nil {
		return 0
	}
	return int(serial)
}

// within reports whether all these rooms have the path /x in one of the documents from one to
// another.
func within(rooms []string, from, to int) bool {
	may := map[string]bool{}
	for serial := from; serial <= to; serial++ {
		may[fmt.Sprintf("r%d", serial%3)] = true
	}
	return !slices.ContainsFunc(rooms, func(room string) bool { return !may[room] })
}

// TestRequestsFollowTheDocument applies fifty documents or more through any node while visitors ask
// all of them. Each answer is that of the room in which the document in force at that node has the
// path.
func TestRequestsFollowTheDocument(t *testing.T) {
	t.Parallel()
	c := harness.NewCluster(t, 3, harness.NewOrigin(t).URL, harness.Settings{"WR_MAX_ACTIVE": "0"})
	c.Start()
	harness.WaitFor(t, "the first document is taken", 20*time.Second, func() bool { return putDocument(c.Nodes[0], documentOf(1, 0)) == http.StatusOK })
	for _, n := range c.Nodes {
		harness.WaitFor(t, n.ID+" goes by it", 10*time.Second, func() bool { return serialOf(n) == 1 })
	}

	var over atomic.Bool
	var asking sync.WaitGroup
	var answers, between atomic.Int64
	for _, n := range c.Nodes {
		asking.Go(func() {
			client := &http.Client{Timeout: 10 * time.Second}
			for !over.Load() {
				from := serialOf(n)
				var rooms []string
				for range 20 {
					rooms = append(rooms, roomOf(client, n))
				}
				to := serialOf(n)
				if from < to {
					between.Add(1)
				}
				answers.Add(int64(len(rooms)))
				if !within(rooms, from, to) {
					// The metric follows the rules a moment later, so it may be the next document.
					if !within(rooms, from, to+1) || !harness.Poll(time.Second, func() bool { return serialOf(n) > to }) {
						t.Errorf("%s answers for the rooms %q while it goes by the documents %d to %d", n.ID, rooms, from, to)
						return
					}
				}
			}
		})
	}
	// A slow machine gives fewer answers to a document, so it gets more documents.
	serial, enough := 1, time.Now().Add(time.Minute)
	for serial < 51 || (answers.Load() < 500 || between.Load() < 10) && time.Now().Before(enough) {
		serial++
		if got := putDocument(c.Nodes[serial%3], documentOf(serial, 0)); got != http.StatusOK {
			t.Errorf("document %d: %d", serial, got)
			break
		}
		time.Sleep(time.Duration(rand.IntN(60)) * time.Millisecond)
	}
	last := fmt.Sprintf("r%d", serial%3)
	for _, n := range c.Nodes {
		harness.WaitFor(t, n.ID+" goes by the last one", 10*time.Second, func() bool { return serialOf(n) == serial && roomOf(http.DefaultClient, n) == last })
	}
	over.Store(true)
	asking.Wait()
	if answers.Load() < 500 || between.Load() < 10 {
		t.Errorf("%d answers in a minute, and %d times the document changed meanwhile", answers.Load(), between.Load())
	}
}

// TestLeaderDiesWithADocument kills the leader while it commits a document of several parts. All
// nodes then go by the same document: the new one if anybody was told so, otherwise one of the two.
func TestLeaderDiesWithADocument(t *testing.T) {
	t.Parallel()
	c := harness.NewCluster(t, 3, harness.NewOrigin(t).URL, harness.Settings{"WR_MAX_ACTIVE": "0"})
	c.Start()
	harness.WaitFor(t, "the first document is taken", 20*time.Second, func() bool { return putDocument(c.Nodes[0], documentOf(1, 0)) == http.StatusOK })
	before := 1
	for round := range 5 {
		leader, asked := c.Leader(), c.Followers()[0]
		serial := before + 1
		status := make(chan int, 1)
		go func() { status <- putDocument(asked, documentOf(serial, 200_000)) }()
		time.Sleep(time.Duration(round*7) * time.Millisecond)
		leader.Kill()
		taken := <-status
		leader.Start()
		leader.WaitReady()
		harness.WaitFor(t, "all nodes go by one document", 20*time.Second, func() bool {
			now := serialOf(c.Nodes[0])
			for _, n := range c.Nodes {
				if serialOf(n) != now || roomOf(http.DefaultClient, n) != fmt.Sprintf("r%d", now%3) {
					return false
				}
			}
			return now == serial || now == before && taken != http.StatusOK
		})
		t.Logf("killed after %d ms: the answer was %d, and document %d is in force", round*7, taken, serialOf(c.Nodes[0]))
		before = serialOf(c.Nodes[0])
	}
}
