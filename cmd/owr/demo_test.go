package main

import (
	"bytes"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/openwaitingroom/owr/internal/testenv"
	"github.com/openwaitingroom/owr/settings"
)

// The nodes of the demonstration are told what it was told, by flags, variables and files alike.
func TestTheDemosNodesHaveItsSettings(t *testing.T) {
	pass := filepath.Join(t.TempDir(), "pass")
	if err := os.WriteFile(pass, []byte("hunter2-hunter2\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name    string
		environ []string
		args    []string
	}{
		{"nothing", nil, nil},
		{"flags", nil, []string{"--max-active=7", "--active-ttl=5", "--first-hit-ttl=0", "--release-interval=1.5", "--log-format=json", "--log-level=warn"}},
		{"variables", []string{"WR_MAX_ACTIVE=0", "WR_QUEUE_MAX=9", "WR_QUEUE_TTL=1h", "WR_CLAIM_TTL=30", "WR_QUEUE_ABSENT=10"}, nil},
		{"a Redis with a password in a file", []string{"WR_REDIS_HOST=redis.internal", "WR_REDIS_PORT=6380", "WR_REDIS_USERNAME=owr", "WR_REDIS_PASSWORD_FILE=" + pass, "WR_REDIS_DB=3"}, []string{"--redis-key-prefix=x:"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			line, err := parseCommandLine(append([]string{"demo"}, c.args...), c.environ, io.Discard)
			if err != nil {
				t.Fatal(err)
			}
			want, err := line.flags.Demo.config(line.Values)
			if err != nil {
				t.Fatal(err)
			}
			if want.EmbeddedRedis {
				want.Redis = net.JoinHostPort(demoLoopback, "6399")
			}
			nodes, err := planDemo(want, demoHosts(3))
			if err != nil {
				t.Fatal(err)
			}
			site := &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 80}
			environ := append(slices.Concat(want.Environ(), demoSettings(want, nodes, site)), "WR_NODE_ID=n2", "WR_CLUSTER_LISTEN="+nodes[1].cluster)
			child, err := parseCommandLine([]string{"demo-node", "--also="}, environ, io.Discard)
			if err != nil {
				t.Fatal(err)
			}
			got, err := child.flags.DemoNode.config(child.Values)
			if err != nil {
				t.Fatal(err)
			}
			if got.Limits != want.Limits || redisAddress(got.Values) != want.Redis || readLog(got.Values) != readLog(want.Values) {
				t.Errorf("got  %+v %s\nwant %+v %s", got.Limits, redisAddress(got.Values), want.Limits, want.Redis)
			}
			for _, row := range settingsOf("demo") {
				for _, flag := range row.Flags() {
					if flag.Name != "redis-host" && flag.Name != "redis-port" && got.Text(flag.Name) != want.Text(flag.Name) {
						t.Errorf("--%s is %q, want %q", flag.Name, got.Text(flag.Name), want.Text(flag.Name))
					}
				}
			}
			if settings.RedisPass.Of(got.Values) != settings.RedisPass.Of(want.Values) {
				t.Error("the nodes have another password for Redis")
			}
			if backend := settings.BackendURL.Of(got.Values).String(); len(got.Member.Peers) != demoNodes || backend != "http://127.0.0.1:80" || len(got.Also) != 0 {
				t.Errorf("%d peers, backend %s, also %q", len(got.Member.Peers), backend, got.Also)
			}
			var log bytes.Buffer
			child.Log(slog.New(slog.NewTextHandler(&log, nil)))
			if strings.Contains(log.String(), "unknown") {
				t.Errorf("a node does not know %s", log.String())
			}
		})
	}
}

// Each host makes one browser another visitor, so none may be a spelling of another one, and a node
// answers at each.
func TestDemoHostsArePlacesOfTheirOwn(t *testing.T) {
	for n, want := range map[int]int{0: 1, 1: 1, 2: 2} { // there are more where the machine has more
		if got := demoHosts(n); len(got) != want || got[0] != demoLoopback {
			t.Errorf("for %d visitors: %q, want %d", n, got, want)
		}
	}
	for _, n := range []int{3, 4, 1 << 20} {
		hosts := demoHosts(n)
		if len(hosts) > min(n, demoVisitors) || len(slices.Compact(slices.Sorted(slices.Values(hosts)))) != len(hosts) {
			t.Errorf("for %d visitors: %q", n, hosts)
		}
		addresses := demoAddresses(hosts)
		for _, h := range hosts {
			if a := strings.Trim(h, "[]"); a != "localhost" && !slices.Contains(addresses, a) {
				t.Errorf("for %d visitors: nobody listens at %s: %q", n, h, addresses)
			}
		}
		nodes, err := planDemo(demoConfig{Port: 20000}, hosts)
		if err != nil {
			t.Fatal(err)
		}
		for _, node := range nodes {
			if len(node.also) != len(addresses)-1 {
				t.Errorf("%s listens at %q beside %s, want all of %q", node.id, node.also, node.public, addresses)
			}
			// An outgoing connection could take a port of the range that systems give away.
			if _, port, _ := net.SplitHostPort(node.cluster); len(port) != 4 {
				t.Errorf("%s has the cluster port %s, want one from %d on", node.id, port, demoClusterPort)
			}
		}
	}
}

