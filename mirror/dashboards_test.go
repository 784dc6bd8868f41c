package mirror

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/internal/freeport"
	"github.com/openwaitingroom/owr/internal/testenv"
)

// TestDashboardsFindWhatTheyAskFor puts every question of deploy/redis to a real Redis.
func TestDashboardsFindWhatTheyAskFor(t *testing.T) {
	t.Parallel()
	server, r := startRedis(t), newRoom()
	actives, line := someVisitors(r)
	f := Figures{Index: 1, Active: len(actives), Released: 1, Queued: len(line), Slots: 4, Mode: "normal", EtaLow: 5, EtaHigh: 9}
	run(t, r, server.addr, 3, func(c *Config) {
		c.Figures, c.History, c.Others = func(int) Figures { return f }, 60, func() []Room { return []Room{} }
	})
	client := dial(t, server.addr)
	shown := []string{"wr:active", "wr:history", "wr:mirror", "wr:queue", "wr:released", "wr:room", "wr:rooms"}
	eventually(t, repaired, func() bool { return client.Exists(t.Context(), shown...).Val() == int64(len(shown)) },
		func() string { return fmt.Sprint(client.Keys(t.Context(), "*").Val()) })

	_, port, _ := net.SplitHostPort(server.addr)
	ask := func(question string) string {
		t.Helper()
		command := exec.CommandContext(t.Context(), testenv.Program(t, "redis-cli"), "-p", port, "-e")
		command.Stdin = strings.NewReader(question + "\n")
		answer, err := command.CombinedOutput()
		if err != nil {
			t.Errorf("%s: %v, %s", question, err, answer)
		}
		return strings.TrimSpace(string(answer))
	}
	numbers := strings.Join([]string{"active", "3", "released", "1", "queued", "4", "absent", "0", "max_active", "4", "mode", "normal"}, "\n")
	head := strings.Join(r.picture().queue, "\n")
	compare := func(question string) {
		t.Helper()
		switch answer := ask(question); {
		case answer == "":
			t.Errorf("%s has no answer", question)
		case strings.EqualFold(question, "HGETALL wr:room") && !strings.HasPrefix(answer, numbers),
			question == "LRANGE wr:queue 0 9" && answer != head,
			strings.EqualFold(question, "SCARD wr:released") && answer != "1":
			t.Errorf("%s is answered\n%s", question, answer)
		}
	}

	file, err := os.ReadFile("../deploy/redis/owr.redis-cli")
	if err != nil {
		t.Fatal(err)
	}
	questions := slices.DeleteFunc(strings.Split(string(file), "\n"), func(l string) bool { return l == "" || l[0] == '#' })
	if len(questions) != 10 {
		t.Errorf("%d questions, want ten", len(questions))
	}
	for _, q := range questions {
		q = strings.Replace(q, "LPOS wr:queue 00000000-0000-4000-8000-000000000000", "LPOS wr:queue "+text(line[1]), 1)
		compare(strings.Replace(q, "ZSCORE wr:active 00000000-0000-4000-8000-000000000000", "ZSCORE wr:active "+text(actives[0]), 1))
	}

	var dashboard struct {
		Panels []struct {
			Title   string
			Targets []struct{ Type, Command, KeyName, Query, Expr string }
		}
	}
	if file, err = os.ReadFile("../deploy/redis/owr-redis.json"); err == nil {
		err = json.Unmarshal([]byte(strings.ReplaceAll(string(file), "${prefix}", "wr:")), &dashboard)
	}
	if err != nil || len(dashboard.Panels) == 0 {
		t.Fatal(err, len(dashboard.Panels))
	}
	for _, p := range dashboard.Panels {
		for _, q := range p.Targets {
			switch {
			case q.Expr != "": // for Prometheus
			case q.Type == "cli":
				compare(q.Query)
			case q.Command == "xrange": // the plugin adds the time range of the dashboard
				compare(fmt.Sprintf("XRANGE %s %d +", q.KeyName, time.Now().Add(-time.Hour).UnixMilli()))
			default:
				compare(q.Command + " " + q.KeyName)
			}
		}
	}
	t.Run("redis_exporter", func(t *testing.T) {
		sizes := exported(t, server.addr)
		for key, want := range map[string]int{"wr:queue": len(line), "wr:active": len(actives), "wr:released": 1} {
			if line := fmt.Sprintf("redis_key_size{db=\"db0\",key=%q} %d\n", key, want); !strings.Contains(sizes, line) {
				t.Errorf("no %sin\n%s", line, sizes)
			}
		}
	})
}

// exported returns what Debian's redis_exporter says of the keys of the room, started as
// docker-compose.yml starts it.
func exported(t *testing.T, redis string) string {
	t.Helper()
	program := testenv.Program(t, "prometheus-redis-exporter")
	file, err := os.ReadFile("../docker-compose.yml")
	if err != nil {
		t.Fatal(err)
	}
	keys := regexp.MustCompile(`REDIS_EXPORTER_CHECK_SINGLE_KEYS: (\S+)`).FindSubmatch(file)
	if keys == nil {
		t.Fatal("docker-compose.yml does not say which keys redis_exporter looks at")
	}
	address := freeport.Address(t)
	exporter := exec.CommandContext(t.Context(), program, "-redis.addr", "redis://"+redis, "-web.listen-address", address, "-check-single-keys", string(keys[1]))
	if err := exporter.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() {
		_ = exporter.Process.Kill()
		_ = exporter.Wait() // killed
	}()
	var text []byte
	eventually(t, repaired, func() bool {
		answer, err := http.Get("http://" + address + "/metrics")
		if err != nil {
			return false
		}
		defer answer.Body.Close()
		text, err = io.ReadAll(answer.Body)
		return err == nil && strings.Contains(string(text), "redis_key_size")
	}, func() string { return string(text) })
	return string(text)
}
