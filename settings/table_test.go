package settings

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/queue"
)

// A row can be used as it stands: its default is a value, its names are its own, and its texts are
// sentences.
func TestTable(t *testing.T) {
	seen := map[string]bool{}
	for _, row := range table {
		for _, flag := range row.Flags() {
			for _, name := range []string{flag.Name, flag.Alias} {
				if name != "" && seen[name] {
					t.Errorf("--%s is there twice", name)
				}
				seen[name] = true
			}
		}
		for _, text := range []string{row.Help, row.More, row.File} {
			if text != "" && !strings.HasSuffix(text, ".") || row.Help == "" {
				t.Errorf("--%s: %q is no sentence", row.Name, text)
			}
		}
		if err := New([]Row{row}, nil, nil).Check(); err != nil {
			t.Errorf("the default: %v", err)
		}
		if !slices.Contains(topics, row.Topic) {
			t.Errorf("--%s needs a topic: the page has no heading %q", row.Name, row.Topic.Title)
		}
	}
}

// The settings that hold for the whole cluster are those that travel through the log: all that
// operators can set, and those of the next feature level.
func TestLimitsOfTheCluster(t *testing.T) {
	next := []string{"complete_grace", "hold_max", "mode", "new_per_minute", "pace", "session_max"}
	without := []string{"down_keep", "down_ramp", "then", "tunnels", "until"} // they have no variable
	var got, offered []string
	for _, row := range table {
		if row.Scope == PerCluster {
			got = append(got, strings.ReplaceAll(row.Name, "-", "_"))
		}
	}
	for _, s := range queue.Settings {
		offered = append(offered, s.Name)
		if !slices.Contains(got, s.Name) && !slices.Contains(without, s.Name) {
			t.Errorf("%s has no variable", s.Name)
		}
	}
	for _, name := range got {
		if !slices.Contains(offered, name) && !slices.Contains(next, name) {
			t.Errorf("%s does not travel through the log", name)
		}
	}
}

// The README and the other pages name variables that exist, with the default that they have.
func TestPagesNameWhatExists(t *testing.T) {
	pages, err := filepath.Glob("../docs/*.md")
	if err != nil || len(pages) < 5 {
		t.Fatal(pages, err)
	}
	known, defaults := variables(), map[string]string{}
	for _, row := range table {
		defaults[row.variable()] = row.Default
	}
	name := regexp.MustCompile(`\bWR_[A-Z_]*[A-Z]\b`)
	line := regexp.MustCompile("(?m)^\\| `(WR_[A-Z_]+)`[^|]*\\| `([^`|]*)` \\|")
	for _, page := range append(pages, "../README.md", "../SECURITY.md") {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range name.FindAllString(string(text), -1) {
			if _, found := slices.BinarySearch(known, name); !found && name != "WR_X_FILE" {
				t.Errorf("%s names %s, which nothing reads", page, name)
			}
		}
		for _, m := range line.FindAllStringSubmatch(string(text), -1) {
			if want := defaults[m[1]]; want != "" && m[2] != want {
				t.Errorf("%s: the default of %s is %q there, and %q in the table", page, m[1], m[2], want)
			}
		}
	}
}

// A text from elsewhere is read as that of a flag, and the error does not name the flag.
func TestParse(t *testing.T) {
	say := func(_ any, err error) string {
		if err != nil {
			return err.Error()
		}
		return ""
	}
	for _, c := range []struct{ got, want string }{
		{say(MaxActive.Parse("500")), ""},
		{say(MaxActive.Parse("lots")), `"lots" is not a number between 0 and 1073741824`},
		{say(MaxActive.Parse("1.5")), `"1.5" is not a whole number between 0 and 1073741824`},
		{say(ActiveTTL.Parse("1m30s")), ""},
		{say(ActiveTTL.Parse("0")), `"0" is not a number of seconds between 0.1 and 2678400`},
		{say(FirstHitTTL.Parse("soon")), `"soon" is neither 0, for off, nor 0.1 to 2678400 seconds`},
		{say(OneOf("a", "b").Parse("c")), `"c" is not one of a, b`},
	} {
		if c.got != c.want {
			t.Errorf("got %s, want %s", c.got, c.want)
		}
	}
	if d, err := ActiveTTL.Parse("90"); d != 90*time.Second || err != nil {
		t.Errorf("90 is %v, %v", d, err)
	}
}
