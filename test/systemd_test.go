package test

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/internal/testenv"
	"github.com/openwaitingroom/owr/test/harness"
)

// printed are the lines of the indented block of docs/operations.md that begins with a line.
func printed(t *testing.T, first string) []string {
	t.Helper()
	text, err := os.ReadFile("../docs/operations.md")
	if err != nil {
		t.Fatal(err)
	}
	_, rest, found := strings.Cut(string(text), "\n    "+first+"\n")
	if !found {
		t.Fatalf("docs/operations.md has no block that begins with %q", first)
	}
	lines := []string{first}
	for line := range strings.SplitSeq(rest, "\n") {
		inside, ok := strings.CutPrefix(line, "    ")
		if !ok && line != "" {
			break
		}
		lines = append(lines, inside)
	}
	return lines
}

// A unit is the systemd unit of docs/operations.md.
type unit struct {
	lines  []string
	values map[string][]string
}

func printedUnit(t *testing.T) *unit {
	u := &unit{lines: printed(t, "[Unit]"), values: map[string][]string{}}
	for _, line := range u.lines {
		if name, value, ok := strings.Cut(line, "="); ok {
			u.values[name] = append(u.values[name], value)
		}
	}
	return u
}

func (u *unit) one(t *testing.T, name string) string {
	t.Helper()
	if len(u.values[name]) != 1 {
		t.Fatalf("the unit has %d lines of %s", len(u.values[name]), name)
	}
	return u.values[name][0]
}

func TestSystemdTakesThePrintedUnit(t *testing.T) {
	t.Parallel()
	testenv.Program(t, "systemd-analyze")
	u := printedUnit(t)
	text := strings.ReplaceAll(strings.Join(u.lines, "\n"), "/usr/local/bin/owr", harness.Binary(t))
	path := filepath.Join(t.TempDir(), "owr.service")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	out, err := exec.Command("systemd-analyze", "verify", "--man=no", path).CombinedOutput()
	if err != nil || strings.Contains(string(out), path) || strings.Contains(string(out), "owr.service") {
		t.Errorf("systemd-analyze verify: %v\n%s", err, out)
	}
}

// TestThePrintedUnitStarts does by hand what systemd does with the unit and the settings of
// docs/operations.md: the user, the directory, the credential. As root it takes a user that may not
// read the secret, as systemd does.
func TestThePrintedUnitStarts(t *testing.T) {
	t.Parallel()
	u := printedUnit(t)
	s := newService(t, u)
	code, log := s.run(u.one(t, "ExecStart"), syscall.SIGTERM)
	if code != 0 {
		t.Errorf("SIGTERM: exit code %d", code)
	}
	for line := range strings.SplitSeq(log, "\n") {
		if strings.Contains(line, "level=WARN") || strings.Contains(line, "level=ERROR") {
			t.Errorf("the log of a start as printed has %s", line)
		}
	}
	if _, err := os.Stat(filepath.Join(s.state, "raft.db")); err != nil {
		t.Errorf("its data is elsewhere: %v", err)
	}
	// A fault that another start cannot mend is left, and a stop has the time that it takes.
	prevented := strings.Fields(u.one(t, "RestartPreventExitStatus"))
	if !slices.Contains(prevented, "2") || !slices.Contains(prevented, "3") {
		t.Errorf("RestartPreventExitStatus is %q, want 2 and 3", prevented)
	}
	if limit, err := strconv.Atoi(u.one(t, "TimeoutStopSec")); err != nil || limit <= 29 {
		t.Errorf("TimeoutStopSec is %d, and a stop takes up to 29 s", limit)
	}
}

