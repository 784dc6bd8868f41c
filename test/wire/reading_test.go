package wire

import (
	"bufio"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/internal/testenv"
	"github.com/openwaitingroom/owr/route"
	"github.com/openwaitingroom/owr/test/harness"
)

// A reader is a server that says which part of a site it finds at a path: "sale", "free" below it,
// or "other".
type reader struct {
	name, binary string
	config       string
	args         []string
	ports        int     // the config has PORT0, PORT1 …: each is a way to read
	raw          [3]bool // by way: it decodes nothing
	ignoresCase  bool    // of the letters in a path
}

var readers = []reader{
	{"nginx", "nginx", `
daemon off;
master_process off;
pid DIR/nginx.pid;
error_log stderr crit;
events { worker_connections 1024; }
http {
  access_log off;
  default_type text/plain;
  client_body_temp_path DIR/body;
  proxy_temp_path DIR/proxy;
  fastcgi_temp_path DIR/fastcgi;
  uwsgi_temp_path DIR/uwsgi;
  scgi_temp_path DIR/scgi;
  server {
    listen 127.0.0.1:PORT0;
    location ~ "^/sale/free([/;]|$)" { return 200 "free"; }
    location ~ "^/sale([/;]|$)" { return 200 "sale"; }
    location / { return 200 "other"; }
  }
  server {
    listen 127.0.0.1:PORT1;
    merge_slashes off;
    location ~ "^/sale/free([/;]|$)" { return 200 "free"; }
    location ~ "^/sale([/;]|$)" { return 200 "sale"; }
    location / { return 200 "other"; }
  }
}
`, []string{"-c", "FILE", "-p", "DIR"}, 2, [3]bool{}, false},
	{"haproxy", "haproxy", `
global
  expose-experimental-directives
defaults
  mode http
  timeout connect 5s
  timeout client 5s
  timeout server 5s
frontend plain
  bind 127.0.0.1:PORT0
  http-request return status 200 content-type text/plain string free if { path -m reg ^/sale/free([/;]|$) }
  http-request return status 200 content-type text/plain string sale if { path -m reg ^/sale([/;]|$) }
  http-request return status 200 content-type text/plain string other
frontend normalized
  bind 127.0.0.1:PORT1
  http-request normalize-uri percent-decode-unreserved
  http-request normalize-uri path-merge-slashes
  http-request normalize-uri path-strip-dot
  http-request normalize-uri path-strip-dotdot full
  http-request return status 200 content-type text/plain string free if { path -m reg ^/sale/free([/;]|$) }
  http-request return status 200 content-type text/plain string sale if { path -m reg ^/sale([/;]|$) }
  http-request return status 200 content-type text/plain string other
`, []string{"-q", "-f", "FILE"}, 2, [3]bool{true}, false},
	{"apache", "apache2", `
ServerRoot DIR
ServerName localhost
PidFile DIR/apache.pid
ErrorLog DIR/apache.log
Mutex file:DIR default
LoadModule mpm_event_module /usr/lib/apache2/modules/mod_mpm_event.so
LoadModule authz_core_module /usr/lib/apache2/modules/mod_authz_core.so
LoadModule alias_module /usr/lib/apache2/modules/mod_alias.so
DocumentRoot DIR
RedirectMatch 410 "^/sale/free([/;]|$)"
RedirectMatch 406 "^/sale([/;]|$)"
RedirectMatch 402 "^"
Listen 127.0.0.1:PORT0
Listen 127.0.0.1:PORT1
Listen 127.0.0.1:PORT2
<VirtualHost 127.0.0.1:PORT0>
</VirtualHost>
<VirtualHost 127.0.0.1:PORT1>
  AllowEncodedSlashes On
</VirtualHost>
<VirtualHost 127.0.0.1:PORT2>
  AllowEncodedSlashes NoDecode
</VirtualHost>
`, []string{"-X", "-f", "FILE"}, 3, [3]bool{}, false},
	{"caddy", "caddy", `
{
  admin off
  auto_https off
}
http://127.0.0.1:PORT0 {
  @free path /sale/free /sale/free/* /sale/free;*
  @sale path /sale /sale/* /sale;*
  route {
    respond @free free
    respond @sale sale
    respond other
  }
}
`, []string{"run", "--adapter", "caddyfile", "--config", "FILE"}, 1, [3]bool{}, true},
}

// partOf is what a server says by a status, where it cannot choose the text.
var partOf = map[int]string{410: "free", 406: "sale", 402: "other"}

// oddPaths are paths that servers read in different ways, the same ones in each run.
func oddPaths(count int) []string {
	parts := []string{
		"/", "/", "/", "/", "sale", "sale", "free", "x", "..", "..", "/..", "/../", ".", ";", ";a", "..;", "%2e%2e", "%2F", "%2f..", "%5C", "%3B", "%25", "%73ale", "SALE", "s", "a.css",
	}
	random := rand.New(rand.NewPCG(1, 1))
	all := []string{"/sale", "/sale/", "/SALE/x", "/sales", "/sale/free", "/sale/free/x", "/sale/free/../x", "/sale//free", "/free/../sale", "/sale;a=1", "/sale%2Fx", "/%2e%2e/sale"}
	for len(all) < count {
		text := "/"
		for range 1 + random.IntN(10) {
			text += parts[random.IntN(len(parts))]
		}
		all = append(all, text)
	}
	return all
}

