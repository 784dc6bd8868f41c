// Package deploy holds what is there to run owr: see docs/deployment.md. The profile observe of the
// compose file is tested here, and each other part in its directory.
package deploy

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/openwaitingroom/owr/deploy/internal/testenv"
)

func read(t *testing.T, path string, into any) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err == nil && into != nil {
		err = yaml.Unmarshal(text, into)
	}
	if err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	return string(text)
}

// TestObserve checks that the services of the profile find their files, and each other.
func TestObserve(t *testing.T) {
	var compose struct {
		Services map[string]struct {
			Profiles []string
			Image    string
			Volumes  []string
		}
	}
	read(t, "../docker-compose.yml", &compose)
	for _, name := range []string{"prometheus", "grafana", "redis-exporter"} {
		s := compose.Services[name]
		if len(s.Profiles) != 1 || s.Profiles[0] != "observe" || !regexp.MustCompile(`:v?\d+\.\d+`).MatchString(s.Image) {
			t.Errorf("%s has the profiles %v and the image %s", name, s.Profiles, s.Image)
		}
		for _, volume := range s.Volumes {
			from, _, _ := strings.Cut(volume, ":")
			if _, err := os.Stat(filepath.Join("..", from)); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
	for _, path := range []string{"prometheus/prometheus.yml", "grafana/provisioning/datasources/prometheus.yaml"} {
		addresses := regexp.MustCompile(`([a-z0-9-]+):(9\d{3})\b`).FindAllStringSubmatch(read(t, path, nil), -1)
		if len(addresses) == 0 {
			t.Errorf("%s names no address", path)
		}
		for _, a := range addresses {
			if _, there := compose.Services[a[1]]; !there {
				t.Errorf("%s: there is no service %s", path, a[1])
			}
		}
	}
}

func TestPromtoolTakesTheFiles(t *testing.T) {
	testenv.Program(t, "promtool")
	if out, err := exec.Command("promtool", "check", "config", "prometheus/prometheus.yml").CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
