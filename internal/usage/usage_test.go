package usage

import (
	"bytes"
	"errors"
	"flag"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"github.com/openwaitingroom/owr/internal/testenv"
)

var update = flag.Bool("update", false, "write the files in testdata anew")

// shop is a program that has one of each.
type shop struct {
	Open struct {
		Level string `short:"l" set:"words=high,low" default:"low" help:"How far. It's 50% : \\ at most."`
		Data  string `placeholder:"DIR" help:"Where it is."`
		Loud  bool   `help:"Say all."`
	} `cmd:"" help:"Open the shop. Nobody is there yet."`
	Key struct {
		List struct{} `cmd:"" help:"List them."`
		Cut  struct {
			Shape string `arg:"" set:"words=flat,round" help:"Its shape."`
			Name  string `help:"Whose it is."`
		} `cmd:"" help:"Cut another."`
	} `cmd:"" help:"Keys."`
	Read struct {
		File string `arg:"" help:".txt, it may be."`
	} `cmd:"" help:"Read a file."`
	Secret struct{} `cmd:"" hidden:"" help:"Not for people."`
}

func model(t *testing.T) *kong.Application {
	t.Helper()
	k, err := kong.New(&shop{}, kong.Name("shop"), kong.Description("A shop."), kong.NoDefaultHelp())
	if err != nil {
		t.Fatal(err)
	}
	k.Model.DefaultCmd = k.Model.Children[0]
	return k.Model
}

func manual(w io.Writer, app *kong.Application) error {
	return Man(w, app, "v1.2.3", []ExitCode{{0, "Done."}, {1, "Not done"}}, "https://shop.example")
}

func TestTheTextsAreThoseInTestdata(t *testing.T) {
	for name, write := range map[string]func(io.Writer, *kong.Application) error{
		"shop.bash": Bash, "shop.zsh": Zsh, "shop.fish": Fish, "shop.1": manual,
	} {
		var got bytes.Buffer
		if err := write(&got, model(t)); err != nil {
			t.Fatal(err)
		}
		path := filepath.Join("testdata", name)
		if *update {
			if err := os.WriteFile(path, got.Bytes(), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		want, err := os.ReadFile(path)
		if err != nil || !bytes.Equal(got.Bytes(), want) {
			t.Errorf("%s differs (%v): look at it, and write it by go test ./internal/usage -update\n%s", path, err, got.Bytes())
		}
	}
}

// Real shells complete these lines. zsh writes the completed line, and the others what may follow.
func TestShellsComplete(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "notes"), nil, 0o644); err != nil {
		t.Fatal(err)
	}
	lines := []struct {
		line string
		want []string // after the last space
	}{
		{"shop o", []string{"open"}},
		{"shop key c", []string{"cut"}},
		{"shop key cut r", []string{"round"}},
		{"shop key cut round --n", []string{"--name"}},
		{"shop open --level h", []string{"high"}},
		{"shop open -l l", []string{"low"}},
		{"shop --dat", []string{"--data"}},
		{"shop open --data no", []string{"notes"}},
		{"shop read no", []string{"notes"}},
		{"shop sec", nil},
	}
	for shell, driver := range map[string]struct {
		write  func(io.Writer, *kong.Application) error
		script string // prints a line of words for each argument
	}{
		"bash": {Bash, `source ./script
for line; do
    read -ra COMP_WORDS <<<"$line"; COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
    _shop 2>/dev/null; echo "${COMPREPLY[*]}"
done`},
		"fish": {Fish, `source ./script
for line in $argv
    echo (complete -C $line | string replace -r '\t.*' '')
end`},
		"zsh": {Zsh, `zmodload zsh/zpty
zpty z 'TERM=dumb zsh -f -i'
await() {
    local part; reply=
    for i in {1..400}; do
        while zpty -r -t z part; do reply+=$part; done
        [[ $reply == *$1* ]] && return
        sleep 0.05
    done
    print "no $1 in $reply"; exit 1
}
zpty -w z 'PROMPT=; autoload -Uz compinit; compinit -u -D; source ./script; unsetopt list_beep auto_list
show() { print -r -- "<<$BUFFER>>"; BUFFER= }; zle -N show; bindkey "^X" show; print REA""DY'
await READY
for line; do
    zpty -w -n z "$line"$'\t\C-x'
    await '>>'
    reply=${${reply##*<<}%%>>*}
    [[ $reply == $line ]] && print || print -r -- "${${reply% }##* }"
done`},
	} {
		t.Run(shell, func(t *testing.T) {
			program := testenv.Program(t, shell)
			var script bytes.Buffer
			if err := driver.write(&script, model(t)); err != nil {
				t.Fatal(err)
			}
			dir := t.TempDir()
			for name, text := range map[string]string{"script": script.String(), "driver": driver.script, "notes": ""} {
				if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			args := []string{"driver"}
			for _, l := range lines {
				args = append(args, l.line)
			}
			cmd := exec.CommandContext(t.Context(), program, args...)
			cmd.Dir, cmd.Env = dir, append(os.Environ(), "HOME="+dir)
			out, err := cmd.Output()
			if exited := (*exec.ExitError)(nil); errors.As(err, &exited) {
				t.Fatalf("%v: %s%s", err, out, exited.Stderr)
			}
			answers := strings.Split(string(out), "\n")
			for i, l := range lines {
				if i >= len(answers) || !slices.Equal(strings.Fields(answers[i]), l.want) {
					t.Errorf("%q is completed with %q, want %q", l.line, answers[min(i, len(answers)-1)], l.want)
				}
			}
		})
	}
}

// troff warns of what it does not understand.
func TestTheManualPageIsClean(t *testing.T) {
	program := testenv.Program(t, "groff")
	var page bytes.Buffer
	if err := manual(&page, model(t)); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), program, "-man", "-ww", "-z")
	cmd.Stdin = &page
	if out, err := cmd.CombinedOutput(); err != nil || len(out) > 0 {
		t.Errorf("%v: %s", err, out)
	}
}
