package main

import (
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// TestImports holds the picture of docs/design.md: imports point down. The packages of one line are
// strangers to each other, and this command plugs them together.
func TestImports(t *testing.T) {
	const ours = "github.com/openwaitingroom/owr/"
	mayImport := map[string][]string{ // beside itself and internal
		"proxy": {"queue", "route"},

		// The parts of the proxy. The proxy itself drives them.
		"proxy/http1":    nil,
		"proxy/via":      {"proxy/http1"},
		"proxy/access":   {"proxy/http1", "proxy/via", "queue"},
		"proxy/identity": {"queue"},
		"proxy/crawler":  nil,
		"proxy/asset":    {"proxy/http1"},
		"proxy/gate":     {"proxy/http1", "proxy/via", "proxy/identity", "proxy/internal/meaning", "queue", "route"},
		"proxy/lang":     nil,
		"proxy/push":     {"proxy/http1", "queue"},
		"proxy/template": {"proxy/http1"},
		"proxy/page":     {"proxy/access", "proxy/http1", "proxy/via", "proxy/gate", "proxy/internal/meaning", "proxy/lang", "proxy/push", "proxy/template", "queue"},
		"proxy/origin":   {"proxy/http1", "proxy/via", "queue"},

		"proxy/internal/meaning":  nil,
		"proxy/internal/conns":    {"proxy/gate", "proxy/origin", "proxy/via"},
		"proxy/internal/dispatch": {"proxy/access", "proxy/asset", "proxy/gate", "proxy/http1", "proxy/internal/meaning", "proxy/origin", "proxy/page", "proxy/push", "proxy/via", "queue", "route"},
		"proxy/internal/loop":     {"proxy/gate", "proxy/http1", "proxy/internal/conns", "proxy/internal/dispatch", "proxy/origin", "proxy/page", "proxy/push", "queue"},

		"admin":    {"intake", "queue", "route"},
		"intake":   {"queue"},
		"settings": {"queue"},
		"cluster":  {"queue", "route"},
		"mirror":   {"queue", "route"},
		"queue":    nil,
		"route":    nil,
		"document": {"proxy/gate", "proxy/http1", "proxy/page", "proxy/via", "queue", "route", "settings"}, // it asks the owners of the ranges; none of them knows it
		"convert":  {"document", "proxy/lang", "proxy/page"},
		"internal": nil,
	}
	files := 0
	err := filepath.WalkDir("../..", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		dir := strings.TrimPrefix(filepath.ToSlash(filepath.Dir(path)), "../../")
		top, _, _ := strings.Cut(dir, "/")
		if _, part := mayImport[dir]; part {
			top = dir
		}
		allowed, held := mayImport[top]
		if !held {
			return nil
		}
		files++
		parsed, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ImportsOnly)
		if err != nil {
			return err
		}
		for _, spec := range parsed.Imports {
			imported, _ := strconv.Unquote(spec.Path.Value)
			rest, own := strings.CutPrefix(imported, ours)
			if !own {
				continue
			}
			inside := rest == top || strings.HasPrefix(rest, top+"/") || strings.HasPrefix(rest, "internal/")
			if !inside && !slices.ContainsFunc(allowed, func(a string) bool { return rest == a }) {
				t.Errorf("%s imports %s: package %s may import only %q of ours, and internal", path, imported, top, allowed)
			}
		}
		return nil
	})
	if err != nil || files < 100 {
		t.Errorf("%d files: %v", files, err)
	}
}

// The image is built from what .dockerignore lets through: every package that the program is made
// of.
func TestTheImageHasEveryPackage(t *testing.T) {
	text, err := os.ReadFile("../../.dockerignore")
	if err != nil {
		t.Fatal(err)
	}
	packages, err := exec.Command("go", "list", "-deps", ".").Output()
	if err != nil {
		t.Fatal(err)
	}
	sent, ours := strings.Fields(string(text)), 0
	for name := range strings.FieldsSeq(string(packages)) {
		if rest, own := strings.CutPrefix(name, "github.com/openwaitingroom/owr/"); own {
			ours++
			if top, _, _ := strings.Cut(rest, "/"); !slices.Contains(sent, "!"+top) {
				t.Errorf("%s needs the line !%s in .dockerignore", name, top)
			}
		}
	}
	if ours < 10 {
		t.Errorf("go list names %d packages of ours: %s", ours, packages)
	}
}
