package compat

import (
	"archive/zip"
	"bytes"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/openwaitingroom/owr/test/harness"
)

var (
	release = flag.String("release", "", "record a release under this name")
	source  = flag.String("source", "../..", "the source tree of that release")
)

// TestRecord adds a release to testdata. Run it on the release's commit:
//
//	go test ./test/compat -run TestRecord -release v1.2.3
func TestRecord(t *testing.T) {
	if *release == "" {
		t.Skip("-release NAME records a release")
	}
	dir := filepath.Join("testdata", *release)
	must(t, os.Mkdir(dir, 0o755)) // a record is never replaced
	binary := buildAhead(t)
	recordData(t, newNode(t, binary), dir)
	all := observe(t, binary, func(facts) bool { return false })
	for _, line := range readLines(t, interfaceFile) {
		all[line] = true
	}
	all.write(t, interfaceFile)
}

// buildAhead builds the release with its cluster clock a century ahead. Cluster time never runs
// backwards, so the recorded visitors do not expire as the files grow old.
func buildAhead(t *testing.T) string {
	t.Helper()
	const file, clock = "cluster/node.go", "newClusterClock(time.Now)"
	const ahead = "newClusterClock(func() time.Time { return time.Now().Add(876000 * time.Hour) })"
	text, err := os.ReadFile(filepath.Join(*source, file))
	if !bytes.Contains(text, []byte(clock)) {
		t.Fatalf("%s lacks %s (%v)", file, clock, err)
	}
	binary := filepath.Join(t.TempDir(), "owr")
	must(t, os.WriteFile(binary+".go", bytes.Replace(text, []byte(clock), []byte(ahead), 1), 0o600))
	must(t, os.WriteFile(binary+".json", fmt.Appendf(nil, `{"Replace":{%q:%q}}`, file, binary+".go"), 0o600))
	build := exec.Command("go", "build", "-buildvcs=false", "-overlay", binary+".json", "-o", binary, "./cmd/owr")
	build.Dir, build.Stderr = *source, os.Stderr
	must(t, build.Run())
	return binary
}

// recordData makes each kind of change twice: once for the snapshot that the backup causes, and
// once for the log behind it.
func recordData(t *testing.T, n *harness.Node, dir string) {
	t.Helper()
	start(t, n)
	visitors := populate(t, n, 1)
	state(t, n, visitors).write(t, filepath.Join(dir, "backup.txt"))
	if code, out := n.Run("backup", "--out", filepath.Join(dir, "backup")); code != 0 {
		t.Fatalf("owr backup: exit code %d: %s", code, out)
	}
	visitors = append(visitors, populate(t, n, 2)...)
	state(t, n, visitors).write(t, filepath.Join(dir, "data.txt"))
	n.Terminate(patience)

	var packed bytes.Buffer
	archive := zip.NewWriter(&packed)
	must(t, archive.AddFS(os.DirFS(n.DataDir())))
	must(t, archive.Close())
	must(t, os.WriteFile(filepath.Join(dir, "data.zip"), packed.Bytes(), 0o644))
}

func populate(t *testing.T, n *harness.Node, round int) (visitors []visitor) {
	t.Helper()
	change := func(format string, args ...any) {
		if r := admin(t, n, fmt.Sprintf(format, args...)); r.status != 200 {
			t.Fatalf("%s: %d %s", format, r.status, r.body)
		}
	}
	fill := func(path string) {
		for range 4 {
			visitors = append(visitors, visitor{path, arrive(t, n, path)})
		}
	}
	change(`PUT /v1/limits {"max_active":2,"queue_max":%d}`, 100*round)
	fill("/")
	change("POST /v1/keys/rotate")
	if admin(t, n, "GET /v1/rooms").status == 404 {
		return visitors // a release with one room
	}
	change(`PUT /v1/config {"version":1,"serial":%d,"rooms":[`+
		`{"name":"sale","match":[{"path":"/sale"}]},{"name":"default"}]}`, round)
	change(`PUT /v1/rooms/sale/message {"text":"round %d"}`, round)
	harness.WaitFor(t, "the proxy routes to the room", patience, func() bool {
		return strings.Contains(admin(t, n, "GET /metrics").body, `owr_origin_first_byte_seconds_count{room="sale"}`)
	})
	fill("/sale")
	change(`PUT /v1/rooms/sale/mode {"mode":"hold"}`)
	return visitors
}

func (f facts) write(t *testing.T, path string) {
	t.Helper()
	text := strings.TrimSpace(strings.Join(slices.Sorted(maps.Keys(f)), "\n")) + "\n"
	must(t, os.WriteFile(path, []byte(text), 0o644))
}
