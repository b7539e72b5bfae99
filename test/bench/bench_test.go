//go:build slow

package main

import (
	"context"
	"encoding/json"
	"strings"
	"testing"
	"time"
)

func TestTheGeneratorsLineIsRead(t *testing.T) {
	const line = ` c=64 rate=0 PI/s=4487 create(p50/p99/p99.9)=5.9ms/20.46ms/37.09ms complete=5.99ms/19.53ms/31.43ms ` +
		`e2e=990µs/1.03835s/2s server_cpu_us/PI=217 client_cpu_us/PI=126 cores=1.54 rss=102MB refused=3 failed=1`
	got, err := readLoad(line)
	want := result{perSecond: 4487, cpu: 0.217, p50: 0.99, p99: 1038.35, refused: 3, failed: 1}
	if err != nil || got != want {
		t.Errorf("got %+v, %v; want %+v", got, err, want)
	}
	for _, bad := range []string{"", "deploy: refused", strings.Replace(line, "PI/s=4487", "PI/s=0", 1), strings.Replace(line, "990µs", "-", 1)} {
		if _, err := readLoad(bad); err == nil {
			t.Errorf("no error for %q", bad)
		}
	}
}

func TestVerdicts(t *testing.T) {
	for name, c := range map[string]struct {
		figure figure
		want   string
	}{
		"an upper bound is met":        {figure{value: 0.4, target: atMost(0.4)}, "met"},
		"an upper bound is missed":     {figure{value: 0.5, target: atMost(0.4)}, "MISSED"},
		"a lower bound is missed":      {figure{value: 99, target: atLeast(100)}, "MISSED"},
		"a ratio counts, not the rate": {figure{value: 4000, baseline: 500, target: ratioAtLeast(10)}, "MISSED"},
		"a ratio is value by baseline": {figure{value: 2, baseline: 4, target: ratioAtMost(0.5)}, "met"},
		"a ratio without a baseline":   {figure{value: 4000, target: ratioAtLeast(10)}, "no baseline"},
		"no target":                    {figure{value: 1}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			if got := c.figure.verdict(); got != c.want {
				t.Errorf("%q, want %q", got, c.want)
			}
		})
	}
}

func TestTheTableIsMarkdown(t *testing.T) {
	var out strings.Builder
	(&table{[]figure{{name: "rate", unit: "/s", value: 12345, target: ratioAtLeast(100), baseline: 10, against: "Zeebe"}}}).print(&out)
	const want = "| rate   | 12345 /s | 10 (Zeebe) | 1234× | ≥ 100× | met |"
	if lines := strings.Split(out.String(), "\n"); len(lines) < 3 || lines[2] != want {
		t.Errorf("got\n%s\nwant a line\n%s", out.String(), want)
	}
}

func TestOnlyNamedGroupsAreChosen(t *testing.T) {
	chosen, err := choose("core,batch")
	if err != nil || len(chosen) != 2 || chosen[0].name != "core" || chosen[1].name != "batch" {
		t.Errorf("%v %v", chosen, err)
	}
	if _, err := choose("speed"); err == nil || !strings.Contains(err.Error(), "-list") {
		t.Errorf("error %v", err)
	}
}

func TestAGroupThatHangsOrPanicsLosesNoOtherFigures(t *testing.T) {
	adds := func(name string) group {
		return group{name: name, run: func(_ context.Context, b *bench) error {
			b.table.add(figure{name: name, value: 1})
			return nil
		}}
	}
	hangs := group{name: "hangs", run: func(ctx context.Context, _ *bench) error {
		<-ctx.Done()
		return ctx.Err()
	}}
	panics := group{name: "panics", run: func(context.Context, *bench) error { panic("a bug") }}
	var out strings.Builder
	b := &bench{options: options{timeout: time.Millisecond}}
	err := measureAll(t.Context(), b, []group{adds("first"), hangs, panics, adds("last")}, &out)
	if err == nil || !strings.Contains(err.Error(), "hangs: ") || !strings.Contains(err.Error(), "a bug") {
		t.Errorf("error %v; want both failures", err)
	}
	if strings.Count(out.String(), "first") != 1 || strings.Count(out.String(), "last") != 1 {
		t.Errorf("got\n%s\nwant each figure once", out.String())
	}
}

func TestThePayloadHasThirtyVariables(t *testing.T) {
	var variables map[string]any
	if err := json.Unmarshal([]byte(payload), &variables); err != nil || len(variables) != 30 {
		t.Errorf("%d variables, %v", len(variables), err)
	}
	if n := len(payload); n < 700 || n > 1000 {
		t.Errorf("%d bytes", n)
	}
}

// rates is a variant that returns the given rates one after the other.
func rates(perSecond ...float64) variant {
	return func() (result, error) {
		r := result{perSecond: perSecond[0]}
		perSecond = perSecond[1:]
		return r, nil
	}
}

func TestTurnsCancelADriftOfTheHost(t *testing.T) {
	slowing := rates(100, 90, 80, 70)
	r, err := (&bench{options: options{runs: 1}}).inTurns(slowing, slowing)
	if err != nil || r[0].perSecond != 85 || r[1].perSecond != 85 {
		t.Errorf("got %+v, %v; want 85/s for both", r, err)
	}
}

func TestWarmingGoesOnAfterOneFlatWindow(t *testing.T) {
	r, err := warmed(rates(100, 200, 190, 400, 410, 380))
	if err != nil || r.perSecond != 410 {
		t.Errorf("got %+v, %v; want the best window, 410/s", r, err)
	}
}
