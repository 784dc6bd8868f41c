package settings

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "write docs/settings.md")

// The page says what the table says.
func TestPage(t *testing.T) {
	const path = "../docs/settings.md"
	want := page()
	if *update {
		if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	got, err := os.ReadFile(path)
	if err != nil || string(got) != want {
		t.Errorf("%s is out of date (%v): run go test ./settings -update", path, err)
	}
}

const pageHead = `# Settings

<!-- Made from the table in package settings: change that, and run go test ./settings -update. -->

Every setting is a variable and a flag: ` + "`WR_MAX_ACTIVE`" + ` is ` + "`--max-active`" + `, and the flag wins. An
empty variable is unset, except ` + "`WR_REDIS_HOST`" + `. Times also take units (` + "`1m30s`" + `), and lists take
commas. An invalid value stops the start with exit code 2. An unknown ` + "`WR_`" + ` variable logs a warning.
Keep secrets in files that only their owner can read. A secret or key file that everybody may write
stops the start: see [security](../SECURITY.md).

† marks settings of the OpenResty waiting room. ‡ marks cluster-wide settings, which the admin API
and the [configuration document](rules.md) override at run time, also across restarts.
`

// page is docs/settings.md.
func page() string {
	var b strings.Builder
	b.WriteString(pageHead)
	for _, group := range topics {
		fmt.Fprintf(&b, "\n## %s\n", group.Title)
		if group.Intro != "" {
			fmt.Fprintf(&b, "\n%s\n", withVariables(group.Intro))
		}
		b.WriteString("\n| variable | default | range | meaning |\n| --- | --- | --- | --- |\n")
		for _, row := range table {
			if row.Topic == group {
				row.write(&b)
			}
		}
		if group.End != "" {
			fmt.Fprintf(&b, "\n%s\n", withVariables(group.End))
		}
	}
	return b.String()
}

// write writes the row's line of the page.
func (r Row) write(b *strings.Builder) {
	name := "`" + r.variable() + "`"
	if r.Variable != "" {
		name = "`--" + r.Name + "`, " + name
	}
	if r.Legacy {
		name += " †"
	}
	if r.Scope == PerCluster {
		name += " ‡"
	}
	otherwise := ""
	switch {
	case r.Default != "":
		otherwise = "`" + r.Default + "`"
	case r.Unset != "":
		otherwise = withVariables(r.Unset)
	case r.Toggle:
		otherwise = "`off`"
	}
	meaning := withVariables(strings.ReplaceAll(r.Help, "*", `\*`))
	if r.More != "" {
		meaning += " " + withVariables(r.More)
	}
	if r.Alias != "" {
		meaning += " Alias: `" + variableOf(r.Alias) + "`."
	}
	if r.File != "" {
		meaning += " File: `" + variableOf(r.Name+"-file") + "`."
	}
	limits := strings.TrimSpace(numberRange.ReplaceAllString(r.Range, "$1–$2") + " " + r.Unit)
	fmt.Fprintf(b, "| %s | %s | %s | %s |\n", name, otherwise, limits, meaning)
}

var numberRange = regexp.MustCompile(`(\d) to (\d)`)

var flagName = regexp.MustCompile(`--[a-z][a-z-]*`)

// withVariables writes --max-active as `WR_MAX_ACTIVE`.
func withVariables(text string) string {
	return flagName.ReplaceAllStringFunc(text, func(flag string) string {
		return "`" + variableOf(strings.TrimPrefix(flag, "--")) + "`"
	})
}