// The other ways to the secret do not work, which is why the unit is as it is.
func TestTheServicesUserReadsNoFilesOfRoots(t *testing.T) {
	t.Parallel()
	if os.Getuid() != 0 {
		t.Skip("without root there is no second user")
	}
	u := printedUnit(t)
	for _, c := range []struct{ name, command string }{
		{"the settings alone", "/usr/local/bin/owr serve --data-dir=${STATE_DIRECTORY}"},
		{"the file of the source", "/usr/local/bin/owr serve --data-dir=${STATE_DIRECTORY} --cluster-secret-file=/etc/owr/secret"},
		{"a credential that is not loaded", u.one(t, "ExecStart") + " --admin-token-file=${CREDENTIALS_DIRECTORY}/token"},
	} {
		code, log := newService(t, u).run(c.command, 0)
		if code != 2 || strings.Count(log, "\n") != 1 || !strings.Contains(log, "cannot be read") {
			t.Errorf("%s: exit code %d, %s", c.name, code, log)
		}
	}
}

// Systemd leaves a node stopped where another start would change nothing, and starts it again after
// everything else: a crash too, after which a Go program ends with the exit code of a bad setting
// unless it is told to end by a signal.
func TestWhatSystemdStartsAgain(t *testing.T) {
	t.Parallel()
	u := printedUnit(t)
	prevented := strings.Fields(u.one(t, "RestartPreventExitStatus"))
	if u.one(t, "Restart") != "on-failure" || u.one(t, "LimitCORE") != "0" {
		t.Errorf("Restart is %s, and LimitCORE %s", u.one(t, "Restart"), u.one(t, "LimitCORE"))
	}
	taken, err := net.Listen("tcp", harness.Address(0))
	must(t, err)
	defer taken.Close()
	for _, c := range []struct {
		name, setting string
		end           syscall.Signal
		again         bool
	}{
		{"a setting that cannot be used", "WR_MAX_ACTIVE=many", 0, false},
		{"a setting that contradicts another", "WR_NODE_ID=n9", 0, false},
		{"a file that is not there", "WR_PAGE_FILE=/nowhere", 0, false},
		{"a port that is taken", "WR_LISTEN=" + taken.Addr().String(), 0, true},
		{"a crash", "WR_MAX_ACTIVE=500", syscall.SIGQUIT, true},           // the runtime ends as after a panic
		{"a crash, untold", "GOTRACEBACK=single", syscall.SIGQUIT, false}, // this is why the unit has the variable
	} {
		s := newService(t, u)
		s.environ = append(s.environ, c.setting)
		code, log := s.run(u.one(t, "ExecStart"), c.end)
		if again := code != 0 && !slices.Contains(prevented, strconv.Itoa(code)); again != c.again {
			t.Errorf("%s: exit code %d, started again: %t, want %t\n%.500s", c.name, code, again, c.again, log)
		}
	}
}

// A service is what systemd prepares before it starts a unit.
type service struct {
	t           *testing.T
	binary      string
	etc, state  string
	credentials string
	environ     []string
	public      int
	user        *syscall.Credential // nil: this one
}

func newService(t *testing.T, u *unit) *service {
	t.Helper()
	binary := harness.Binary(t)
	dir, err := os.MkdirTemp("", "owr-systemd-") //nolint:usetesting // other users cannot enter a directory of the test
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	s := &service{
		t: t, binary: filepath.Join(dir, "owr"), etc: filepath.Join(dir, "etc"), state: filepath.Join(dir, "state"), credentials: filepath.Join(dir, "credentials"),
		public: harness.Port(t),
	}
	program, err := os.ReadFile(binary)
	must(t, err)
	must(t, os.Chmod(dir, 0o755))
	must(t, os.WriteFile(s.binary, program, 0o755)) //nolint:gosec // a program
	must(t, os.Chmod(s.binary, 0o755))
	for name, mode := range map[string]os.FileMode{s.etc: 0o755, s.state: fileMode(t, u.one(t, "StateDirectoryMode")), s.credentials: 0o700} {
		must(t, os.Mkdir(name, mode))
	}
	must(t, os.WriteFile(filepath.Join(s.etc, "secret"), []byte(strings.Repeat("0123456789abcdef", 4)+"\n"), 0o600))
	id, source, _ := strings.Cut(u.one(t, "LoadCredential"), ":")
	secret, err := os.ReadFile(s.path(source))
	must(t, err)
	credential := filepath.Join(s.credentials, id)
	must(t, os.WriteFile(credential, secret, 0o600))
	must(t, os.Chmod(credential, 0o440)) // so the access list shows that systemd gives the user
	if os.Getuid() == 0 {
		s.user = &syscall.Credential{Uid: 65534, Gid: 65534, NoSetGroups: true}
		for _, path := range []string{s.state, s.credentials, credential} {
			must(t, os.Chown(path, 65534, 65534))
		}
	}
	s.environ = slices.Clone(u.values["Environment"])
	s.settings(u.one(t, "EnvironmentFile")) // they come later, and win
	return s
}

