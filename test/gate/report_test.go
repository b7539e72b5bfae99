package main

import (
	"cmp"
	"encoding/json"
	"strings"
	"testing"
)

func TestVerdict(t *testing.T) {
	pass := []event{{Action: "pass", Test: "TestA"}}
	skip := func(reason string) []event {
		return append(pass[:1:1],
			event{Action: "output", Test: "TestB", Output: "    b_test.go:1: " + reason + "\n"},
			event{Action: "output", Test: "TestB", Output: "--- SKIP: TestB (0.00s)\n"},
			event{Action: "skip", Test: "TestB"})
	}
	panicked := append(pass[:1:1], event{Action: "output", Test: "TestB", Output: "panic: boom\n"}, event{Action: "fail"})
	measured := append(pass[:1:1], event{Action: "output", Output: cpuLine + "1.50\n"}, event{Action: "pass", Elapsed: 2})
	listed := append(pass[:1:1], event{Action: "skip", Package: "engine/internal/sim", Test: "TestSeed"})
	for name, c := range map[string]struct {
		events             []event
		strict, haveShared bool
		passes             bool
		prints             string
	}{
		"a pass":                     {pass, true, true, true, "1 passed, 0 failed"},
		"no test":                    {nil, true, true, false, "0 passed"},
		"a panic":                    {panicked, false, true, false, "panic: boom"},
		"an unlisted skip":           {skip("kcat is missing"), false, true, true, "p TestB: kcat is missing"},
		"an unlisted skip in CI":     {skip("kcat is missing"), true, true, false, "p TestB: kcat is missing"},
		"a listed skip in CI":        {listed, true, true, true, "engine/internal/sim TestSeed"},
		"a rule that does not apply": {skip("not applicable"), true, true, false, "p TestB: not applicable"},
		"the slowest tests":          {[]event{{Action: "pass", Test: "TestA", Elapsed: 2}}, true, true, true, "tests:\n     2.0s  p TestA"},
		"the CPU of a package":       {measured, true, true, true, "ok    p  2.0s, CPU 1.5s"},
		"another tier":               {skip("runs in make torture"), true, true, true, "1 tests that another tier runs"},
		"shared data that is absent": {skip("../shared/x is absent"), true, false, true, "1 skipped"},
		"shared data that is there":  {skip("../shared/x is absent"), true, true, false, "1 skipped"},
	} {
		var out strings.Builder
		r := newReport(&out)
		for _, e := range c.events {
			e.Package = module + cmp.Or(e.Package, "p")
			if err := json.NewEncoder(&stream{report: r}).Encode(e); err != nil {
				t.Fatal(err)
			}
		}
		if err := r.summarize(c.strict, c.haveShared); (err == nil) != c.passes || !strings.Contains(out.String(), c.prints) {
			t.Errorf("%s: %v\n%s", name, err, &out)
		}
	}
}

func TestTheSummaryRepeatsTheCauseOfACrash(t *testing.T) {
	const cause = "db.cc:465: Assertion failed.\nSIGABRT: abort\n"
	r := newReport(&strings.Builder{})
	for _, text := range []string{"a line of the log\n", cause, strings.Repeat("a frame\n", 1000)} {
		r.add(event{Action: "output", Package: "p", Test: "TestA", Output: text})
	}
	r.add(event{Action: "fail", Package: "p"})
	err := r.summarize(true, true)
	if err == nil || !strings.Contains(err.Error(), "p:\n"+cause+"a frame\n") || strings.Count(err.Error(), "\n") > 30 {
		t.Errorf("the summary is %v", err)
	}
}
