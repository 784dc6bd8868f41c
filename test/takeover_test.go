package test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/internal/testenv"
	"github.com/openwaitingroom/owr/test/harness"
)

// luaModule is there on Debian after `make tools`.
const luaModule = "/usr/lib/nginx/modules/ngx_http_lua_module.so"

// TestTheOldRoomIsReplaced does what the README says: another program in place of the OpenResty
// room, with the same variables. Everybody keeps slot, place and cookie, and a newcomer is behind
// them.
func TestTheOldRoomIsReplaced(t *testing.T) {
	t.Parallel()
	if _, err := os.Stat(luaModule); err != nil {
		testenv.Missing(t, "libnginx-mod-http-lua")
	}
	testenv.Program(t, "nginx")
	origin, redis := harness.NewOrigin(t), harness.NewRedis(t)
	const slots = 3
	address, stop := startLuaRoom(t, origin.URL, redis.Port, slots)

	people := make([]*person, 9)
	for n := range people {
		people[n] = newPerson(t)
		if inside := people[n].enters(address); inside != (n < slots) {
			t.Fatalf("the old room: visitor %d is inside: %v", n, inside)
		}
		if n < slots {
			continue
		}
		if place := people[n].place(address); place != n-slots+1 {
			t.Fatalf("the old room: visitor %d has place %d", n, place)
		}
	}
	people[1].place(address) // the old room puts a visitor inside in line too, if its page still asks
	// One leaves, so the first in line is called. Before it hears of that, the old room is stopped.
	ctx := context.Background()
	must(t, redis.Client.ZRem(ctx, "wr:active", people[0].id(address)).Err())
	harness.WaitFor(t, "the old room calls the next one", 10*time.Second, func() bool {
		called, err := redis.Client.SIsMember(ctx, "wr:released", people[slots].id(address)).Result()
		return err == nil && called
	})
	stop()

	settings := redis.Settings()
	settings["WR_MAX_ACTIVE"] = fmt.Sprint(slots)
	node := harness.NewNode(t, "n1", origin.URL, settings)
	// Their pages go on asking, so Redis takes its time.
	must(t, redis.Client.Do(ctx, "client", "pause", "1500", "all").Err())
	node.Start()
	for asked := 0; !node.Ready() || asked == 0; {
		for _, p := range people[1:] {
			if res, err := p.http.Get(node.URL + "/wr_check"); err == nil {
				res.Body.Close()
				asked++
			}
		}
	}
	newcomer := newPerson(t)
	if newcomer.enters(node.URL) {
		t.Error("a newcomer is let in, though the room is full")
	}
	for n := len(people) - 1; n > slots; n-- {
		if place := people[n].place(node.URL); place != n-slots {
			t.Errorf("visitor %d had place %d when the old room ended, and has %d", n, n-slots, place)
		}
	}
	if place := newcomer.place(node.URL); place != len(people)-slots {
		t.Errorf("the newcomer has place %d behind %d visitors", place, len(people)-slots-1)
	}
	people[slots].place(node.URL) // it was called over there, and hears of it here
	for n := 1; n <= slots; n++ {
		if !people[n].enters(node.URL) {
			t.Errorf("visitor %d has lost its slot", n)
		}
	}
	harness.WaitFor(t, "Redis shows the same line", 10*time.Second, func() bool {
		line, err := redis.Client.LRange(ctx, "wr:queue", 0, -1).Result()
		return err == nil && len(line) == len(people)-slots && line[0] == people[slots+1].id(node.URL)
	})
}

// startLuaRoom starts the room of bench/room, which keeps its visitors as the OpenResty room does.
func startLuaRoom(t *testing.T, origin string, redis, slots int) (url string, stop func()) {
	t.Helper()
	dir, port := t.TempDir(), harness.Port(t)
	scripts, err := filepath.Abs("../bench/room")
	must(t, err)
	site := strings.TrimPrefix(origin, "http://")
	conf := fmt.Sprintf(`load_module /usr/lib/nginx/modules/ndk_http_module.so;
load_module %s;
daemon off; master_process off; pid %[2]s/pid; error_log %[2]s/error.log;
events {}
http {
  access_log off;
  client_body_temp_path %[2]s/1; proxy_temp_path %[2]s/2; fastcgi_temp_path %[2]s/3; uwsgi_temp_path %[2]s/4; scgi_temp_path %[2]s/5;
  lua_package_path "%[3]s/?.lua;/usr/share/lua/5.1/?.lua;;";
  init_by_lua_block {
    room = require("room").new { host = "127.0.0.1", port = %[4]d, max_active = %[5]d, active_ttl = 60, release_interval = 0.2 }
  }
  init_worker_by_lua_block { room:start() }
  server {
    listen %[6]s;
    location = /queue.html { return 200 'Please wait'; }
    location = /wr_check { default_type application/json; content_by_lua_block { room:check() } }
    location / { access_by_lua_block { room:gate() } proxy_pass http://%[7]s; }
  }
}
`, luaModule, dir, scripts, redis, slots, harness.Address(port), site)
	file := filepath.Join(dir, "nginx.conf")
	must(t, os.WriteFile(file, []byte(conf), 0o600))
	nginx := exec.Command("nginx", "-p", dir, "-c", file, "-e", filepath.Join(dir, "error.log"))
	must(t, nginx.Start())
	ended := make(chan error, 1)
	go func() { ended <- nginx.Wait() }()
	stopped := false
	stop = func() {
		if stopped {
			return
		}
		stopped = true
		_ = nginx.Process.Signal(syscall.SIGTERM)
		<-ended
	}
	t.Cleanup(stop)
	harness.WaitFor(t, "the old room serves", 10*time.Second, func() bool {
		res, err := http.Get(harness.URL(port) + "/queue.html")
		if err != nil {
			return false
		}
		return res.Body.Close() == nil && res.StatusCode == http.StatusOK
	})
	return harness.URL(port), stop
}

