package browser

import (
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/openwaitingroom/owr/internal/testenv"
	"github.com/openwaitingroom/owr/test/harness"
)

// toOpen are the addresses of a text that are for one browser, each another visitor, in the order
// in which they stand there.
func toOpen(text string) []string {
	var all []string
	for _, m := range regexp.MustCompile(`(?m)^ +(http://\S+/) +(is let in|waits, and sees its place)$`).FindAllStringSubmatch(text, -1) {
		all = append(all, m[1])
	}
	return all
}

// TestTheFirstExperiment does what README and the demo tell a newcomer to do, with one browser: the
// last visitor waits and sees its place, and comes in when there is room for one more.
func TestTheFirstExperiment(t *testing.T) {
	testenv.Program(t, "curl")
	ctx := open(t)
	first := harness.Port(t)
	demo := harness.NewDemo(t, "--port", strconv.Itoa(first))
	harness.WaitFor(t, "the demo says what to do", 20*time.Second, func() bool { return strings.Contains(demo.Log(), "Ctrl-C ends it.") })
	addresses := toOpen(demo.Log())
	if len(addresses) != 3 {
		t.Fatalf("the demo names %q", addresses)
	}
	readme, err := os.ReadFile("../../README.md")
	if err != nil {
		t.Fatal(err)
	}
	if strings.Contains(demo.Log(), "[::1]") { // else README says what the demo prints
		printed := toOpen(string(readme))
		for i, port := range ports(t, addresses) {
			if i < len(printed) {
				printed[i] = strings.Replace(printed[i], ":808"+strconv.Itoa(i)+"/", ":"+port+"/", 1)
			}
		}
		if !slices.Equal(printed, addresses) {
			t.Errorf("README, with the ports of this demo: %q, and the demo has %q", printed, addresses)
		}
	}
	for i, address := range addresses {
		waitOpen(t, address)
		do(t, ctx, chromedp.Navigate(address))
		if i < 2 {
			shows(t, ctx, strings.TrimPrefix(address, "http://"), "You are in")
			continue
		}
		shows(t, ctx, "/queue.html", "You are next")
		if _, text := see(ctx); !regexp.MustCompile(`(?m)^1$`).MatchString(text) {
			t.Errorf("the last one does not see its place: %q", text)
		}
	}
	line := regexp.MustCompile(`(?m)^  curl .*$`).FindString(demo.Log())
	if out, err := exec.Command("/bin/sh", "-c", line).CombinedOutput(); err != nil || !strings.Contains(string(out), `"max_active":3`) {
		t.Fatalf("%s: %v %s", line, err, out)
	}
	shows(t, ctx, strings.TrimPrefix(addresses[2], "http://"), "You are in")

	// Another node is the same visitor, as long as the name stays: the one that was let in last is
	// inside there too.
	elsewhere := strings.Replace(addresses[2], ports(t, addresses)[2], ports(t, addresses)[0], 1)
	do(t, ctx, chromedp.Navigate(elsewhere))
	shows(t, ctx, strings.TrimPrefix(elsewhere, "http://"), "You are in")
	if code := demo.Interrupt(20 * time.Second); code != 0 {
		t.Errorf("Ctrl-C: exit code %d", code)
	}
}

// TestOneNameIsOneVisitor is why the demo uses names: with one of them every node has the same
// visitor, whatever the port.
func TestOneNameIsOneVisitor(t *testing.T) {
	ctx := open(t)
	demo := harness.NewDemo(t, "--port", strconv.Itoa(harness.Port(t)), "--max-active", "1")
	harness.WaitFor(t, "the demo says what to do", 20*time.Second, func() bool { return strings.Contains(demo.Log(), "Ctrl-C ends it.") })
	for _, m := range regexp.MustCompile(`node n\d +(http://\S+)`).FindAllStringSubmatch(demo.Log(), -1) {
		waitOpen(t, m[1])
		do(t, ctx, chromedp.Navigate(m[1]))
		shows(t, ctx, strings.TrimPrefix(m[1], "http://"), "You are in")
	}
	if code := demo.Interrupt(20 * time.Second); code != 0 { // which takes its data with it
		t.Errorf("Ctrl-C: exit code %d", code)
	}
}

// waitOpen waits until a node is ready at one of its addresses.
func waitOpen(t *testing.T, address string) {
	t.Helper()
	n := &harness.Node{ID: address, URL: strings.TrimSuffix(address, "/")}
	harness.WaitFor(t, address+" is ready", 20*time.Second, n.Ready)
}

func ports(t *testing.T, addresses []string) []string {
	t.Helper()
	var all []string
	for _, a := range addresses {
		m := regexp.MustCompile(`:(\d+)/$`).FindStringSubmatch(a)
		if m == nil {
			t.Fatalf("%s has no port", a)
		}
		all = append(all, m[1])
	}
	return all
}
