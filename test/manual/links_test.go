// Package manual checks the manual: its links lead somewhere, and its tutorial works as printed.
package manual

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

var (
	repository = os.DirFS("../..")

	relativeLink = regexp.MustCompile(`\]\(([^):\s]+)\)`)
	pageMention  = regexp.MustCompile(`\bdocs/[\w/-]+\.md(#[\w-]+)?`)
	heading      = regexp.MustCompile(`(?m)^#+ (.+)$`)
	punctuation  = regexp.MustCompile(`[^\w -]`)

	sourceEndings = []string{".go", ".yaml", ".yml", ".txt", ".env", ".service", ".redis-cli"}
)

func TestLinks(t *testing.T) {
	for _, link := range brokenLinks(t, repository) {
		t.Error(link)
	}
}

func TestBrokenLinksAreFound(t *testing.T) {
	got := brokenLinks(t, fstest.MapFS{
		"alert.yaml": {Data: []byte("docs/a.md#one-two docs/b.md")},
		"docs/a.md":  {Data: []byte("# One, two\n[](#one-two) [](#three) [](../alert.yaml) [](c.md)")},
	})
	want := []string{"alert.yaml: no docs/b.md", "docs/a.md: no docs/a.md#three", "docs/a.md: no docs/c.md"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// brokenLinks checks the links of all pages, and the pages that code and deployment files name.
func brokenLinks(t *testing.T, tree fs.FS) (broken []string) {
	t.Helper()
	err := fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (name == "bin" || name == "owr-data" || name != "." && name[0] == '.'):
			return fs.SkipDir
		case name == "test/manual/links_test.go": // its examples are broken on purpose
			return nil
		case path.Ext(name) != ".md" && !slices.Contains(sourceEndings, path.Ext(name)):
			return nil
		}
		text, err := fs.ReadFile(tree, name)
		for _, target := range targets(name, string(text)) {
			if !exists(tree, target) {
				broken = append(broken, fmt.Sprintf("%s: no %s", name, target))
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return broken
}

// targets returns what a file refers to, as paths from the root with their anchors.
func targets(name, text string) (all []string) {
	if path.Ext(name) != ".md" {
		return pageMention.FindAllString(text, -1)
	}
	for _, m := range relativeLink.FindAllStringSubmatch(text, -1) {
		if strings.HasPrefix(m[1], "#") {
			all = append(all, name+m[1])
		} else {
			all = append(all, path.Join(path.Dir(name), m[1]))
		}
	}
	return all
}

func exists(tree fs.FS, target string) bool {
	name, anchor, _ := strings.Cut(target, "#")
	if anchor == "" {
		_, err := fs.Stat(tree, name)
		return err == nil
	}
	text, err := fs.ReadFile(tree, name)
	return err == nil && slices.ContainsFunc(heading.FindAllStringSubmatch(string(text), -1), func(m []string) bool {
		return anchor == strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-")
	})
}