type noLines struct{}

func (noLines) Line(int) (name, value []byte, ok bool) { return nil, nil, false }

// No spelling of a path brings a request to what a room protects without being in that room, and no
// rule lets a request pass to another part of it than the rule names: as real servers read paths.
func TestServersReadPaths(t *testing.T) {
	if !*compare {
		t.Skip("run with -compare")
	}
	paths := oddPaths(3000)
	for _, r := range readers {
		t.Run(r.name, func(t *testing.T) {
			binary := testenv.Program(t, r.binary)
			dir := t.TempDir()
			file := filepath.Join(dir, "server.conf")
			fill := []string{"DIR", dir, "FILE", file}
			var addresses []string
			for i := range r.ports {
				port := harness.Port(t)
				fill = append(fill, fmt.Sprintf("PORT%d", i), fmt.Sprint(port))
				addresses = append(addresses, harness.Address(port))
			}
			replace := strings.NewReplacer(fill...).Replace
			if err := os.WriteFile(file, []byte(replace(r.config)), 0o600); err != nil {
				t.Fatal(err)
			}
			args := make([]string, len(r.args))
			for i, a := range r.args {
				args[i] = replace(a)
			}
			run(t, binary, args...)
			for i, address := range addresses {
				checkReading(t, fmt.Sprintf("%s, way %d", r.name, i), address, paths, r.raw[i], r.ignoresCase)
			}
		})
	}
	t.Run("go", func(t *testing.T) {
		mux := http.NewServeMux()
		for pattern, text := range map[string]string{"/sale/free/": "free", "/sale/free": "free", "/sale/": "sale", "/sale": "sale", "/": "other"} {
			mux.HandleFunc(pattern, func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte(text)) })
		}
		free, sale := regexp.MustCompile(`^/sale/free([/;]|$)`), regexp.MustCompile(`^/sale([/;]|$)`)
		byHand := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			text := "other"
			switch at := path.Clean(r.URL.Path); {
			case free.MatchString(at):
				text = "free"
			case sale.MatchString(at):
				text = "sale"
			}
			_, _ = w.Write([]byte(text))
		})
		for name, handler := range map[string]http.Handler{"ServeMux": mux, "path.Clean": byHand} {
			server := httptest.NewServer(handler)
			checkReading(t, name, strings.TrimPrefix(server.URL, "http://"), paths, false, false)
			server.Close()
		}
	})
}

// climbsAtEnd is for Caddy, which cuts the dots at the end of a path before it resolves the rest.
// It takes /sale/.. for /sale/, and hands on /sale/.., which is / to any site.
var climbsAtEnd = regexp.MustCompile(`(?i)/(\.|%2e){2}$`)

// checkReading asks a server for all paths, and compares what it finds there with the room.
func checkReading(t *testing.T, name, address string, paths []string, raw, ignoresCase bool) {
	router := route.New(route.Config{Rooms: []route.Room{{}, {
		Match: []route.Match{{Path: "/sale"}}, Bypass: []route.Bypass{{Match: route.Match{Path: "/sale/free"}}}, IgnoreCase: ignoresCase,
	}}})
	harness.WaitFor(t, name+" answers", 20*time.Second, func() bool { return partAt(address, "/sale") == "sale" })
	var all sync.WaitGroup
	free := make(chan struct{}, 32)
	count := map[string]int{}
	var mu sync.Mutex
	for _, target := range paths {
		free <- struct{}{}
		all.Go(func() {
			defer func() { <-free }()
			part := partAt(address, target)
			room, rule := router.Route(&route.Request{Method: []byte("GET"), Target: []byte(target), Path: []byte(target), Head: noLines{}})
			mu.Lock()
			defer mu.Unlock()
			count[part]++
			switch {
			case ignoresCase && climbsAtEnd.MatchString(target):
			case (part == "sale" || part == "free") && room != 1:
				t.Errorf("%s finds %s at %s, which is in no room", name, part, target)
			case rule != nil && (part == "sale" || part == "other" && !raw):
				t.Errorf("%s finds %s at %s, which a rule lets pass", name, part, target)
			}
		})
	}
	all.Wait()
	if count["sale"] < 50 || count["free"] < 3 || count["other"] < 1000 {
		t.Errorf("%s: too few paths say something: %v", name, count)
	}
}

// partAt returns what a server finds at a path. It is empty if the server refuses the request or
// sends the client elsewhere.
func partAt(address, target string) string {
	c, err := net.DialTimeout("tcp", address, time.Second)
	if err != nil {
		return ""
	}
	defer func() { _ = c.Close() }()
	_ = c.SetDeadline(time.Now().Add(5 * time.Second))
	if _, err := fmt.Fprintf(c, "GET %s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n\r\n", target, address); err != nil {
		return ""
	}
	response, err := http.ReadResponse(bufio.NewReader(c), nil)
	if err != nil {
		return ""
	}
	defer func() { _ = response.Body.Close() }()
	if part := partOf[response.StatusCode]; part != "" {
		return part
	}
	if response.StatusCode != http.StatusOK {
		return ""
	}
	text := make([]byte, 16)
	n, _ := response.Body.Read(text)
	return string(text[:n])
}
