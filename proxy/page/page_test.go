package page

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"fmt"
	"html"
	"math/big"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/openwaitingroom/owr/internal/testenv"
	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/proxy/lang"
	"github.com/openwaitingroom/owr/proxy/roomtest"
)

// solution does the work that a challenge asks for.
func solution(challenge string, bits int) string {
	for n := 0; ; n++ {
		text := challenge + "." + strconv.Itoa(n)
		if sum := sha256.Sum256([]byte(text)); 8*len(sum)-new(big.Int).SetBytes(sum[:]).BitLen() >= bits {
			return text
		}
	}
}

// The waiting page is one file that loads nothing, and small on the way.
func TestPageIsSmallAndStandsAlone(t *testing.T) {
	d := newDesign(&Brand{})
	for name, p := range map[string]page{"waiting": d.waiting, "working": d.working, "notice": d.notice, "again": d.again} {
		for _, tag := range []string{"en", "ar", "ja"} {
			text := p.Append(nil, &view{variables: variables{words: lang.Of(tag)}, brand: &Brand{}}, "")
			var small bytes.Buffer
			w := gzip.NewWriter(&small)
			_, _ = w.Write(text)
			_ = w.Close()
			if small.Len() > 20<<10 {
				t.Errorf("%s, %s: %d bytes, %d compressed", name, tag, len(text), small.Len())
			}
			for _, bad := range []string{`<\w+[^>]*\son\w+\s*=\s*["']`, `(?i)<script[^>]*src=`, `(?i)https?://[^w]`, `(?i)@import`, `url\(`, `\{\{`, `/\* (page|retry)`} {
				if m := regexp.MustCompile(bad).Find(text); m != nil {
					t.Errorf("%s, %s: %q", name, tag, m)
				}
			}
			for _, element := range []string{"script", "style"} {
				for _, m := range regexp.MustCompile(`(?s)<`+element+`>(.*?)</`+element).FindAllSubmatch(text, -1) {
					if !strings.Contains(p.policy, sourceHash(m[1])) {
						t.Errorf("%s, %s: the policy does not name a %s", name, tag, element)
					}
				}
			}
		}
		if strings.Contains(p.policy, "unsafe") || strings.Contains(p.policy, "%") || !strings.Contains(p.policy, "default-src 'none'") || p.Nonce {
			t.Errorf("%s: policy %q", name, p.policy)
		}
	}
}

// An operator's color can be read in light and in dark.
func TestBrandColors(t *testing.T) {
	for _, text := range []string{"#146c5f", "#000000", "#ffffff", "#ffd400", "#00205b", "#e4002b"} {
		parsed, ok := ParseColor(text)
		if !ok {
			t.Fatal(text)
		}
		for _, card := range []color{lightCard, darkCard} {
			shade := color(parsed).against(card)
			if got := contrast(shade, card); got < leastContrast {
				t.Errorf("%s on %v becomes %v, with a contrast of %.1f", text, card, shade, got)
			}
			if contrast(parsed, card) >= leastContrast && shade != color(parsed) {
				t.Errorf("%s can be read on %v, and becomes %v", text, card, shade)
			}
			if style := styleOf(text); !strings.Contains(style, "--accent: "+shade.String()) {
				t.Errorf("%s: %v is not in the style %q", text, shade, style)
			}
		}
	}
	for _, text := range []string{"", "red", "#12345", "#12345g", "1234567"} {
		if _, ok := ParseColor(text); ok || styleOf(text) != "" {
			t.Errorf("%q is a color", text)
		}
	}
}

// A letter whose small one has another length does not move what is found behind it.
func TestPageOfAnyLanguage(t *testing.T) {
	p, err := newMarkedPage([]byte("<!doctype html><title>SIRADASINIZ, L\u00dcTFEN BEKLEY\u0130N\u0130Z 300 \u212a</title><script>one()</script>"))
	if err != nil || p.policy != fmt.Sprintf(ownPolicy, sourceHash([]byte("one()"))) {
		t.Errorf("%v, %+v", err, p)
	}
}

