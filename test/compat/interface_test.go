package compat

import (
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/alicebob/miniredis/v2"

	"github.com/openwaitingroom/owr/internal/metric"
	"github.com/openwaitingroom/owr/settings"
	"github.com/openwaitingroom/owr/test/harness"
)

const interfaceFile = "testdata/interface.txt"

func TestInterfaceOnlyGrows(t *testing.T) {
	t.Parallel()
	want := readLines(t, interfaceFile)
	got := observe(t, harness.Binary(t), func(f facts) bool { return len(f.missing(want)) == 0 })
	for _, line := range got.missing(want) {
		t.Errorf("a release had this, and this version does not: %s", line)
	}
}

// observe runs an owr and returns its interface. Redis and the access log are written in the
// background, so it reads those until enough reports true or patience ends.
func observe(t *testing.T, binary string, enough func(facts) bool) facts {
	t.Helper()
	n, redis, log := newNode(t, binary), miniredis.RunT(t), filepath.Join(t.TempDir(), "access.log")
	maps.Copy(n.Settings, harness.Settings{
		"WR_REDIS_HOST": redis.Host(), "WR_REDIS_PORT": redis.Port(), "WR_ACCESS_LOG": log,
	})
	start(t, n)
	f := facts{}
	f.addTables()
	f.addManual(n)
	f.addCounters(admin(t, n, "GET /metrics").body)
	f.addOpenAPI(admin(t, n, "GET /v1/openapi.json").body)
	f.addResponses(t, n)
	f.addExitCodes(t, n)
	harness.Poll(patience, func() bool {
		f.addRedis(redis)
		text, _ := os.ReadFile(log) // without a file its fields are missing
		for line := range strings.Lines(string(text)) {
			f.addFields("access-log", line)
		}
		return enough(f)
	})
	return f
}

// addTables adds what one running node does not show: all metrics, and the choices of settings.
func (f facts) addTables() {
	for _, m := range metric.Catalog {
		f.add("metric %s %s %s", m.Name, m.Kind, m.Labels)
	}
	for _, row := range settings.In(settings.Public, settings.Room, settings.Majority, settings.Edge,
		settings.Redis, settings.Cluster, settings.Admin, settings.Client, settings.Log) {
		for _, word := range row.Words {
			f.add("choice --%s %s", row.Name, word)
		}
		if row.Alias != "" {
			f.add("alias --%s --%s", row.Name, row.Alias)
		}
	}
}

var (
	manEscapes  = strings.NewReplacer(`\-`, "-", `\&`, "")
	manFlag     = regexp.MustCompile(`\\fB(-[\w-]+)\\fR`)
	manVariable = regexp.MustCompile(`(?m)\((WR_\w+)\)$`)
	manDefault  = regexp.MustCompile(`(?m)^Default: (.*)\.$`)
	manExitCode = regexp.MustCompile(`(?m)^\.B (\d+)$`)
)

// addManual adds commands, flags, variables and defaults. The manual page is made from the parser.
func (f facts) addManual(n *harness.Node) {
	_, page := n.Run("man")
	for _, section := range strings.Split(manEscapes.Replace(page), "\n.SS owr ")[1:] {
		command := strings.TrimSpace(section[:strings.IndexAny(section, "<[\n")])
		f.add("command %s", command)
		for entry := range strings.SplitSeq(section, "\n.TP\n") {
			rest := ""
			if m := manVariable.FindStringSubmatch(entry); m != nil {
				rest = " " + m[1]
			}
			if m := manDefault.FindStringSubmatch(entry); m != nil {
				rest += " default " + m[1]
			}
			for _, m := range manFlag.FindAllStringSubmatch(entry, -1) {
				f.add("flag %s %s%s", command, m[1], rest)
			}
		}
	}
	for _, m := range manExitCode.FindAllStringSubmatch(page, -1) {
		f.add("exit %s", m[1])
	}
}

var (
	counterSeries = regexp.MustCompile(`(?m)^owr_\w+_total\{.*\}`)
	withoutRoom   = strings.NewReplacer(`,room="default"`, "", `room="default",`, "")
)

// addCounters adds the series that exist before the first visitor. Alerts rely on them.
func (f facts) addCounters(metrics string) {
	for _, series := range counterSeries.FindAllString(metrics, -1) {
		if !strings.Contains(series, "_requests_total") { // the test's own calls begin those
			f.add("series %s", withoutRoom.Replace(series))
		}
	}
}

var (
	arrayIndex = regexp.MustCompile(`\[\d+\]`)
	operation  = regexp.MustCompile(`^\.paths\.(.+)\.(get|put|post|patch|delete)\.(operationId|parameters\.(?:name|\$ref))$`)
	schemaPart = regexp.MustCompile(`^\.components\.(?:schemas|parameters)\.(.+)\.(?:type|enum|name|\$ref)$`)
)

// addOpenAPI adds routes, parameters and schemas. The tests of package admin hold the server to
// this document.
func (f facts) addOpenAPI(document string) {
	for at, v := range leaves(document) {
		at, value := arrayIndex.ReplaceAllString(at, ""), path.Base(fmt.Sprint(v))
		if m := operation.FindStringSubmatch(at); m != nil {
			f.add("route %s %s %s", strings.ToUpper(m[2]), m[1], value)
		}
		if m := schemaPart.FindStringSubmatch(at); m != nil {
			f.add("schema %s %s", strings.ReplaceAll(m[1], ".properties", ""), value)
		}
	}
}

func (f facts) addFields(source, text string) {
	for at, v := range leaves(text) {
		f.add("field %s %s %T", source, arrayIndex.ReplaceAllString(at, "[]"), v)
	}
}

func (f facts) addResponses(t *testing.T, n *harness.Node) {
	t.Helper()
	add := func(call string, r response) {
		f.add("status %s %d", call, r.status)
		f.addFields(call, r.body)
	}
	inside, waiting := arrive(t, n, "/"), arrive(t, n, "/")
	add("inside /wr_check", fetch(t, n, "/wr_check", inside))
	for _, path := range []string{
		"/", "/wr_check", "/wr_check?v=2", "/queue.html", "/wr_ready", "/wr_healthcheck",
	} {
		add("waiting "+path, fetch(t, n, path, waiting))
	}
	for _, call := range []string{
		"GET /livez", "GET /readyz", "GET /v1/status?_=1", "GET /v1/cluster", "GET /v1/keys",
		`PUT /v1/limits {"queue_max":9}`,
	} {
		add(call, admin(t, n, call))
	}
}

func (f facts) addExitCodes(t *testing.T, n *harness.Node) {
	t.Helper()
	for _, line := range []string{
		"status", "healthcheck", "nonsense", "serve --max-active lots", "keys remove 9", "keys remove 1",
	} {
		code, _ := n.Run(strings.Fields(line)...)
		f.add("exit %d owr %s", code, line)
	}
}

var visitorID = regexp.MustCompile(`[0-9a-f-]{36}`)

func (f facts) addRedis(redis *miniredis.Miniredis) {
	for _, key := range redis.Keys() {
		name := visitorID.ReplaceAllString(key, "ID")
		f.add("redis %s %s", name, redis.Type(key))
		fields, _ := redis.HKeys(key) // other types have none
		for _, field := range fields {
			f.add("redis %s field %s", name, visitorID.ReplaceAllString(field, "ID"))
		}
	}
}
