package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// A part of `make torture` runs all its steps once, unless it is a sample. Its share of the budget limits what it does beyond that.
type part struct {
	name string
	// weight is its share of the time that is left. Time that a part leaves unused goes to the later ones.
	weight int
	steps  []step
	// sample is true if the steps would take hours. The part then runs those that its share holds, and the seed decides their order.
	sample bool
	// repeats runs the steps again with new seeds while the share lasts.
	repeats bool
	// onRequest is true for a part that needs a whole budget, and so runs only if it is named.
	onRequest bool
}

// A step is a shell command. It gets $SEED, and in $SLICE the seconds that are left for each remaining step of the part.
type step struct{ name, command string }

// outcome is what became of a part. A step that was stopped at the end of the share proves only the tests that it finished.
type outcome struct {
	passed, failed, stopped, notStarted, skippedTests []string
	tests                                             int
}

func torture(budgetText string, only []string) error {
	budget, err := time.ParseDuration(budgetText)
	if err != nil || budget <= 0 {
		return fmt.Errorf("the budget is %q: must be a duration such as 75m", budgetText)
	}
	end, seed := time.Now().Add(budget), time.Now().Unix()
	if text := os.Getenv("TORTURE_SEED"); text != "" {
		if seed, err = strconv.ParseInt(text, 10, 64); err != nil {
			return fmt.Errorf("TORTURE_SEED=%s is not a number", text)
		}
	}
	parts, err := tortureParts(seed)
	if err != nil {
		return err
	}
	for _, name := range only {
		if !slices.ContainsFunc(parts, func(p part) bool { return p.name == name }) {
			return fmt.Errorf("there is no part %q: see test/gate/torture_parts.go", name)
		}
	}
	parts = slices.DeleteFunc(parts, func(p part) bool { return (len(only) > 0 || p.onRequest) && !slices.Contains(only, p.name) })
	logs, err := os.MkdirTemp("", "payhub-torture-")
	if err != nil {
		return err
	}
	fmt.Printf("TORTURE_SEED=%d, budget %v, logs in %s\n", seed, budget, logs)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	return errors.Join(torturer{out: os.Stdout, logs: logs, seed: seed}.run(ctx, parts, end), ctx.Err())
}

type torturer struct {
	out  io.Writer
	logs string
	seed int64
}

// run shares the time until end among the parts, and prints what each has run. It fails if a part that is no sample does not fit,
// or if a sample has finished nothing.
func (t torturer) run(ctx context.Context, parts []part, end time.Time) error {
	ctx, cancel := context.WithDeadline(ctx, end)
	defer cancel()
	weights := 0
	for _, p := range parts {
		weights += p.weight
	}
	var summary strings.Builder
	var failed []string
	for _, p := range parts {
		start := time.Now()
		share := end.Sub(start) / time.Duration(weights) * time.Duration(p.weight)
		weights -= p.weight
		fmt.Fprintf(t.out, "== %s, with a share of %v\n", p.name, share.Round(time.Second))
		o := t.runPart(ctx, p, start.Add(share))
		failed = append(failed, o.failed...)
		fmt.Fprintf(&summary, "%s: %d steps and %d tests passed in %v\n", p.name, len(o.passed), o.tests, time.Since(start).Round(time.Second))
		list := func(title string, names []string) {
			if len(names) > 0 {
				fmt.Fprintf(&summary, "  %s: %s\n", title, strings.Join(names, ", "))
			}
		}
		list("passed", o.passed)
		list("FAILED", o.failed)
		title := "outside this sample"
		if isEmpty := len(o.passed)+o.tests == 0; !p.sample || isEmpty {
			title = "DID NOT FIT"
			failed = slices.Concat(failed, o.stopped, o.notStarted)
		}
		list(title+", stopped while running", o.stopped)
		list(title+", not started", o.notStarted)
		list("skipped tests", o.skippedTests)
	}
	fmt.Fprintf(t.out, "\n%s", &summary)
	if len(failed) > 0 {
		return fmt.Errorf("failed with TORTURE_SEED=%d: %s", t.seed, strings.Join(failed, ", "))
	}
	return nil
}

