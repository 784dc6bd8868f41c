package compat

import (
	"archive/zip"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/openwaitingroom/owr/test/harness"
)

// Each release has left a data directory and a backup. This version opens them and says the same
// about them as the release did.
func TestStoredDataOpensWhole(t *testing.T) {
	t.Parallel()
	archives, _ := filepath.Glob("testdata/*/data.zip")
	if len(archives) < 2 {
		t.Fatalf("got %q, want the data of each release", archives)
	}
	for _, archive := range archives {
		dir := filepath.Dir(archive)
		t.Run(filepath.Base(dir)+"/directory", func(t *testing.T) {
			t.Parallel()
			n := newNode(t, harness.Binary(t))
			files, err := zip.OpenReader(archive)
			must(t, err)
			defer files.Close()
			must(t, os.CopyFS(n.DataDir(), files))
			checkState(t, n, filepath.Join(dir, "data.txt"))
		})
		t.Run(filepath.Base(dir)+"/backup", func(t *testing.T) {
			t.Parallel()
			n := newNode(t, harness.Binary(t))
			if code, out := n.Run("restore", "--from", filepath.Join(dir, "backup")); code != 0 {
				t.Fatalf("owr restore: exit code %d: %s", code, out)
			}
			checkState(t, n, filepath.Join(dir, "backup.txt"))
		})
	}
}

func checkState(t *testing.T, n *harness.Node, file string) {
	t.Helper()
	want := readLines(t, file)
	var visitors []visitor
	for _, line := range want {
		if words := strings.Fields(line); words[0] == "visitor" {
			visitors = append(visitors, visitor{words[1], words[2]})
		}
	}
	start(t, n)
	for _, line := range state(t, n, visitors).missing(want) {
		t.Errorf("the release stored this, and this version does not show it: %s", line)
	}

	// Only a visitor that is not in the table has its cookie's signature checked.
	for _, v := range visitors {
		if v.path == "/" {
			must(t, n.Leave(visitorID.FindString(v.cookie)))
			fetch(t, n, v.path, v.cookie)
		}
	}
	if invalid, err := n.Metric("owr_invalid_cookies_total"); invalid != 0 || err != nil {
		t.Errorf("%v cookies of the release count as invalid (%v)", invalid, err)
	}
}

type visitor struct{ path, cookie string }

// stored says which fields of which calls come from stored data.
var stored = map[string]*regexp.Regexp{
	"/v1/status":             regexp.MustCompile(`^\.room.*\.(active|released|queued|max_active|queue_max|mode)$`),
	"/v1/keys":               regexp.MustCompile(`\.id$`),
	"/v1/config/history":     regexp.MustCompile(`\.(serial|hash|rooms)`),
	"/v1/rooms/sale/message": regexp.MustCompile(`\.text`),
	"/v1/audit":              regexp.MustCompile(`\.(action|before|after)`),
}

// state returns what operators and visitors see of the stored data.
func state(t *testing.T, n *harness.Node, visitors []visitor) facts {
	t.Helper()
	f := facts{}
	for path, fields := range stored {
		for at, v := range leaves(admin(t, n, "GET "+path).body) {
			if fields.MatchString(at) {
				f.add("%s %s %v", path, at, v)
			}
		}
	}
	for _, v := range visitors {
		if r := fetch(t, n, v.path, v.cookie); r.status == 200 {
			f.add("visitor %s %s inside", v.path, v.cookie)
		} else {
			f.add("visitor %s %s position %v", v.path, v.cookie, leaves(r.body)[".position"])
		}
	}
	return f
}
