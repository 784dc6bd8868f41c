//go:build linux

package main

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestBrowserChecksEveryResponse(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		form, _ := io.ReadAll(r.Body)
		switch r.URL.Path {
		case "/busy":
			w.WriteHeader(http.StatusServiceUnavailable)
		case "/chunks":
			w.(http.Flusher).Flush()
		case "/cut":
			w.Header().Set("Content-Length", "6")
		}
		fmt.Fprintf(w, "hello%s", form)
	}))
	defer server.Close()
	for r, want := range map[resource]string{
		{path: "/", size: 5}:              "<nil>",
		{path: "/", form: 600, size: 605}: "<nil>",
		{path: "/chunks", size: 5}:        "<nil>",
		{path: "/", size: 6}:              "5 bytes, want 6",
		{path: "/chunks", size: 4}:        "5 bytes, want 4",
		{path: "/cut", size: 6}:           "EOF",
		{path: "/busy", size: 5}:          "status 503",
	} {
		var b browser
		err := b.connect(net.Dialer{}, side{addresses: []string{server.Listener.Addr().String()}}, 0)
		for i := 0; i < 2 && err == nil; i++ {
			err = b.fetch(r, nil)
		}
		b.hangUp()
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%+v: got %v, want %s", r, err, want)
		}
	}
}

func TestLoopShareSumsTheNodes(t *testing.T) {
	var c cluster
	for _, counts := range [][2]float64{{2e6, 0}, {1e6, 1e6}} {
		admin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprintf(w, "# a comment\n%[1]s{driver=\"loop\"} %[2]g\n%[1]s{driver=\"fasthttp\"} %[3]g\n",
				"owr_http_driver_requests_total", counts[0], counts[1])
		}))
		defer admin.Close()
		c.nodes = append(c.nodes, &node{admin: admin.Listener.Addr().String()})
	}
	if got, err := c.loopShare(); got != 75 || err != nil {
		t.Errorf("got %g, %v, want 75", got, err)
	}
}
