package page

import (
	"encoding/json"
	"os/exec"
	"strings"
	"testing"

	"github.com/openwaitingroom/owr/internal/testenv"
	"github.com/openwaitingroom/owr/proxy/lang"
)

// The script writes numbers, sentences and times as the server does, in each language.
func TestServerAndScriptSayTheSame(t *testing.T) {
	node := testenv.Program(t, "node")
	_, words, _ := strings.Cut(pageScript, "// --- words and numbers, as the server writes them ---\n")
	words, _, _ = strings.Cut(words, "function put(")
	samples := []int{0, 1, 2, 3, 4, 5, 10, 11, 19, 20, 21, 22, 59, 60, 61, 99, 100, 101, 102, 103, 111, 119, 120, 199, 200, 201, 211, 599, 600, 601, 999, 1000, 1234, 3599, 3600, 3601, 7261, 12345, 100000, 999999, 1000000, 2000000, 12345678}
	spans := [][2]int{{0, 30}, {30, 90}, {61, 61}, {240, 420}, {600, 1300}, {3000, 5400}, {90000, 100000}}
	texts := make(map[string]map[string]any)
	want := make(map[string][]string)
	for _, tag := range append([]string{"ar-EG"}, lang.Tags...) {
		l := lang.Of(tag)
		if tag == "ar-EG" {
			l = lang.Of("ar").In(tag)
		}
		texts[tag] = l.Texts(scriptTexts...)
		for _, n := range samples {
			want[tag] = append(want[tag], l.Number(n), l.Count("ahead", n, "", ""), l.Time(n), l.Exactly(n))
		}
		for _, s := range spans {
			want[tag] = append(want[tag], l.Span(s[0], s[1]))
		}
	}
	input, err := json.Marshal(map[string]any{"texts": texts, "samples": samples, "spans": spans})
	if err != nil {
		t.Fatal(err)
	}
	command := exec.CommandContext(t.Context(), node, "-e", `
var input = JSON.parse(require("fs").readFileSync(0)), out = {};
Object.keys(input.texts).forEach(function (tag) {
  var T = input.texts[tag], N = T.numbers;
  `+words+`
  out[tag] = [];
  input.samples.forEach(function (n) { out[tag].push(number(n), counted("ahead", n), time(rounded(n)), exactly(n)); });
  input.spans.forEach(function (s) { out[tag].push(span(s[0], s[1])); });
});
console.log(JSON.stringify(out));`)
	command.Stdin = strings.NewReader(string(input))
	output, err := command.Output()
	got := make(map[string][]string)
	if err != nil || json.Unmarshal(output, &got) != nil {
		t.Fatalf("%v, %.300s", err, output)
	}
	for tag, texts := range want {
		for i, text := range texts {
			if i >= len(got[tag]) || got[tag][i] != text {
				t.Errorf("%s: the server says %q, and the script %q", tag, text, got[tag][min(i, len(got[tag])-1)])
				break
			}
		}
	}
}