// A port is taken where any of the addresses is: what listens there would be taken for the node.
func TestAPortThatIsTakenSomewhereIsTaken(t *testing.T) {
	addresses := demoAddresses(demoHosts(4))
	for _, a := range addresses {
		l, err := net.Listen("tcp", net.JoinHostPort(a, "0"))
		if err != nil {
			t.Fatal(err)
		}
		taken := portOf(l)
		got, err := freePort(taken, addresses...)
		if err != nil || got == taken {
			t.Errorf("%d is taken at %s, and the free one is %d, %v", taken, a, got, err)
		}
		l.Close()
	}
}

func TestTheDemoSaysWhatToOpen(t *testing.T) {
	for _, c := range []struct {
		slots, inside, waiting int
		more                   bool
	}{
		{0, 0, 1, false}, {1, 1, 1, false}, {2, 2, 1, false}, {1000, demoVisitors, 0, true},
	} {
		line, err := parseCommandLine([]string{"demo", fmt.Sprintf("--max-active=%d", c.slots)}, nil, io.Discard)
		if err != nil {
			t.Fatal(err)
		}
		cfg, err := line.flags.Demo.config(line.Values)
		if err != nil {
			t.Fatal(err)
		}
		hosts := demoHosts(c.slots + 1)
		if len(hosts) < min(c.slots+1, 3) || c.more && len(hosts) < demoVisitors {
			t.Logf("this machine has %q alone", hosts)
			c.inside = min(c.inside, len(hosts))
			c.waiting = len(hosts) - c.inside
		}
		nodes, err := planDemo(cfg, hosts)
		if err != nil {
			t.Fatal(err)
		}
		for i, n := range nodes {
			n.cmd = &exec.Cmd{Process: &os.Process{Pid: 4711 + i}}
		}
		var out bytes.Buffer
		introduce(&out, cfg, nodes, hosts, &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 80})
		text := out.String()
		if in, wait := strings.Count(text, "is let in\n"), strings.Count(text, "waits, and"); in != c.inside || wait != c.waiting || strings.Contains(text, "--max-active ") != c.more {
			t.Errorf("%d slots: %d are let in, %d wait, want %d and %d:\n%s", c.slots, in, wait, c.inside, c.waiting, text)
		}
		for i, n := range nodes {
			for _, want := range []string{n.url(), n.admin, n.cluster, fmt.Sprintf("pid %d\n", 4711+i), fmt.Sprintf("  kill %d ", 4711+i)} {
				if !strings.Contains(text, want) {
					t.Errorf("%d slots: no %q in\n%s", c.slots, want, text)
				}
			}
		}
	}
}

// A node that cannot start ends the demonstration with the reason, and the others with it.
func TestADemoWhoseNodesDoNotStart(t *testing.T) {
	program := testenv.Program(t, "false")
	nodes, err := planDemo(demoConfig{Port: 20000}, demoHosts(1))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ name, program, says string }{
		{"they end at once", program, "has not come up: exit status 1"},
		{"there is no program", filepath.Join(t.TempDir(), "none"), "start node n1"},
	} {
		g := &demoGroup{over: make(chan struct{})}
		for _, n := range nodes {
			n.gone = make(chan struct{})
		}
		err := g.start(nodes, c.program, nil, t.TempDir(), io.Discard)
		if err == nil {
			err = g.allReady(t.Context())
		}
		g.end()
		if err == nil || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: %v, want %q", c.name, err, c.says)
		}
	}
}

func TestStandingSaysWhetherTheLineGoesOn(t *testing.T) {
	nodes := []*demoProcess{{public: "127.0.0.1:8080"}, {public: "127.0.0.1:8081"}, {public: "127.0.0.1:8082"}}
	for _, c := range []struct {
		left []*demoProcess
		says []string
	}{
		{nodes[1:], []string{"goes on", "http://127.0.0.1:8081/", "http://127.0.0.1:8082/"}},
		{nodes[:1], []string{"no majority", "http://127.0.0.1:8080/"}},
		{nil, []string{"No node is left"}},
	} {
		for _, want := range c.says {
			if got := standing(c.left); !strings.Contains(got, want) {
				t.Errorf("%d left: %q, want %q", len(c.left), got, want)
			}
		}
	}
}
