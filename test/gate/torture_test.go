package main

import (
	"errors"
	"strings"
	"testing"
	"time"
)

func TestTortureReportsWhatRan(t *testing.T) {
	var out strings.Builder
	parts := []part{
		{name: "quick", weight: 1, steps: []step{{"one", "echo '--- PASS: TestA'; echo '--- SKIP: TestB'"}}},
		{name: "rounds", weight: 1, repeats: true, steps: []step{{"draw", `[ "$SEED" -lt 2000 ]`}}},
	}
	err := torturer{out: &out, logs: t.TempDir(), seed: 7}.run(t.Context(), parts, time.Now().Add(time.Hour))
	if err == nil || !strings.Contains(err.Error(), "draw (seed 2007)") {
		t.Errorf("the error is %v", err)
	}
	for _, want := range []string{
		"quick: 1 steps and 1 tests passed", "skipped tests: TestB", "passed: draw (seed 7), draw (seed 1007)",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the output lacks %q:\n%s", want, &out)
		}
	}
}

func TestAPartThatDoesNotFitFailsTheRun(t *testing.T) {
	for _, isSample := range []bool{false, true} {
		var out strings.Builder
		parts := []part{{name: "large", weight: 1, sample: isSample, steps: []step{{"endless", "sleep 3600; true"}}}}
		err := torturer{out: &out, logs: t.TempDir()}.run(t.Context(), parts, time.Now().Add(200*time.Millisecond))
		if err == nil || !strings.Contains(err.Error(), "endless") || !strings.Contains(out.String(), "DID NOT FIT") {
			t.Errorf("the error is %v, and the output:\n%s", err, &out)
		}
	}
}

func TestASampleEndsWithItsShare(t *testing.T) {
	var out strings.Builder
	endless := part{name: "endless", sample: true, steps: []step{{"first", "sleep 3600; true"}, {"second", "true"}}}
	o := torturer{out: &out, logs: t.TempDir()}.runPart(t.Context(), endless, time.Now().Add(200*time.Millisecond))
	if len(o.passed)+len(o.failed) > 0 || len(o.stopped)+len(o.notStarted) != 2 {
		t.Errorf("the outcome is %+v", o)
	}
	if verdict := o.add("late", "--- FAIL: TestA", errors.New("killed"), true); verdict != "FAIL" {
		t.Errorf("a stopped step with a failed test has the verdict %s", verdict)
	}
}

func TestAStepThatFindsNoTestFails(t *testing.T) {
	var o outcome
	if verdict := o.add("renamed", "ok  \tpackage\t0.01s [no tests to run]", nil, false); verdict != "FAIL" {
		t.Errorf("the verdict is %s", verdict)
	}
}

func TestTheEndOfTheFuzzTimeIsNoFinding(t *testing.T) {
	const deadline = "--- FAIL: FuzzParse (6.17s)\n    context deadline exceeded\n"
	for output, want := range map[string]string{
		deadline + "FAIL\n": "ok",
		deadline + "    Failing input written to testdata/fuzz/FuzzParse/1\nFAIL\n": "FAIL",
	} {
		var o outcome
		if verdict := o.add("fuzz", output, errors.New("exit status 1"), false); verdict != want {
			t.Errorf("%q has the verdict %s", output, verdict)
		}
	}
}
