//go:build linux

package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"text/tabwriter"
)

// results holds the latest run of each row.
type results struct {
	Rows    []rowRun  `json:"rows"`
	Figures []*figure `json:"figures"`
}

// A rowRun describes the run of one row.
type rowRun struct {
	Name    string  `json:"name"`
	Seconds float64 `json:"seconds"`
	Others  float64 `json:"others"` // the share of the machine's CPU time that other programs took; near 0 on a quiet machine
	Failed  string  `json:"failed,omitempty"`
	Command string  `json:"command"`
	Machine machine `json:"machine"`
}

// replace puts the figures of a row at its place in the catalog, and removes those of an earlier
// run.
func (r *results) replace(row rowRun, figures []*figure) {
	r.Rows = slices.DeleteFunc(r.Rows, func(old rowRun) bool { return old.Name == row.Name })
	r.Figures = slices.DeleteFunc(r.Figures, func(old *figure) bool { return old.Row == row.Name })
	r.Rows, r.Figures = append(r.Rows, row), append(r.Figures, figures...)
	place := func(name string) int {
		return slices.IndexFunc(catalog, func(row benchRow) bool { return row.name == name })
	}
	slices.SortStableFunc(r.Rows, func(a, b rowRun) int { return place(a.Name) - place(b.Name) })
	slices.SortStableFunc(r.Figures, func(a, b *figure) int { return place(a.Row) - place(b.Row) })
}

// withinWide reports whether every row ran to its end and all wide bounds hold.
func (r *results) withinWide() bool {
	for _, row := range r.Rows {
		if row.Failed != "" {
			return false
		}
	}
	for _, f := range r.Figures {
		if f.Wide != nil && !f.Wide.holds(f.Value) {
			return false
		}
	}
	return true
}

// table writes all figures as a Markdown table, which a terminal and a document can show.
func (r *results) table(w io.Writer) {
	t := tabwriter.NewWriter(w, 0, 0, 1, ' ', 0)
	fmt.Fprintln(t, "| row\t| what\t| median (min to max)\t| baseline\t| ratio\t| target\t| \t|")
	fmt.Fprintln(t, "| ---\t| ---\t| ---\t| ---\t| ---\t| ---\t| ---\t|")
	for _, f := range r.Figures {
		base, ratio, target := "", "", ""
		middle := f.Value // a percentile over the rounds, usually their median
		if f.Baseline != nil {
			middle = f.Subject.Median
			base = fmt.Sprintf("%s (%s to %s) %s", number(f.Baseline.Median), number(f.Baseline.Min), number(f.Baseline.Max), f.Baseline.Name)
			ratio = fmt.Sprintf("%.3f", f.Ratio)
		}
		if f.Other != nil {
			base += fmt.Sprintf("; %s %s", number(f.Other.Median), f.Other.Name)
		}
		if f.Target != nil {
			target = f.Target.Op + " " + number(f.Target.Value)
		}
		verdict := f.verdict()
		if f.Wide != nil && !f.Wide.holds(f.Value) {
			verdict += fmt.Sprintf(" (even %s %s)", f.Wide.Op, number(f.Wide.Value))
		}
		fmt.Fprintf(t, "| %s\t| %s\t| %s (%s to %s) %s\t| %s\t| %s\t| %s\t| %s\t|\n", f.Row, f.What,
			number(middle), number(f.Subject.Min), number(f.Subject.Max), f.Unit, base, ratio, target, verdict)
	}
	_ = t.Flush() // to the terminal
	for _, row := range r.Rows {
		if row.Failed != "" {
			fmt.Fprintf(w, "%s did not run to its end: %s\n", row.Name, row.Failed)
		}
	}
}

// save replaces one row in a results file, and draws the charts from that file. The other rows stay
// as they are.
func save(path, images string, row rowRun, figures []*figure) error {
	r, err := readResults(path)
	if errors.Is(err, os.ErrNotExist) {
		r, err = new(results), os.MkdirAll(filepath.Dir(path), 0o755)
	}
	if err != nil {
		return err
	}
	r.replace(row, figures)
	text, err := json.MarshalIndent(r, "", " ")
	if err != nil {
		return err
	}
	return errors.Join(os.WriteFile(path, append(text, '\n'), 0o644), draw(r, images))
}

func readResults(path string) (*results, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	r := new(results)
	return r, json.Unmarshal(text, r)
}
