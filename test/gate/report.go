package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/payhub/payhub/internal/testkit"
)

// event is a line of `go test -json`.
type event struct {
	Action, Package, Test, Output string
	Elapsed                       float64
}

type testID struct{ pkg, test string }

func (id testID) String() string { return id.pkg + " " + id.test }

// report consumes the output of `go test -json`.
type report struct {
	mu          sync.Mutex
	out         io.Writer
	output      map[testID][]string // of what is still running
	seconds     map[string]float64  // by package
	testSeconds map[string]float64  // by package and top-level test
	cpuSeconds  map[string]float64  // by package, or by a command that is not go

	passed, otherTier int
	failures          []string
	skips             map[testID]string // with the reason
	cpu               cpuTime
}

func newReport(out io.Writer) *report {
	return &report{
		out: out, output: map[testID][]string{}, skips: map[testID]string{},
		seconds: map[string]float64{}, testSeconds: map[string]float64{}, cpuSeconds: map[string]float64{},
	}
}

// stream passes the output of one command to a report, in whole lines.
type stream struct {
	*report
	partial []byte
}

// Write implements io.Writer.
func (r *stream) Write(p []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.partial = append(r.partial, p...)
	for {
		line, rest, complete := bytes.Cut(r.partial, []byte("\n"))
		if !complete {
			return len(p), nil
		}
		r.partial = rest
		var e event
		if json.Unmarshal(line, &e) != nil || e.Action == "" {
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
		if text, isCPU := strings.CutPrefix(e.Output, cpuLine); isCPU {
			seconds, _ := strconv.ParseFloat(strings.TrimSpace(text), 64) // runBinary wrote it
			r.cpuSeconds[id.pkg] += seconds
		} else if !strings.HasPrefix(e.Output, "=== ") {
			r.output[id] = append(r.output[id], e.Output)
		}
	case "pass", "fail", "skip":
		if e.Test == "" {
			r.packageEnded(id.pkg, e)
		} else {
			r.testEnded(id, e)
		}
		delete(r.output, id)
	}
}

func (r *report) testEnded(id testID, e event) {
	if !strings.Contains(id.test, "/") {
		r.testSeconds[id.String()] = e.Elapsed
	}
	lines := r.output[id]
	switch e.Action {
	case "pass":
		r.passed++
	case "fail":
		r.failures = append(r.failures, id.String())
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
		r.skips[id] = reason
	}
}

func (r *report) packageEnded(pkg string, e event) {
	r.seconds[pkg] += e.Elapsed
	if e.Action != "fail" {
		fmt.Fprintf(r.out, "ok    %s  %.1fs", pkg, e.Elapsed)
		if cpu, isMeasured := r.cpuSeconds[pkg]; isMeasured {
			fmt.Fprintf(r.out, ", CPU %.1fs", cpu)
		}
		fmt.Fprintln(r.out)
		return
	}
	failure := pkg
	for id, lines := range r.output { // a panic or a timeout leaves its test unfinished
		if id.pkg == pkg {
			text := strings.Join(lines, "")
			fmt.Fprint(r.out, text)
			delete(r.output, id)
			if cause := crash.FindString(text); cause != "" {
				failure += ":\n" + cause
			}
		}
	}
	r.failures = append(r.failures, failure)
}

// crash matches the cause of a crash, with the line before it and the first frames. The summary repeats it, because the stacks of all
// goroutines follow, and a CI service may keep only the end of a log.
var crash = regexp.MustCompile(`(?m)(^.*\n)?^(panic|fatal error|SIG[A-Z]+): (.*\n){1,25}`)

func (r *report) commandEnded(line []string, used cpuTime, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.cpu.total += used.total
	r.cpu.building += used.building
	if line[0] != "go" {
		r.cpuSeconds[line[len(line)-1]] += used.total.Seconds()
	}
	if err != nil {
		r.failures = append(r.failures, fmt.Sprintf("%.60s: %v", strings.Join(line, " "), err))
	}
}

// summarize prints the end of the report, and returns an error if the tier has failed.
func (r *report) summarize(strict, haveShared bool) error {
	fmt.Fprintf(r.out, "\nSkipped (and %d tests that another tier runs):\n", r.otherTier)
	for _, id := range slices.SortedFunc(maps.Keys(r.skips), func(a, b testID) int { return cmp.Compare(a.String(), b.String()) }) {
		fmt.Fprintf(r.out, "  %s: %s\n", id, r.skips[id])
		if strict && !skipAllowed(id, r.skips[id], haveShared) {
			r.failures = append(r.failures, "skip that test/gate/skips.txt does not list: "+id.String())
		}
	}
	r.printLargest("Slowest packages", r.seconds)
	r.printLargest("Slowest tests", r.testSeconds)
	r.printLargest("Most CPU", r.cpuSeconds)
	fmt.Fprintf(r.out, "\nCPU: %s\n", r.cpu)
	fmt.Fprintf(r.out, "\n%d passed, %d failed, %d skipped\n", r.passed, len(r.failures), len(r.skips))
	switch {
	case len(r.failures) > 0:
		return errors.New("failed:\n  " + strings.Join(r.failures, "\n  "))
	case r.passed == 0:
		return errors.New("no test ran")
	}
	return nil
}

func (r *report) printLargest(title string, seconds map[string]float64) {
	fmt.Fprintf(r.out, "\n%s:\n", title)
	largest := slices.SortedFunc(maps.Keys(seconds), func(a, b string) int { return cmp.Compare(seconds[b], seconds[a]) })
	for _, name := range largest[:min(10, len(largest))] {
		fmt.Fprintf(r.out, "  %6.1fs  %s\n", seconds[name], name)
	}
}
