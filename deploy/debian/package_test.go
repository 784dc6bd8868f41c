package main

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/deploy/internal/build"
	"github.com/openwaitingroom/owr/deploy/internal/testenv"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// command runs a program of Debian's and returns what it says.
func command(t *testing.T, name string, args ...string) string {
	t.Helper()
	out, err := exec.Command(name, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, out)
	}
	return string(out)
}

func TestPackage(t *testing.T) {
	root, err := build.Root()
	must(t, err)
	made := time.Date(2026, 2, 3, 4, 5, 6, 0, time.UTC)
	path, err := newPackage(root, "v1.2.3", runtime.GOARCH, made, t.TempDir())
	must(t, err)
	again, err := newPackage(root, "v1.2.3", runtime.GOARCH, made, t.TempDir())
	must(t, err)
	if !bytes.Equal(read(t, path), read(t, again)) {
		t.Error("the same source gives another package the second time")
	}

	t.Run("contents", func(t *testing.T) {
		head := command(t, "dpkg-deb", "-I", path)
		for _, want := range []string{"Package: owr", "Version: 1.2.3-1", "Architecture: " + runtime.GOARCH, "postinst"} {
			if !strings.Contains(head, want) {
				t.Errorf("it lacks %q:\n%s", want, head)
			}
		}
		listed := command(t, "dpkg-deb", "-c", path)
		for _, want := range []string{
			`-rwxr-xr-x root/root .* \./usr/bin/owr\n`, `-rw-r----- root/root .* \./etc/owr/owr\.env\n`,
			`\./lib/systemd/system/owr\.service\n`, `\./usr/lib/sysusers\.d/owr\.conf\n`, `\./etc/logrotate\.d/owr\n`,
			`\./usr/share/doc/owr/copyright\n`, `\./usr/share/doc/owr/changelog\.gz\n`,
		} {
			if !regexp.MustCompile(want).MatchString(listed) {
				t.Errorf("it lacks %s:\n%s", want, listed)
			}
		}
	})
	t.Run("lintian", func(t *testing.T) {
		testenv.Program(t, "lintian")
		out, err := exec.Command("lintian", "--fail-on", "error", "--allow-root", path).CombinedOutput()
		if err != nil {
			t.Errorf("%v\n%s", err, out)
		}
		t.Logf("%s", out)
	})
	t.Run("install", func(t *testing.T) { install(t, path) })
}

// install puts the package into an empty directory, looks around there, and takes it out again.
func install(t *testing.T, path string) {
	if os.Getuid() != 0 {
		t.Skip("dpkg installs as root only")
	}
	root := t.TempDir()
	must(t, os.MkdirAll(filepath.Join(root, "var/lib/dpkg/updates"), 0o755))
	must(t, os.MkdirAll(filepath.Join(root, "var/lib/dpkg/info"), 0o755))
	must(t, os.MkdirAll(filepath.Join(root, "etc"), 0o755))
	must(t, os.WriteFile(filepath.Join(root, "var/lib/dpkg/status"), nil, 0o644))
	dpkg := func(args ...string) {
		t.Helper()
		command(t, "dpkg", append([]string{"--root=" + root, "--force-script-chrootless", "--force-depends"}, args...)...)
	}
	dpkg("-i", path)
	if out := command(t, filepath.Join(root, "usr/bin/owr"), "version"); !strings.Contains(out, "1.2.3") {
		t.Errorf("owr version: %s", out)
	}
	// The node's user can read its settings, and nobody else.
	users := string(read(t, filepath.Join(root, "etc/group")))
	id := regexp.MustCompile(`(?m)^owr:[^:]*:(\d+):`).FindStringSubmatch(users)
	if id == nil {
		t.Fatalf("there is no group owr:\n%s", users)
	}
	settings := filepath.Join(root, "etc/owr/owr.env")
	if got := command(t, "stat", "-c", "%a %u %g", settings); got != "640 0 "+id[1]+"\n" {
		t.Errorf("mode, user and group of owr.env are %q, want 640 0 %s", got, id[1])
	}

	for _, name := range []string{"cluster-secret", "admin-token"} {
		if got := command(t, "stat", "-c", "%a %s", filepath.Join(root, "etc/owr", name)); got != "600 64\n" {
			t.Errorf("mode and size of %s are %q", name, got)
		}
	}

	data := filepath.Join(root, "var/lib/owr/raft.db")
	must(t, os.MkdirAll(filepath.Dir(data), 0o700))
	must(t, os.WriteFile(data, []byte("the line"), 0o600))
	dpkg("--remove", "owr")
	if _, err := os.Stat(settings); err != nil {
		t.Errorf("removing it takes the settings: %v", err)
	}
	dpkg("--purge", "owr")
	var left []string
	must(t, filepath.WalkDir(root, func(path string, d os.DirEntry, err error) error {
		if err == nil && !d.IsDir() && strings.Contains(path[len(root):], "owr") {
			left = append(left, path[len(root):])
		}
		return err
	}))
	if !slices.Equal(left, []string{"/var/lib/owr/raft.db"}) {
		t.Errorf("purging it leaves %v, want the data alone", left)
	}
}

func read(t *testing.T, path string) []byte {
	t.Helper()
	text, err := os.ReadFile(path)
	must(t, err)
	return text
}

func TestVersions(t *testing.T) {
	older := "0~fedcba9-1" // the form without a date
	for _, build := range []struct {
		version string
		day     int
	}{
		{"devel", 2},
		{"c074682", 3},
		{"957c2d8", 4},
		{"957c2d8-dirty", 4},
		{"1234567", 10},
		{"v0.0.1-rc.1", 1},
		{"1.0.0", 1},
		{"v1.2.3-rc.1", 1},
		{"v1.2.3", 1},
		{"v1.2.3-4-gabcdef", 1},
		{"v1.2.3-4-gabcdef-dirty", 1},
		{"v1.2.4", 1},
	} {
		newer := debianVersion(build.version, time.Date(2026, 2, build.day, 0, 0, 0, 0, time.UTC)) + "-1"
		command(t, "dpkg", "--compare-versions", older, "lt", newer)
		older = newer
	}
}
