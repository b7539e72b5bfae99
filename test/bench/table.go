package main

import (
	"fmt"
	"io"
	"math"
	"text/tabwriter"
)

// figure is one line of the table.
type figure struct {
	name, unit string
	value      float64
	// baseline was measured in the same run, and against names it. Zero means none.
	baseline float64
	against  string
	target   target
}

// target is a bound on a figure's value, or on its ratio to the baseline. The zero value is no target.
type target struct {
	limit          float64
	lower, ofRatio bool
}

func atMost(limit float64) target       { return target{limit: limit} }
func atLeast(limit float64) target      { return target{limit: limit, lower: true} }
func ratioAtMost(limit float64) target  { return target{limit: limit, ofRatio: true} }
func ratioAtLeast(limit float64) target { return target{limit: limit, lower: true, ofRatio: true} }

func (t target) String() string {
	if t.limit == 0 {
		return ""
	}
	text := "≤ "
	if t.lower {
		text = "≥ "
	}
	if text += short(t.limit); t.ofRatio {
		text += "×"
	}
	return text
}

// verdict compares the figure with its target.
func (f figure) verdict() string {
	v := f.value
	if f.target.ofRatio {
		v /= f.baseline
	}
	switch {
	case f.target.limit == 0:
		return ""
	case f.target.ofRatio && f.baseline == 0:
		return "no baseline"
	case f.target.lower && v >= f.target.limit, !f.target.lower && v <= f.target.limit:
		return "met"
	}
	return "MISSED"
}

// table gathers figures in the order in which they were measured.
type table struct{ figures []figure }

func (t *table) add(f ...figure) { t.figures = append(t.figures, f...) }

// print writes the table in Markdown, aligned for a terminal.
func (t *table) print(out io.Writer) {
	w := tabwriter.NewWriter(out, 0, 0, 1, ' ', 0)
	fmt.Fprintln(w, "| Figure\t| Value\t| Baseline\t| Ratio\t| Target\t| \t|")
	fmt.Fprintln(w, "|---\t|---\t|---\t|---\t|---\t|---\t|")
	for _, f := range t.figures {
		var baseline, ratio string
		if f.baseline != 0 {
			baseline, ratio = short(f.baseline)+" ("+f.against+")", short(f.value/f.baseline)+"×"
		}
		fmt.Fprintf(w, "| %s\t| %s %s\t| %s\t| %s\t| %s\t| %s\t|\n", f.name, short(f.value), f.unit, baseline, ratio, f.target, f.verdict())
	}
	w.Flush()
}

// short writes three significant digits, and whole numbers from 100 on.
func short(v float64) string {
	if math.Abs(v) >= 100 {
		return fmt.Sprintf("%.0f", v)
	}
	return fmt.Sprintf("%.3g", v)
}
