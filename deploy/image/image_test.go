package main

import (
	"archive/tar"
	"bytes"
	"debug/elf"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/validate"

	"github.com/openwaitingroom/owr/deploy/internal/build"
	"github.com/openwaitingroom/owr/deploy/internal/testenv"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// TestImages builds the images twice, from two directories, pushes them to a registry, and takes
// them back from there by their digest alone.
func TestImages(t *testing.T) {
	root, err := build.Root()
	must(t, err)
	s, err := newSet(root, "1.2.3")
	must(t, err)
	digest, err := s.index.Digest()
	must(t, err)
	elsewhere := filepath.Join(t.TempDir(), "another place")
	copySource(t, root, elsewhere)
	again, err := newSet(elsewhere, "1.2.3")
	must(t, err)
	if other, err := again.index.Digest(); other != digest {
		t.Errorf("the same source in another directory gives %s and not %s, %v", other, digest, err)
	}

	server := httptest.NewServer(registry.New(registry.WithReferrersSupport(true), registry.Logger(log.New(io.Discard, "", 0))))
	defer server.Close()
	tag, err := name.NewTag(strings.TrimPrefix(server.URL, "http://")+"/shop/owr:1.2.3", name.StrictValidation)
	must(t, err)
	must(t, s.push(tag))

	index, err := remote.Index(tag.Context().Digest(digest.String()))
	must(t, err)
	must(t, validate.Index(index))
	manifest, err := index.IndexManifest()
	must(t, err)
	machines := map[string]elf.Machine{"amd64": elf.EM_X86_64, "arm64": elf.EM_AARCH64}
	if len(manifest.Manifests) != len(machines) {
		t.Fatalf("%d images", len(manifest.Manifests))
	}
	for _, m := range manifest.Manifests {
		image, err := index.Image(m.Digest)
		must(t, err)
		files := unpack(t, image)
		program, err := elf.NewFile(bytes.NewReader(files["owr"]))
		if err != nil || program.Machine != machines[m.Platform.Architecture] {
			t.Errorf("%s: its program is for %v, %v", m.Platform, program.Machine, err)
		}
		t.Run(m.Platform.Architecture, func(t *testing.T) { smoke(t, m.Platform.Architecture, files["owr"]) })
		// A scanner finds the list of components by the digest of the image.
		referrers, err := remote.Referrers(tag.Context().Digest(m.Digest.String()))
		must(t, err)
		lists, err := referrers.IndexManifest()
		if err != nil || len(lists.Manifests) != 1 || lists.Manifests[0].ArtifactType != cycloneDX {
			t.Fatalf("%s: what refers to the image: %+v, %v", m.Platform, lists, err)
		}
		list, err := remote.Image(tag.Context().Digest(lists.Manifests[0].Digest.String()))
		must(t, err)
		if bill := onlyLayer(t, list); !bytes.Equal(bill, files["sbom.json"]) || !json.Valid(bill) {
			t.Errorf("%s: the list of components is another one than in the image: %.100s", m.Platform, bill)
		}
	}
}

// copySource copies what docker would build from, which .dockerignore says.
func copySource(t *testing.T, root, to string) {
	t.Helper()
	rules, err := os.ReadFile(filepath.Join(root, ".dockerignore"))
	must(t, err)
	must(t, os.Mkdir(to, 0o755))
	for rule := range strings.FieldsSeq(string(rules)) {
		name, taken := strings.CutPrefix(rule, "!")
		if !taken {
			continue
		}
		if filepath.Ext(name) == "" { // a directory
			must(t, os.CopyFS(filepath.Join(to, name), os.DirFS(filepath.Join(root, name))))
			continue
		}
		text, err := os.ReadFile(filepath.Join(root, name))
		must(t, err)
		must(t, os.WriteFile(filepath.Join(to, name), text, 0o644))
	}
}

// unpack returns the files of an image, and checks who owns its directories.
func unpack(t *testing.T, image v1.Image) map[string][]byte {
	t.Helper()
	files := map[string][]byte{}
	unpacked := mutate.Extract(image)
	defer unpacked.Close()
	for r := tar.NewReader(unpacked); ; {
		head, err := r.Next()
		if errors.Is(err, io.EOF) {
			return files
		}
		must(t, err)
		if head.Typeflag == tar.TypeDir && (head.Uid != nonroot || head.Mode != 0o700) {
			t.Errorf("%s belongs to %d with mode %o", head.Name, head.Uid, head.Mode)
		}
		files[head.Name], err = io.ReadAll(r)
		must(t, err)
	}
}

func onlyLayer(t *testing.T, image v1.Image) []byte {
	t.Helper()
	layers, err := image.Layers()
	if err != nil || len(layers) != 1 {
		t.Fatalf("%d layers, %v", len(layers), err)
	}
	content, err := layers[0].Compressed()
	must(t, err)
	defer content.Close()
	text, err := io.ReadAll(content)
	must(t, err)
	return text
}

// smoke starts a node from the program of an image, and lets a visitor in. A program for
// another processor runs under qemu.
func smoke(t *testing.T, arch string, program []byte) {
	path := filepath.Join(t.TempDir(), "owr")
	must(t, os.WriteFile(path, program, 0o700))
	command := []string{path}
	if arch != runtime.GOARCH {
		emulator := testenv.Program(t, map[string]string{"amd64": "qemu-x86_64-static", "arm64": "qemu-aarch64-static"}[arch])
		command = []string{emulator, path}
	}
	out, err := exec.CommandContext(t.Context(), command[0], append(command[1:], "version")...).CombinedOutput()
	if err != nil || !strings.Contains(string(out), "1.2.3") || !strings.Contains(string(out), "linux/"+arch) {
		t.Errorf("owr version: %v %s", err, out)
	}

	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "the shop") }))
	defer site.Close()
	// An address of the loopback network for each process, as a container has one.
	host := fmt.Sprintf("127.42.%d.%d:", os.Getpid()>>8&255, 1+os.Getpid()&127)
	node := exec.CommandContext(t.Context(), command[0], command[1:]...)
	var log bytes.Buffer
	node.Stderr = &log
	node.Env = []string{
		"WR_LISTEN=" + host + "8080", "WR_ADMIN_LISTEN=" + host + "9090", "WR_CLUSTER_LISTEN=" + host + "7000", "WR_BACKEND_URL=" + site.URL,
		"WR_DATA_DIR=" + t.TempDir(), "WR_REDIS_HOST=", "WR_NODE_ID=n1",
	}
	must(t, node.Start())
	visitor := http.Client{Timeout: 10 * time.Second}
	page := ""
	for begun := time.Now(); page != "the shop" && time.Since(begun) < time.Minute; time.Sleep(100 * time.Millisecond) {
		if visitor.Jar, err = cookiejar.New(nil); err != nil {
			t.Fatal(err)
		}
		answer, err := visitor.Get("http://" + host + "8080")
		if err != nil {
			continue
		}
		text, _ := io.ReadAll(answer.Body) // a text that has ended too soon is not the page
		answer.Body.Close()
		page = string(text)
	}
	must(t, node.Process.Signal(syscall.SIGTERM))
	if err := node.Wait(); err != nil || page != "the shop" {
		t.Errorf("the visitor got %q, and the node ended with %v\n%s", page, err, log.Bytes())
	}
}