// settings are the printed ones, which are the environment file, with addresses of this machine:
// one node of the three is here.
func (s *service) settings(file string) {
	if s.path(file) != filepath.Join(s.etc, "env") {
		s.t.Fatalf("EnvironmentFile is %s", file)
	}
	local := harness.Address(harness.Port(s.t))
	for _, line := range printed(s.t, "WR_BACKEND_URL=http://shop.internal:8080") {
		name, value, ok := strings.Cut(line, "=")
		switch {
		case !ok:
			continue
		case name == "WR_PEERS":
			value = "n1=" + local
		case name == "WR_CLUSTER_LISTEN":
			value = local
		case name == "WR_REDIS_HOST":
			value = "off"
		}
		s.environ = append(s.environ, name+"="+s.path(value))
	}
	s.environ = append(s.environ, "WR_LISTEN="+harness.Address(s.public), "WR_ADMIN_LISTEN="+harness.Address(harness.Port(s.t)))
}

// path is where a file of the page is in this test.
func (s *service) path(text string) string {
	return strings.NewReplacer("/usr/local/bin/owr", s.binary, "/etc/owr", s.etc).Replace(text)
}

// run starts a command line of a unit. It is ended by a signal once it is ready, or with 0 by
// itself. The code is -1 after a signal.
func (s *service) run(command string, end syscall.Signal) (code int, log string) {
	s.t.Helper()
	own := map[string]string{"STATE_DIRECTORY": s.state, "CREDENTIALS_DIRECTORY": s.credentials}
	var args []string
	for word := range strings.FieldsSeq(s.path(command)) {
		args = append(args, regexp.MustCompile(`\$\{(\w+)\}`).ReplaceAllStringFunc(word, func(v string) string { return own[strings.Trim(v, "${}")] }))
	}
	var out bytes.Buffer
	// LimitCORE=0 is for the shell to set, which then becomes the program.
	cmd := exec.Command("/bin/sh", append([]string{"-c", `ulimit -c 0; exec "$@"`, "sh"}, args...)...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = "/", &out, &out
	cmd.Env = append([]string{"PATH=/usr/bin:/bin"}, s.environ...)
	for name, value := range own {
		cmd.Env = append(cmd.Env, name+"="+value)
	}
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: s.user}
	must(s.t, cmd.Start())
	stuck := time.AfterFunc(time.Minute, func() { _ = cmd.Process.Kill() })
	defer stuck.Stop()
	s.t.Cleanup(func() { _ = cmd.Process.Kill() })
	if end != 0 {
		harness.WaitFor(s.t, "the node is ready", 20*time.Second, s.ready)
		must(s.t, cmd.Process.Signal(end))
	}
	_ = cmd.Wait() // the code says it
	return cmd.ProcessState.ExitCode(), out.String()
}

func (s *service) ready() bool {
	res, err := http.Get(harness.URL(s.public) + "/wr_ready")
	if err != nil {
		return false
	}
	defer res.Body.Close()
	_, _ = io.Copy(io.Discard, res.Body)
	return res.StatusCode == http.StatusOK
}

func fileMode(t *testing.T, text string) os.FileMode {
	t.Helper()
	mode, err := strconv.ParseUint(text, 8, 32)
	if err != nil {
		t.Fatal(fmt.Errorf("mode %q: %w", text, err))
	}
	return os.FileMode(mode)
}
