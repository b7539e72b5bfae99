package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/payhub/payhub/internal/testkit"
)

// event is a line of `go test -json`.
type event struct {
	Action, Package, Test, Output string
	Elapsed                       float64
}

type testID struct{ pkg, test string }

// report consumes the output of `go test -json`.
type report struct {
	out     io.Writer
	partial []byte
	output  map[testID][]string // of what is still running
	seconds map[string]float64  // by package

	passed, otherTier int
	failures          []string
	skips             map[string][]string // tests by package and reason
}

func newReport(out io.Writer) *report {
	return &report{out: out, output: map[testID][]string{}, seconds: map[string]float64{}, skips: map[string][]string{}}
}

// Write implements io.Writer.
func (r *report) Write(p []byte) (int, error) {
	r.partial = append(r.partial, p...)
	for {
		line, rest, complete := bytes.Cut(r.partial, []byte("\n"))
		if !complete {
			return len(p), nil
		}
		r.partial = rest
		var e event
		if json.Unmarshal(line, &e) != nil {
			e = event{Action: "build-output", Output: string(line) + "\n"}
		}
		r.add(e)
	}
}

func (r *report) add(e event) {
	id := testID{strings.TrimPrefix(e.Package, module), e.Test}
	switch e.Action {
	case "build-output":
		fmt.Fprint(r.out, e.Output)
	case "output":
		if !strings.HasPrefix(e.Output, "=== ") {
			r.output[id] = append(r.output[id], e.Output)
		}
	case "pass", "fail", "skip":
		if e.Test == "" {
			r.packageEnded(id.pkg, e)
		} else {
			r.testEnded(id, e.Action)
		}
		delete(r.output, id)
	}
}

func (r *report) testEnded(id testID, action string) {
	lines := r.output[id]
	switch action {
	case "pass":
		r.passed++
	case "fail":
		r.failures = append(r.failures, id.pkg+" "+id.test)
		fmt.Fprint(r.out, strings.Join(lines, ""))
	case "skip":
		var reason string
		if len(lines) > 1 { // the last line is "--- SKIP"
			_, reason, _ = strings.Cut(strings.TrimSpace(lines[len(lines)-2]), ": ")
		}
		if strings.HasPrefix(reason, testkit.OtherTier) {
			r.otherTier++
			return
		}
		key := id.pkg + ": " + reason
		r.skips[key] = append(r.skips[key], id.test)
	}
}

func (r *report) packageEnded(pkg string, e event) {
	r.seconds[pkg] += e.Elapsed
	if e.Action != "fail" {
		fmt.Fprintf(r.out, "ok    %s  %.1fs\n", pkg, e.Elapsed)
		return
	}
	for id, lines := range r.output { // a panic or a timeout leaves its test unfinished
		if id.pkg == pkg {
			fmt.Fprint(r.out, strings.Join(lines, ""))
			delete(r.output, id)
		}
	}
	r.failures = append(r.failures, pkg)
}

// summarize prints the end of the report, and returns an error if the tier has failed.
func (r *report) summarize(strict, haveShared bool) error {
	fmt.Fprintf(r.out, "\nSkipped (and %d tests that another tier runs):\n", r.otherTier)
	skipped := 0
	for _, key := range slices.Sorted(maps.Keys(r.skips)) {
		tests := r.skips[key]
		skipped += len(tests)
		fmt.Fprintf(r.out, "  %s [%s, %d in all]\n", key, tests[0], len(tests))
		if strict && !skipAllowed(key, haveShared) {
			r.failures = append(r.failures, "skip that test/gate/skips.go does not list: "+key)
		}
	}
	fmt.Fprintln(r.out, "\nSlowest packages:")
	slowest := slices.SortedFunc(maps.Keys(r.seconds), func(a, b string) int { return cmp.Compare(r.seconds[b], r.seconds[a]) })
	for _, pkg := range slowest[:min(10, len(slowest))] {
		fmt.Fprintf(r.out, "  %6.1fs  %s\n", r.seconds[pkg], pkg)
	}
	fmt.Fprintf(r.out, "\n%d passed, %d failed, %d skipped\n", r.passed, len(r.failures), skipped)
	switch {
	case len(r.failures) > 0:
		return errors.New("failed:\n  " + strings.Join(r.failures, "\n  "))
	case r.passed == 0:
		return errors.New("no test ran")
	}
	return nil
}