// A person has a browser that keeps its cookies, whichever program answers.
type person struct {
	t    *testing.T
	http *http.Client
}

func newPerson(t *testing.T) *person {
	jar, err := cookiejar.New(nil)
	must(t, err)
	return &person{t, &http.Client{
		Jar: jar, Timeout: 10 * time.Second, Transport: &http.Transport{DisableKeepAlives: true},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
}

func (p *person) get(url string) (*http.Response, []byte) {
	p.t.Helper()
	res, err := p.http.Get(url)
	must(p.t, err)
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	must(p.t, err)
	return res, body
}

// enters reports whether the site answers.
func (p *person) enters(room string) bool {
	p.t.Helper()
	res, _ := p.get(room + "/")
	return res.StatusCode == http.StatusOK
}

// place returns the place in line; 0: there is none.
func (p *person) place(room string) int {
	p.t.Helper()
	res, body := p.get(room + "/wr_check")
	if res.StatusCode != http.StatusOK {
		return 0
	}
	var answer struct{ Position int }
	if err := json.Unmarshal(body, &answer); err != nil {
		p.t.Fatalf("%s: %v", body, err)
	}
	return answer.Position
}

func (p *person) id(room string) string {
	p.t.Helper()
	req, err := http.NewRequest(http.MethodGet, room, nil)
	must(p.t, err)
	for _, c := range p.http.Jar.Cookies(req.URL) {
		if c.Name == "wr_token" {
			return c.Value[:36]
		}
	}
	p.t.Fatal("the browser has no cookie of a room")
	return ""
}

// An account that may write to Redis and not read all of it is a mistake of the operator's. The
// line of the old room must outlive it.
func TestAnOldRoomThatCannotBeRead(t *testing.T) {
	t.Parallel()
	redis, ctx := harness.NewRedis(t), context.Background()
	line := []any{"0b0a7a1c-9f8e-4d7c-8a6b-000000000001", "0b0a7a1c-9f8e-4d7c-8a6b-000000000002"}
	must(t, redis.Client.RPush(ctx, "wr:queue", line...).Err())
	must(t, redis.Client.Do(ctx, "acl", "setuser", "owr", "on", ">secret", "~*", "+@all", "-lrange").Err())
	settings := redis.Settings()
	settings["WR_REDIS_USER"], settings["WR_REDIS_PASS"] = "owr", "secret"
	node := harness.NewNode(t, "n1", "http://127.0.0.1:1", settings)
	node.Start()
	node.WaitReady()
	paused := func() string {
		res, err := http.Get(node.AdminURL + "/v1/mirror")
		must(t, err)
		defer res.Body.Close()
		body, err := io.ReadAll(res.Body)
		must(t, err)
		return string(body)
	}
	harness.WaitFor(t, "the mirror is paused", 10*time.Second, func() bool { return strings.Contains(paused(), `"paused":true`) })
	must(t, redis.Client.Do(ctx, "acl", "setuser", "owr", "+lrange").Err())
	replaced := func() bool {
		left, err := redis.Client.LLen(ctx, "wr:queue").Result()
		return err == nil && left != int64(len(line))
	}
	if harness.Poll(2*time.Second, replaced) { // a mirror that is not paused writes within one
		t.Error("the old line is gone")
	}
	req, err := http.NewRequest(http.MethodPut, node.AdminURL+"/v1/mirror", strings.NewReader(`{"paused":false}`))
	must(t, err)
	req.Header.Set("Content-Type", "application/json")
	res, err := http.DefaultClient.Do(req)
	must(t, err)
	res.Body.Close()
	harness.WaitFor(t, "the mirror writes once an operator resumes it", 10*time.Second, replaced)
	if !strings.Contains(node.Log(), "owr import redis --merge") {
		t.Error("the log does not say what to do")
	}
}