var inlineScript = regexp.MustCompile(`(?s)<[sS][cC][rR][iI][pP][tT]([^>]*)>(.*?)</[sS][cC][rR][iI][pP][tT]`)

// Any page comes back as it is, with what the server fills in where its slots are; its policy names
// its scripts; and no way back gets out of the attribute that it stands in.
func FuzzPage(f *testing.F) {
	f.Add([]byte(pageSource), []byte("/shop?a=1&b=\"><script>"), 3)
	f.Add([]byte("<p>{{wr:ahead}}{{wr:position}}{{wr:refresh}}<SCRIPT>x</SCRIPT>"), []byte("/'onload=x//"), 0)
	f.Add([]byte("\u0130<script>a</script>{{wr:{{wr:ahead}}"), []byte("/&quot;<"), 1)
	f.Fuzz(func(t *testing.T, source, target []byte, position int) {
		p, err := newMarkedPage(source)
		if err != nil || !safeTarget(target) {
			return
		}
		var scripts []string
		for _, m := range inlineScript.FindAllSubmatch(source, -1) {
			if !strings.Contains(strings.ToLower(string(m[1])), "src=") {
				scripts = append(scripts, sourceHash(m[2]))
			}
		}
		if want := fmt.Sprintf(ownPolicy, strings.Join(scripts, " ")); p.policy != want {
			t.Errorf("policy %q, want %q", p.policy, want)
		}
		w := &view{variables: variables{words: lang.Of(lang.English), place: place{Position: position}, target: target}}
		rest, again := p.render(w), []byte(nil)
		cut := func(what string) {
			var ok bool
			if rest, ok = bytes.CutPrefix(rest, []byte(what)); !ok {
				t.Fatalf("%q is missing before %q", what, rest)
			}
		}
		for _, piece := range p.pieces {
			again = append(append(again, piece.text...), piece.slot...)
			cut(string(piece.text))
			if piece.slot != slotRefresh {
				cut(p.fill(w, piece.slot))
				continue
			}
			cut(`<noscript><meta http-equiv="refresh" content="20;url=`)
			url, _, _ := bytes.Cut(rest, []byte(`"`))
			if bytes.ContainsAny(url, "<>'") || html.UnescapeString(string(url)) != string(http1.AppendLocation(nil, target)) {
				t.Errorf("%q leads to %q", target, url)
			}
			cut(string(url) + `"></noscript>`)
		}
		if len(rest) > 0 || !bytes.Equal(again, source) {
			t.Errorf("%q became %q", source, again)
		}
	})
}

// FuzzHiddenFields: no field breaks out of its attribute, and what went in comes out.
func FuzzHiddenFields(f *testing.F) {
	for _, seed := range []string{"a=b&c=d", "%22%3E%3Cscript%3E=x", "a=%0D%0A", "%ff=%00", "&&=&%"} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, form []byte) {
		out, charset, ok := appendHiddenFields(nil, form)
		if !ok {
			return
		}
		if charset != charsetUTF8 && charset != charset1252 {
			t.Fatalf("charset %q", charset)
		}
		want := 0
		for pair := range strings.SplitSeq(string(form), "&") {
			if pair != "" {
				want++
			}
		}
		got := 0
		got = strings.Count(string(out), "<input type=\"hidden\" name=")
		if got != want {
			t.Errorf("%q: got %d fields, want %d", form, got, want)
		}
	})
}