var testResult = regexp.MustCompile(`(?m)^--- (PASS|FAIL|SKIP): (\S+)`)

// fuzzTimeIsUp matches a fuzz run that found nothing. A race in Go's fuzzer sometimes reports the end of -fuzztime as an error. A real
// finding has more lines, which name the failing input.
var fuzzTimeIsUp = regexp.MustCompile(`(?m)^--- FAIL: Fuzz\w+ \(\S+\)\n +context deadline exceeded\nFAIL$`)

func (t torturer) runPart(ctx context.Context, p part, end time.Time) (o outcome) {
	if p.sample {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, end)
		defer cancel()
	}
	for round := 0; ; round++ {
		start := time.Now()
		for i, s := range p.steps {
			if ctx.Err() != nil {
				o.notStarted = append(o.notStarted, s.name)
				continue
			}
			// A step may use its seed and the following ones.
			seed := t.seed + int64(round)*1000
			if p.repeats {
				s.name = fmt.Sprintf("%s (seed %d)", s.name, seed)
			}
			log := filepath.Join(t.logs, fmt.Sprintf("%s-%d-%d.log", p.name, round, i))
			output, err := runStep(ctx, s, log, seed, time.Until(end)/time.Duration(len(p.steps)-i))
			verdict := o.add(s.name, output, err, ctx.Err() != nil)
			fmt.Fprintf(t.out, "%-8s%s  %s\n", verdict, s.name, log)
			if verdict == "FAIL" {
				fmt.Fprintf(t.out, "%s\n%v\n", output[max(0, len(output)-4000):], err)
			}
		}
		anotherFits := time.Until(end) > time.Since(start)*3/2 // another seed may take longer
		if !p.repeats || !anotherFits || len(o.failed) > 0 || ctx.Err() != nil {
			return o
		}
	}
}

// add records a step and returns its verdict. A test that failed before its step was stopped still counts.
func (o *outcome) add(name, output string, err error, outOfTime bool) string {
	testFailed := false
	for _, result := range testResult.FindAllStringSubmatch(output, -1) {
		switch result[1] {
		case "PASS":
			o.tests++
		case "FAIL":
			testFailed = true
		case "SKIP":
			o.skippedTests = append(o.skippedTests, result[2])
		}
	}
	switch {
	case strings.Contains(output, "[no tests to run]"): // go test succeeds although -run names a test that no longer exists
	case err == nil, fuzzTimeIsUp.MatchString(output):
		o.passed = append(o.passed, name)
		return "ok"
	case outOfTime && !testFailed:
		o.stopped = append(o.stopped, name)
		return "stopped"
	}
	o.failed = append(o.failed, name)
	return "FAIL"
}

// runStep runs a step in a process group and a temporary folder of its own, so that stopping it leaves no process or data behind.
func runStep(ctx context.Context, s step, logFile string, seed int64, slice time.Duration) (string, error) {
	log, err := os.Create(logFile)
	if err != nil {
		return "", err
	}
	defer log.Close()
	scratch, err := os.MkdirTemp("", "t") // short, because tests put sockets below it
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(scratch)
	if err := os.Chmod(scratch, 0o755); err != nil { // PostgreSQL runs as another user
		return "", err
	}
	command := exec.CommandContext(ctx, "sh", "-c", s.command)
	command.Env = append(os.Environ(), "TORTURE=1", "INTEGRATION=1", "TMPDIR="+scratch,
		fmt.Sprint("SEED=", seed), fmt.Sprint("RAPID_SEED=", seed), fmt.Sprint("SLICE=", int(slice.Seconds())))
	command.Stdout, command.Stderr = log, log
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	command.Cancel = func() error { return syscall.Kill(-command.Process.Pid, syscall.SIGKILL) }
	err = command.Run()
	output, readErr := os.ReadFile(logFile)
	return string(output), errors.Join(err, readErr)
}
