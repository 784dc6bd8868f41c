//go:build linux

package main

import (
	"cmp"
	"crypto/x509"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"time"
)

// A setup says how proxies stand between visitors and the site. It holds for owr and its baselines
// alike.
type setup struct {
	nodes     int  // instances of each proxy; 0: one
	tls       bool // visitors speak TLS
	httpsSite bool // the first instance speaks TLS to the site
	visitors  int  // inside; 0: one for each connection
	bufferKB  int  // of the baselines; 0: larger ones, which save CPU
}

// A side is owr or a baseline, with all its instances.
type side struct {
	name      string
	processes []*process
	addresses []string
	roots     *x509.CertPool // nil: plain HTTP
}

// sides starts owr, nginx and HAProxy in front of the site, and returns them in this order. Each
// instance has one event loop for each core.
func (l *lab) sides(s *site, at setup) (*cluster, []side, error) {
	nodes, visitors := cmp.Or(at.nodes, 1), cmp.Or(at.visitors, connections)
	p := place{nodes: nodes, origin: s.plain, maxActive: visitors, active: visitors}
	p.env = []string{"WR_STALL_TIMEOUT=300"} // as the baselines
	var roots *x509.CertPool
	if at.tls {
		roots, p.env = s.roots, append(p.env, "WR_TLS_CERT="+s.ca, "WR_TLS_KEY="+s.pem)
	}
	if at.httpsSite {
		p.firstEnv = []string{"WR_BACKEND_URL=https://" + s.secure, "WR_BACKEND_CA=" + s.ca, "WR_BACKEND_SERVER_NAME=" + siteName}
	}
	c, err := l.cluster(p)
	if err != nil {
		return nil, nil, err
	}
	sides := []side{{"owr", c.processes(), c.publics(), roots}}
	for _, baseline := range []struct {
		name  string
		start func(*site, setup, string) (*process, error)
	}{{"nginx", l.nginxProxy}, {"HAProxy", l.haproxy}} {
		b, at := side{name: baseline.name, roots: roots}, at
		for range nodes {
			address := l.address()
			p, err := baseline.start(s, at, address)
			if err == nil {
				err = l.awaitListener(p, address)
			}
			if err != nil {
				return nil, nil, err
			}
			b.processes, b.addresses = append(b.processes, p), append(b.addresses, address)
			at.httpsSite = false
		}
		sides = append(sides, b)
	}
	return c, sides, nil
}

func (l *lab) awaitListener(p *process, address string) error {
	return l.await(30*time.Second, func() error {
		if !p.alive() {
			return fmt.Errorf("%s: %w: %s", p.name, errEnded, p.tail())
		}
		c, err := net.Dial("tcp", address)
		if err != nil {
			return err
		}
		return c.Close()
	})
}

// nginxTLS makes the choices that crypto/tls makes for owr.
const nginxTLS = `
  ssl_certificate %[1]s; ssl_certificate_key %[1]s;
  ssl_protocols TLSv1.3; ssl_ecdh_curve X25519;
  ssl_conf_command Ciphersuites TLS_AES_128_GCM_SHA256; ssl_conf_command NumTickets 1;
`

// The baselines add the same header lines as owr, in the cheapest way: those about the room are
// constants, and the id is a counter. With proxy_buffering, 500 kB cost nginx four times as much.
const nginxProxyServer = `
  server {
    listen %[1]s backlog=4096 reuseport;
    ssl_buffer_size %[3]dk; send_timeout 300s;
    location / {
      proxy_pass %[2]s://origin;
      proxy_buffering off; proxy_buffer_size %[3]dk; proxy_buffers 4 %[3]dk;
      proxy_ssl_protocols TLSv1.3; proxy_ssl_verify on; proxy_ssl_trusted_certificate %[4]s;
      proxy_ssl_name ` + siteName + `;` + nginxForwarded + `
      proxy_set_header X-WR-Room default;
      proxy_set_header X-WR-State active;
      proxy_set_header X-WR-Visitor 0123456789abcdef;
      proxy_set_header X-Request-Id $connection-$connection_requests;
      add_header X-Request-Id $connection-$connection_requests;
    }
  }
`

func (l *lab) nginxProxy(s *site, at setup, listen string) (*process, error) {
	scheme, origin := "http", s.plain
	if at.httpsSite {
		scheme, origin = "https", s.secure
	}
	if at.tls {
		listen += " ssl"
	}
	return l.nginx("nginx", runtime.GOMAXPROCS(0), "", fmt.Sprintf(nginxUpstream, origin)+
		fmt.Sprintf(nginxTLS, s.pem)+fmt.Sprintf(nginxProxyServer, listen, scheme, cmp.Or(at.bufferKB, 64), s.ca))
}

const haproxyConfig = `global
  nbthread %d
  maxconn 6000
  tune.bufsize %d
  tune.pipesize %d
  ssl-default-bind-options ssl-min-ver TLSv1.3
  ssl-default-bind-ciphersuites TLS_AES_128_GCM_SHA256
  ssl-default-bind-curves X25519
listen shop
  mode http
  bind %s
  timeout connect 10s
  timeout client 300s
  timeout server 300s
  option splice-auto
  http-reuse always
  http-request set-header X-Real-IP %%[src]
  http-request set-header X-Forwarded-For %%[src]
  http-request set-header X-Forwarded-Proto %s
  http-request set-header X-Forwarded-Host %%[req.hdr(host)]
  http-request set-header X-WR-Room default
  http-request set-header X-WR-State active
  http-request set-header X-WR-Visitor 0123456789abcdef
  http-request set-header X-Request-Id %%rt
  http-response set-header X-Request-Id %%rt
  server site %s
`

func (l *lab) haproxy(s *site, at setup, bind string) (*process, error) {
	scheme, server := "http", s.plain
	if at.httpsSite {
		server = s.secure + " ssl verify required ca-file " + s.ca + " verifyhost " + siteName
	}
	if at.tls {
		scheme, bind = "https", bind+" ssl alpn http/1.1 crt "+s.pem
	}
	file := filepath.Join(l.folder("haproxy-config"), "haproxy.cfg")
	buffer := cmp.Or(at.bufferKB, 32) << 10
	config := fmt.Appendf(nil, haproxyConfig, runtime.GOMAXPROCS(0), buffer, 16*buffer, bind, scheme, server)
	if err := os.WriteFile(file, config, 0o644); err != nil {
		return nil, err
	}
	return l.start("haproxy", nil, "haproxy", "-db", "-f", file)
}

// againstBest compares owr with the baseline that has the lower median. values holds the rounds of
// each side, in the order of sides.
func againstBest(what, unit string, sides []side, values [][]float64) *figure {
	best, other := newSeries(sides[1].name, values[1]), newSeries(sides[2].name, values[2])
	if other.Median < best.Median {
		best, other = other, best
	}
	f := compare(what, unit, newSeries(sides[0].name, values[0]), best)
	f.Other = &other
	return f
}
