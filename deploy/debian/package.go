package main

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"time"

	"github.com/goreleaser/nfpm/v2"
	"github.com/goreleaser/nfpm/v2/deb"
	"github.com/goreleaser/nfpm/v2/files"

	"github.com/openwaitingroom/owr/deploy/internal/build"
)

const maintainer = "The authors of owr <openwaitingroom@users.noreply.github.com>"

// newPackage builds owr from the source in root, packs it with what systemd and Debian need, and
// returns the path of the package. All its files are as old as made.
func newPackage(root, version, arch string, made time.Time, out string) (string, error) {
	dir, err := os.MkdirTemp("", "owr-debian")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(dir)
	program := filepath.Join(dir, "owr")
	if err := build.Binary(root, arch, version, program); err != nil {
		return "", err
	}
	texts, err := shellTexts(root, version, arch, program, dir)
	if err != nil {
		return "", err
	}
	changes, err := os.ReadFile(filepath.Join(root, "CHANGELOG.md"))
	if err != nil {
		return "", err
	}
	debian := debianVersion(version, made)
	entry := fmt.Sprintf("owr (%s-1) unstable; urgency=medium\n\n  * This version: changelog.gz says what has changed.\n\n -- %s  %s\n",
		debian, maintainer, made.Format(time.RFC1123Z))
	texts["changelog.gz"], texts["changelog.Debian.gz"], texts["owr.1.gz"] = zipped(changes), zipped([]byte(entry)), zipped(texts["owr.1.gz"])
	for name, text := range texts {
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o644); err != nil {
			return "", err
		}
	}

	deploy := filepath.Join(root, "deploy")
	own := filepath.Join(deploy, "debian", "files")
	info := nfpm.WithDefaults(&nfpm.Info{
		Name: "owr", Version: debian, VersionSchema: "none", Release: "1", Arch: arch, MTime: made,
		Section: "web", Priority: "optional", Maintainer: maintainer, Homepage: "https://github.com/openwaitingroom/owr",
		Description: "waiting room in front of a web site\n" +
			"A reverse proxy that lets in as many visitors as the site can bear, and\n" +
			"keeps the rest in a fair queue. Several nodes are one room, which goes on\n" +
			"when one of them dies.",
		DisableGlobbing: true,
		Overridables: nfpm.Overridables{
			Depends:    []string{"systemd (>= 250)"},
			Recommends: []string{"ca-certificates", "logrotate"},
			Scripts: nfpm.Scripts{
				PostInstall: filepath.Join(own, "postinst"), PreRemove: filepath.Join(own, "prerm"), PostRemove: filepath.Join(own, "postrm"),
			},
			Contents: files.Contents{
				file(program, "/usr/bin/owr", 0o755),
				file(filepath.Join(deploy, "systemd", "owr.service"), "/lib/systemd/system/owr.service", 0o644),
				file(filepath.Join(own, "owr.sysusers"), "/usr/lib/sysusers.d/owr.conf", 0o644),
				file(filepath.Join(own, "owr.tmpfiles"), "/usr/lib/tmpfiles.d/owr.conf", 0o644),
				setting(filepath.Join(own, "owr.env"), "/etc/owr/owr.env", 0o640),
				setting(filepath.Join(deploy, "logrotate", "owr"), "/etc/logrotate.d/owr", 0o644),
				file(filepath.Join(dir, "owr.1.gz"), "/usr/share/man/man1/owr.1.gz", 0o644),
				file(filepath.Join(dir, "owr.bash"), "/usr/share/bash-completion/completions/owr", 0o644),
				file(filepath.Join(dir, "_owr"), "/usr/share/zsh/vendor-completions/_owr", 0o644),
				file(filepath.Join(dir, "owr.fish"), "/usr/share/fish/vendor_completions.d/owr.fish", 0o644),
				file(filepath.Join(own, "copyright"), "/usr/share/doc/owr/copyright", 0o644),
				file(filepath.Join(dir, "changelog.gz"), "/usr/share/doc/owr/changelog.gz", 0o644),
				file(filepath.Join(dir, "changelog.Debian.gz"), "/usr/share/doc/owr/changelog.Debian.gz", 0o644),
				file(filepath.Join(own, "lintian-overrides"), "/usr/share/lintian/overrides/owr", 0o644),
			},
		},
	})
	for _, c := range info.Contents {
		c.FileInfo.MTime = made
	}
	var packed bytes.Buffer
	if err := deb.Default.Package(info, &packed); err != nil {
		return "", fmt.Errorf("make the package: %w", err)
	}
	path := filepath.Join(out, deb.Default.ConventionalFileName(info))
	return path, os.WriteFile(path, packed.Bytes(), 0o644)
}

// shellTexts returns the manual page and the completions, as the program itself writes them. A
// program for another architecture does not run here, so one for this one is built beside it.
func shellTexts(root, version, arch, program, dir string) (map[string][]byte, error) {
	if arch != runtime.GOARCH {
		program = filepath.Join(dir, "owr-here")
		if err := build.Binary(root, runtime.GOARCH, version, program); err != nil {
			return nil, err
		}
	}
	texts := map[string][]byte{}
	for name, args := range map[string][]string{
		"owr.1.gz": {"man"}, "owr.bash": {"completion", "bash"}, "_owr": {"completion", "zsh"}, "owr.fish": {"completion", "fish"},
	} {
		out, err := exec.Command(program, args...).Output()
		if err != nil {
			return nil, fmt.Errorf("owr %s: %w", strings.Join(args, " "), err)
		}
		texts[name] = out
	}
	return texts, nil
}

func file(from, to string, mode os.FileMode) *files.Content {
	return &files.Content{Source: from, Destination: to, FileInfo: &files.ContentFileInfo{Owner: "root", Group: "root", Mode: mode}}
}

// setting is a file that an upgrade leaves as the operator has made it.
func setting(from, to string, mode os.FileMode) *files.Content {
	c := file(from, to, mode)
	c.Type = files.TypeConfig
	return c
}

// numbered matches a version that comes from a tag. A commit hash may begin with digits too.
var numbered = regexp.MustCompile(`^(v\d|\d+\.\d)`)

// debianVersion sorts as the versions do: v1.2.3-rc.1 is before v1.2.3, and v1.2.3-4-gabcdef behind
// it. Versions without a number are before all of those, and sort by the time of their commit.
func debianVersion(version string, made time.Time) string {
	if !numbered.MatchString(version) {
		version = "0~git" + made.UTC().Format("20060102150405") + "." + version
	}
	return strings.NewReplacer("-rc", "~rc", "-", "+").Replace(strings.TrimPrefix(version, "v"))
}

// zipped is text for gunzip, without the time.
func zipped(text []byte) []byte {
	var out bytes.Buffer
	w, _ := gzip.NewWriterLevel(&out, gzip.BestCompression) // the level is a good one
	_, _ = w.Write(text)                                    // a buffer takes all
	_ = w.Close()
	return out.Bytes()
}
