// Package settings is the one table of what owr can be told: each row has a setting's name,
// default, range, unit, help and scope. Flags, variables, checks, the help and docs/settings.md
// come from it, so a new setting is one row here, and its use.
package settings

import (
	"cmp"
	"slices"
	"strings"
)

// A Row is what people need to know of one setting.
type Row struct {
	Name    string // of the flag; --max-active is also the variable WR_MAX_ACTIVE
	Alias   string // another name of the same setting
	Default string // what holds when nobody says anything
	Unset   string // what an empty default means: "the host name"
	Value   string // what stands for the value in the help, such as PATH; empty: the default
	Unit    string // of a number: "bytes"
	Help    string // what the help and the page say
	More    string // what the page adds, in Markdown. --names become variables, as in Help
	File    string // help of the flag --name-file, which reads the value from a file; empty: none
	Topic   *Group // the heading in the help and on the page; nil: its group
	Scope   Scope  // for whom it holds
	Legacy  bool   // the OpenResty original has it too

	// Variable names the variable of a flag that is not named after it.
	Variable string

	Group  *Group
	Range  string   // what may be given, from the kind of its value
	Words  []string // all that may be given, likewise; nil: there is more
	Toggle bool     // as a flag it needs no value

	check func(*Values) // reads the value, so that what is wrong with it is found
}

// A Group is a set of settings with a heading. The page has its intro and its end, in Markdown.
type Group struct {
	Title      string
	Intro, End string
}

// A Scope says for whom a setting holds.
type Scope int

// The scopes.
const (
	PerNode    Scope = iota // one node: each reads its own when it starts
	PerCluster              // all nodes: the leader's value travels through the log (queue.Limits)
	PerCommand              // a command that asks a running node
)

// A Setting is a row whose value is a T.
type Setting[T any] struct {
	Row
	kind Kind[T]
}

// table has all rows in the order of table.go. Go initializes variables in the order of their file
// unless they need one from a later file; that is why kinds are functions.
var table []Row

// add puts a row into the table and answers the typed way to its value.
func add[T any](group *Group, kind Kind[T], row Row) Setting[T] {
	row.Group, row.Range, row.Words, row.Toggle = group, cmp.Or(row.Range, kind.Range), kind.words, kind.toggle
	row.Topic = cmp.Or(row.Topic, group)
	s := Setting[T]{Row: row, kind: kind}
	s.check = func(v *Values) { s.Of(v) }
	table = append(table, s.Row)
	return s
}

// Of is the value of the setting. A text that cannot be used is kept as the error of v, and the
// value is the zero one then.
func (s Setting[T]) Of(v *Values) T {
	if value, read := v.read[s.Name]; read {
		return value.(T)
	}
	value := s.kind.Read(v, s.Name, v.Text(s.Name))
	v.read[s.Name] = value
	return value
}

// Parse makes a value of a text that is neither from a flag nor from a variable, but from a
// document. The error does not name the setting, which may have another name there.
func (s Setting[T]) Parse(text string) (T, error) { return s.kind.Parse(text) }

// In lists the rows of some groups, in the order of the table.
func In(groups ...*Group) []Row {
	var rows []Row
	for _, group := range groups {
		for _, row := range table {
			if row.Group == group {
				rows = append(rows, row)
			}
		}
	}
	return rows
}

// ByTopic returns rows in the order of the help.
func ByTopic(rows []Row) []Row {
	return slices.SortedStableFunc(slices.Values(rows), func(a, b Row) int {
		return slices.Index(topics, a.Topic) - slices.Index(topics, b.Topic)
	})
}

// A Flag is what the command line and its help need to know of a row.
type Flag struct {
	Name, Alias, Variable string
	Default, Value, Help  string
	Words                 []string // all that may be given; nil: there is more
	Toggle                bool
}

// Flags are the flag of the row and, where the value may come from a file, that of the file.
func (r Row) Flags() []Flag {
	help := r.Help
	if r.Alias != "" {
		help += " Also --" + r.Alias + "."
	}
	if r.Unset != "" {
		help += " Default: " + r.Unset + "."
	}
	flags := []Flag{{
		Name: r.Name, Alias: r.Alias, Variable: r.variable(),
		Default: r.Default, Value: r.Value, Help: help, Words: r.Words, Toggle: r.Toggle,
	}}
	if r.File == "" {
		return flags
	}
	file := Flag{Name: r.Name + "-file", Variable: variableOf(r.Name + "-file"), Value: "PATH", Help: r.File}
	if r.Alias != "" {
		file.Alias = r.Alias + "-file"
	}
	return append(flags, file)
}

// variable names the variable of the row.
func (r Row) variable() string {
	if r.Variable != "" {
		return r.Variable
	}
	return variableOf(r.Name)
}

func variableOf(name string) string {
	return "WR_" + strings.ToUpper(strings.ReplaceAll(name, "-", "_"))
}
