//go:build linux

package main

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
)

// A series holds the results of one side of a row, one value for each round.
type series struct {
	Name   string    `json:"name"`
	Values []float64 `json:"values"`
	Median float64   `json:"median"`
	Min    float64   `json:"min"`
	Max    float64   `json:"max"`
}

func newSeries(name string, values []float64) series {
	s := series{Name: name, Values: values}
	if len(values) > 0 {
		s.Median, s.Min, s.Max = median(values), slices.Min(values), slices.Max(values)
	}
	return s
}

func median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	n := len(sorted)
	if n == 0 {
		return math.NaN()
	}
	return (sorted[(n-1)/2] + sorted[n/2]) / 2
}

// A bound is a limit for a figure: at most, or at least.
type bound struct {
	Op    string  `json:"op"` // "<=" or ">="
	Value float64 `json:"value"`
}

func atMost(v float64) *bound  { return &bound{"<=", v} }
func atLeast(v float64) *bound { return &bound{">=", v} }

func (b *bound) holds(v float64) bool {
	if b.Op == "<=" {
		return v <= b.Value
	}
	return v >= b.Value
}

// A figure is one line of the table: a subject, perhaps a baseline, and their target.
type figure struct {
	Row      string       `json:"row"`
	What     string       `json:"what"`
	Unit     string       `json:"unit"`
	Subject  series       `json:"subject"`
	Baseline *series      `json:"baseline,omitempty"`
	Other    *series      `json:"other,omitempty"`  // the worse one of two baselines
	Ratio    float64      `json:"ratio,omitempty"`  // the median of Rounds; only with a baseline
	Rounds   []float64    `json:"rounds,omitempty"` // the ratio within each round
	Target   *bound       `json:"target,omitempty"` // for the ratio if there is a baseline, otherwise for Value
	Wide     *bound       `json:"wide,omitempty"`   // the same with a margin that is enough for a busy machine
	Value    float64      `json:"value"`            // the value that the bounds limit
	Met      *bool        `json:"met,omitempty"`
	Note     string       `json:"note,omitempty"`
	X        float64      `json:"x,omitempty"`      // its position on a curve
	Curve    string       `json:"curve,omitempty"`  // the name of the curve
	Points   [][2]float64 `json:"points,omitempty"` // of a chart that shows one run
}

// compare makes a figure from a subject and its baseline. Their values must be from the same
// rounds.
func compare(what, unit string, subject, baseline series) *figure {
	f := &figure{What: what, Unit: unit, Subject: subject, Baseline: &baseline}
	for i := range min(len(subject.Values), len(baseline.Values)) {
		f.Rounds = append(f.Rounds, subject.Values[i]/baseline.Values[i])
	}
	// Within a round the machine was in the same state for both sides.
	f.Ratio = median(f.Rounds)
	f.Value = f.Ratio
	return f
}

// alone makes a figure without a baseline. Its value is the median.
func alone(what, unit string, subject series) *figure {
	return &figure{What: what, Unit: unit, Subject: subject, Value: subject.Median}
}

// wants sets the target.
func (f *figure) wants(target, wide *bound) *figure {
	f.Target, f.Wide = target, wide
	if target != nil {
		met := target.holds(f.Value)
		f.Met = &met
	}
	return f
}

func (f *figure) noted(format string, args ...any) *figure {
	f.Note = fmt.Sprintf(format, args...)
	return f
}

// on puts the figure on a curve.
func (f *figure) on(curve string, x float64) *figure {
	f.Curve, f.X = curve, x
	return f
}

func (f *figure) verdict() string {
	switch {
	case f.Target == nil:
		return ""
	case *f.Met:
		return "met"
	}
	return "NOT MET"
}

func (f *figure) print(w io.Writer) {
	fmt.Fprintf(w, "    %s: %s %s (%s to %s)", f.What, number(f.Subject.Median), f.Unit, number(f.Subject.Min), number(f.Subject.Max))
	if f.Other != nil {
		fmt.Fprintf(w, "; %s %s", f.Other.Name, number(f.Other.Median))
	}
	if f.Baseline != nil {
		fmt.Fprintf(w, "; %s %s (%s to %s); ratio %.3f", f.Baseline.Name, number(f.Baseline.Median), number(f.Baseline.Min), number(f.Baseline.Max), f.Ratio)
	}
	if f.Target != nil {
		fmt.Fprintf(w, "; target %s %s: %s", f.Target.Op, number(f.Target.Value), f.verdict())
	}
	if f.Note != "" {
		fmt.Fprintf(w, "\n        %s", f.Note)
	}
	fmt.Fprintln(w)
}

// number writes a value with three or four significant digits.
func number(v float64) string {
	switch a := math.Abs(v); {
	case a >= never:
		return "never"
	case a >= 1000:
		return thousands(int64(math.Round(v)))
	case a >= 100:
		return fmt.Sprintf("%.0f", v)
	case a >= 10:
		return fmt.Sprintf("%.1f", v)
	case a == 0:
		return "0"
	}
	return fmt.Sprintf("%.2f", v)
}

func thousands(v int64) string {
	text := fmt.Sprint(v)
	var parts []string
	for len(text) > 3 {
		parts = append([]string{text[len(text)-3:]}, parts...)
		text = text[:len(text)-3]
	}
	return strings.Join(append([]string{text}, parts...), ",")
}