// TestDockerfileSaysTheSame: people who build with docker get the same image.
func TestDockerfileSaysTheSame(t *testing.T) {
	text, err := os.ReadFile("../../Dockerfile")
	must(t, err)
	_, last, _ := strings.Cut(string(text), "\nFROM scratch\n")
	said := regexp.MustCompile(`(?m)^(USER|VOLUME|ENV|EXPOSE|HEALTHCHECK|ENTRYPOINT|CMD) .*$`).FindAllString(last, -1)
	quoted := func(words []string) string {
		text, err := json.Marshal(words)
		must(t, err)
		return strings.ReplaceAll(string(text), ",", ", ")
	}
	h := config.Healthcheck
	want := []string{
		"USER " + config.User,
		"VOLUME /data",
		"ENV " + strings.Join(config.Env, " "),
		"EXPOSE 8080",
		"HEALTHCHECK --interval=" + h.Interval.String() + " --timeout=" + h.Timeout.String() + " --start-period=" + h.StartPeriod.String() +
			" --retries=3 CMD " + quoted(h.Test[1:]),
		"ENTRYPOINT " + quoted(config.Entrypoint),
		"CMD " + quoted(config.Cmd),
	}
	if got := strings.Join(said, "\n"); got != strings.Join(want, "\n") {
		t.Errorf("the Dockerfile says\n%s\nand the images have\n%s", got, strings.Join(want, "\n"))
	}
}