// The script finds the first nonce that there is, so its SHA-256 is the right one.
func TestScriptSolvesAChallenge(t *testing.T) {
	node := testenv.Program(t, "node")
	challenge := "any-text"
	script := "var window = globalThis; window.Worker = undefined;\n" + powScript +
		"window.owrWork(" + strconv.Quote(challenge) + ", 13, function (share) { if (!(share > 0 && share < 1)) { throw share; } }, console.log);"
	out, err := exec.CommandContext(t.Context(), node, "-e", script).CombinedOutput()
	if got, want := strings.TrimSpace(string(out)), solution(challenge, 13); err != nil || got != want {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}

func TestWayBack(t *testing.T) {
	for _, c := range []struct{ query, want string }{
		{"r=%2Fshop%2Fitem%3Fid%3D7%26name%3Da%2520b", "/shop/item?id=7&name=a%20b"},
		{"p=5&r=/x", "/x"},
		{"r=/x&r=//evil", "/x"},
		{"r=/", "/"},
		{"r=/a?next=//evil.test", "/a?next=//evil.test"},
		{"r=/%C3%A4%2520", "/%C3%A4%20"},
		{"r=/a%20b%22%3C%3E", "/a%20b%22%3C%3E"},
		{"r=/..//evil.test", "/..//evil.test"}, // dots stay on this host
		{"r=/search?q=a%250Ab", "/search?q=a%0Ab"},
		{"", "main"},
		{"r=", "main"},
		{"r", "main"},
		{"R=/x", "main"},
		{"xr=/x", "main"},
		{"r=//evil", "main"},
		{"r=///evil", "main"},
		{`r=/\evil`, "main"},
		{`r=\\evil`, "main"},
		{"r=/%5Cevil", "main"},
		{"r=%2F%2Fevil", "main"},
		{"r=/%2Fevil", "main"},
		{"r=/%252Fevil", "main"},
		{"r=/%255Cevil", "main"},
		{"r=https:", "main"},
		{"r=https://evil", "main"},
		{"r=https:evil", "main"},
		{"r=javascript:alert(1)", "main"},
		{"r=evil", "main"},
		{"r=@evil", "main"},
		{"r=/x%0D%0ASet-Cookie:a=b", "main"},
		{"r=/x%250D%250A", "main"},
		{"r=/%09/evil", "main"},
		{"r=/%2509/evil", "main"},
		{"r=/%00", "main"},
		{"r=/x?a=%0A", "main"},
		{"r=/x%", "main"},
		{"r=/x%2", "main"},
		{"r=/%zz", "main"},
		{"r=/x%25zz", "main"},
		{"r=/queue.html", "main"},
		{"r=/queue.html%3Fr=/x", "main"},
		{"r=/wr_check", "main"},
		{"r=/wr_check%23x", "main"},
		{"r=/wr_ready", "main"},
		{"r=/wr_healthcheck", "main"},
		{"r=/Queue.html", "/Queue.html"},
		{"r=/queue.html/", "/queue.html/"},
	} {
		if got := string(wayBack([]byte("/wr_check?"+c.query), "main")); got != c.want {
			t.Errorf("%q: got %q, want %q", c.query, got, c.want)
		}
	}
}

// The target that the redirect carries comes back as it was asked for, byte for byte.
func TestRedirectCarriesTheWayBack(t *testing.T) {
	targets := []string{"/", "/shop/item?id=7&name=a%20b", "/a/../b%2Fc?q=a+b&&x=;", "/x?q=100%", "/x?a=b?c#d", "/~a'()*!"}
	for _, target := range roomtest.LongTargets {
		targets = append(targets, target)
	}
	for _, target := range targets {
		page, ok := appendQueuePage(nil, "", []byte(target), 12, standsHalted, "")
		if got := string(wayBack(page, "main")); got != target || !ok {
			t.Errorf("%.60q came back as %.60q", target, got)
		}
		// As the page's script asks: what it adds stands before what was carried.
		_, query, _ := strings.Cut(string(page), "?")
		for _, path := range []string{"/queue.html?", "/wr_check?", "/wr_check?c=1&pow=x.1&"} {
			poll := []byte(path + query)
			if got := string(wayBack(poll, "main")); got != target || queryPosition(poll) != 12 || queryStanding(poll) != standsHalted {
				t.Errorf("%s: %.60q came back as %.60q, %d, %d", path, target, got, queryPosition(poll), queryStanding(poll))
			}
			given, _ := gate.QueryValue(poll, gate.ParamGiven)
			if len(poll) > gate.LongestTarget([]byte(path[:strings.IndexByte(path, '?')])) || string(given) != map[bool]string{true: "1"}[strings.Contains(path, "c=1")] {
				t.Errorf("%s: %.60q is too long at %d bytes, or says c=%q", path, target, len(poll), given)
			}
		}
	}
	for _, target := range []string{"//evil.test/x", `/\evil`, "*", "/x%0d%0a", "/wr_check"} {
		if got, ok := appendQueuePage(nil, "", []byte(target), 3, standsJoining, ""); string(got) != "/queue.html?p=3" || !ok {
			t.Errorf("%.40q: got %.60q", target, got)
		}
		if got, ok := appendQueuePage(nil, "", []byte(target), 0, standsUnsaid, ""); string(got) != "/queue.html" || !ok {
			t.Errorf("%.40q without a position: got %.60q", target, got)
		}
	}
	// A target that a browser would write otherwise, or that no escaping makes short enough, is not
	// carried at all.
	for _, target := range []string{"/" + strings.Repeat("'", 3000), "/" + strings.Repeat("\xe4", 3000), "/x?" + strings.Repeat("<", 3000)} {
		if got, ok := appendQueuePage(nil, "", []byte(target), 3, standsJoining, ""); ok {
			t.Errorf("%.20q: got %.60q", target, got)
		}
	}
}

// A target that is carried as it is leads nowhere that the same target, escaped, does not lead.
func TestRawWayBackIsSafe(t *testing.T) {
	for query, want := range map[string]string{
		"raw=/shop?a=1&b=2": "/shop?a=1&b=2", "p=3&raw=/x&r=/y": "/x&r=/y", "r=/a&raw=/b": "/a", "raw=/x%20y": "/x%20y",
		"raw=//evil": "main", "raw=/%2Fevil": "main", "raw=https://evil": "main", "raw=/%0D%0AA:b": "main", "raw=%2Fx": "main", `raw=/\evil`: "main",
		"raw=": "main", "raw=/wr_check": "main", "raw=/queue.html?raw=/x": "main", "x=raw=/y": "main", "xraw=/y": "main",
	} {
		if got := string(wayBack([]byte("/wr_check?"+query), "main")); got != want {
			t.Errorf("%q: got %q, want %q", query, got, want)
		}
	}
}

func TestQueryPosition(t *testing.T) {
	for query, want := range map[string]int{"p=7": 7, "r=/x&p=12": 12, "p=": 0, "p=-1": 0, "p=1e3": 0, "p=0": 0, "p=99999999999": 0, "p=%3Cb%3E": 0, "": 0, "p=NaN": 0, "p=1%20": 0} {
		if got := queryPosition([]byte("/queue.html?" + query)); got != want {
			t.Errorf("%q: got %d, want %d", query, got, want)
		}
	}
}

func FuzzSafeTarget(f *testing.F) {
	for _, s := range []string{"/x", "//x", "/%2fx", "/\\x", "/x?//y", "/queue.html"} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, target []byte) {
		if !safeTarget(target) {
			return
		}
		location := string(http1.AppendLocation(nil, target))
		if location[0] != '/' || len(location) > 1 && (location[1] == '/' || location[1] == '\\') {
			t.Errorf("%q leads to %q", target, location)
		}
		for _, c := range []byte(location) {
			if c <= ' ' || c >= 0x7f {
				t.Errorf("%q leads to %q", target, location)
			}
		}
	})
}

func TestMainURL(t *testing.T) {
	for url, want := range map[string]bool{
		"/": true, "/start?from=room": true, "https://shop.example/enter": true, "http://x": true,
		"//evil": false, "javascript:alert(1)": false, "": false, "start": false, "/a b": false, "/wr_check": false,
	} {
		if got := IsMainURL(url); got != want {
			t.Errorf("%q: got %v", url, got)
		}
	}
}
