//go:build linux

package main

import (
	"fmt"
	"os"

	"github.com/valyala/fasthttp"
)

// children are the programs that the bench starts from its own binary, so that their CPU time can
// be measured separately.
var children = map[string]func(args []string) error{
	"fasthttp": fasthttpProxy,
	"raft":     raftNode,
	"fill":     fill,
	"mirror":   mirrorNode,
}

func child(role string, args []string) int {
	work, ok := children[role]
	if !ok {
		fmt.Fprintf(os.Stderr, "bench: no child %q\n", role)
		return 2
	}
	if err := work(args); err != nil {
		fmt.Fprintf(os.Stderr, "bench: %s: %v\n", role, err)
		return 1
	}
	return 0
}

// startChild starts a role as a separate process.
func (s *supervisor) startChild(role string, args ...string) (*process, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	return s.start(role, nil, append([]string{self, "child", role}, args...)...)
}

// proxyChild starts a plain proxy, which makes no decisions.
func (s *supervisor) proxyChild(role, origin string) (*process, string, error) {
	address := s.address()
	p, err := s.startChild(role, address, origin)
	if err != nil {
		return nil, "", err
	}
	return p, address, s.awaitHTTP(p, address, "/", 200)
}

// fasthttpProxy is the smallest possible reverse proxy on fasthttp. It has a server and a client,
// and removes the headers that must not be forwarded.
func fasthttpProxy(args []string) error {
	client := &fasthttp.HostClient{Addr: args[1], MaxConns: 4096, NoDefaultUserAgentHeader: true, DisablePathNormalizing: true}
	server := &fasthttp.Server{
		NoDefaultServerHeader: true,
		NoDefaultDate:         true,
		Handler: func(ctx *fasthttp.RequestCtx) {
			ctx.Request.Header.Del("Connection")
			if err := client.Do(&ctx.Request, &ctx.Response); err != nil {
				ctx.Error("bad gateway", fasthttp.StatusBadGateway)
				return
			}
			ctx.Response.Header.Del("Connection")
		},
	}
	return server.ListenAndServe(args[0])
}
