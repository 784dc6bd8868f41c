//go:build linux

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// page is the answer of the origin: 127 bytes.
const page = `<!doctype html><html lang="en"><head><title>shop</title></head><body><p>Everything is still available.</p></body></html>....`

const nginxHead = `daemon off;
pid %[1]s/pid;
error_log %[1]s/error.log warn;
worker_processes %[2]d;
worker_rlimit_nofile 16384;
events { worker_connections 16384; }
`

const nginxHTTP = `
  access_log off;
  keepalive_requests 1000000000;
  keepalive_timeout 300s;
  client_body_temp_path %[1]s/body; proxy_temp_path %[1]s/proxy; fastcgi_temp_path %[1]s/fastcgi;
  uwsgi_temp_path %[1]s/uwsgi; scgi_temp_path %[1]s/scgi;
`

// nginx starts nginx. before comes first in its configuration, and http goes into the http block.
func (l *lab) nginx(name string, workers int, before, http string) (*process, error) {
	p := &process{name: name, folder: l.folder(name)}
	conf := before + fmt.Sprintf(nginxHead, p.folder, workers) + "http {" + fmt.Sprintf(nginxHTTP, p.folder) + http + "}\n"
	path := filepath.Join(p.folder, "nginx.conf")
	if err := os.WriteFile(path, []byte(conf), 0o644); err != nil {
		return nil, err
	}
	l.processes = append(l.processes, p)
	return p, p.spawn(nil, "nginx", "-p", p.folder, "-c", path, "-e", filepath.Join(p.folder, "error.log"))
}

// origin starts the origin: nginx with one worker and a page of 127 bytes.
func (l *lab) origin() (*process, string, error) {
	address := l.address()
	body := page + strings.Repeat(".", max(0, 127-len(page)))
	p, err := l.nginx("origin", 1, "", fmt.Sprintf(`
  server {
    listen %s backlog=4096;
    location / { default_type text/html; return 200 '%s'; }
  }
`, address, body[:127]))
	if err != nil {
		return nil, "", err
	}
	return p, address, l.awaitHTTP(p, address, "/", 200)
}

const nginxUpstream = `
  upstream origin { server %s; keepalive 512; keepalive_requests 1000000000; keepalive_timeout 300s; }
`

const nginxProxied = `
      proxy_pass http://origin;` + nginxForwarded

const nginxForwarded = `
      proxy_http_version 1.1;
      proxy_set_header Connection "";
      proxy_set_header Host $http_host;
      proxy_set_header X-Real-IP $remote_addr;
      proxy_set_header X-Forwarded-For $remote_addr;
      proxy_set_header X-Forwarded-Proto $scheme;
      proxy_set_header X-Forwarded-Host $http_host;
`
