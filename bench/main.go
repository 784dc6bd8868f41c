//go:build linux

package main

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"
)

// options are the settings from the command line.
type options struct {
	quick         bool
	rounds        int
	window        time.Duration // duration of one measurement of one side
	trafficWindow time.Duration // the same in the traffic rows
	rows          *regexp.Regexp
	results       string
	images        string
	owr           string // the binary to measure; empty: build the one of this checkout
	keep          bool
	perf          bool   // profile the subjects
	into          string // the results file that takes the rows; empty: they are only printed
}

func main() {
	if len(os.Args) > 2 && os.Args[1] == "child" {
		os.Exit(child(os.Args[2], os.Args[3:]))
	}
	var o options
	var rows string
	list := flag.Bool("list", false, "print the rows")
	flag.BoolVar(&o.quick, "quick", false, "only what a busy machine can answer too; exit 1 when a wide bound is missed")
	flag.IntVar(&o.rounds, "rounds", 0, "rounds of each row (5; quick: 3)")
	flag.DurationVar(&o.window, "window", 0, "length of one measurement (4s; quick: 1.5s; traffic rows: 1s)")
	flag.StringVar(&rows, "rows", "", "regular expression of the rows to run; traffic names all traffic rows")
	flag.StringVar(&o.results, "results", filepath.Join("bench", "results"), "directory for the results")
	flag.StringVar(&o.images, "images", filepath.Join("docs", "img"), "directory for the pictures")
	flag.StringVar(&o.owr, "owr", "", "binary to measure; built from this checkout when empty")
	flag.BoolVar(&o.keep, "keep", false, "keep the working directory with every log")
	flag.BoolVar(&o.perf, "perf", false, "write a profile of each side beside the results (needs perf; the figures suffer)")
	flag.StringVar(&o.into, "into", "", "results file in which the rows of this run replace those of an earlier one")
	redraw := flag.String("draw", "", "print the table of this results file, draw its pictures, and end")
	flag.Parse()

	if *list {
		for _, r := range catalog {
			fmt.Printf("%-12s %s\n", r.name, r.title)
		}
		return
	}
	if *redraw != "" {
		exit(drawFile(*redraw, o.images))
	}
	o.setDefaults()
	var err error
	if o.rows, err = regexp.Compile("^(?:" + rows + ")$"); err != nil {
		exit(err)
	}
	if rows == "" {
		o.rows = nil
		if !o.quick {
			o.into = cmp.Or(o.into, filepath.Join(o.results, "full.json"))
		}
	}
	if !slices.ContainsFunc(catalog, func(r benchRow) bool { return r.wanted(o) }) {
		exit(fmt.Errorf("-rows %q matches no row: -list names them", rows))
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	ok, err := run(ctx, o)
	if err != nil {
		exit(err)
	}
	if !ok && o.quick {
		os.Exit(1)
	}
}

func (o *options) setDefaults() {
	if o.rounds == 0 {
		o.rounds = 5
		if o.quick {
			o.rounds = 3
		}
	}
	o.trafficWindow = cmp.Or(o.window, time.Second)
	if o.window == 0 {
		o.window = 4 * time.Second
		if o.quick {
			o.window = 1500 * time.Millisecond
		}
	}
}

func exit(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		os.Exit(1)
	}
	os.Exit(0)
}

// run measures the selected rows. It reports whether all wide bounds hold.
func run(ctx context.Context, o options) (bool, error) {
	l, err := newLab(ctx, o)
	if err != nil {
		return false, err
	}
	defer l.close()
	out, machine := new(results), describeMachine()
	command := strings.Join(append([]string{"bench"}, os.Args[1:]...), " ")
	for _, r := range catalog {
		if !r.wanted(o) {
			continue
		}
		at, busy, ours := time.Now(), busySeconds(), ourSeconds()
		fmt.Printf("--- %s: %s\n", r.name, r.title)
		l.row, machine.LoadBefore = r.name, loadAverage()
		figures, err := r.measure(l)
		l.endAll()
		others := (busySeconds() - busy - ourSeconds() + ours) / time.Since(at).Seconds() / float64(machine.Cores)
		if ctx.Err() != nil {
			return false, context.Cause(ctx)
		}
		if err != nil {
			fmt.Printf("    FAILED: %v\n", err)
			out.replace(rowRun{Name: r.name, Failed: err.Error()}, nil)
			continue
		}
		for _, f := range figures {
			f.Row = r.name
			f.print(os.Stdout)
		}
		machine.LoadAfter = loadAverage()
		row := rowRun{Name: r.name, Seconds: time.Since(at).Seconds(), Others: others, Command: command, Machine: machine}
		out.replace(row, figures)
		if o.into != "" {
			if err := save(o.into, o.images, row, figures); err != nil {
				return false, fmt.Errorf("save %s in %s: %w", r.name, o.into, err)
			}
		}
		fmt.Printf("    %.0f s; other programs took %.1f %% of the machine\n", time.Since(at).Seconds(), 100*others)
	}
	fmt.Println()
	out.table(os.Stdout)
	return out.withinWide(), nil
}
