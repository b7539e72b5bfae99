// Package alerttest evaluates the shipped alert rules with promtool, on metrics that a test has scraped from a real node.
package alerttest

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"
)

// Interval is the time that a [Recording] assumes between two scrapes.
const Interval = 15 * time.Second

// Recording collects scrapes and expectations, and checks them when its test ends.
type Recording struct {
	t     *testing.T
	rules string
	// start is promtool's time 0.
	start    time.Time
	scrapes  int
	series   map[string][]string
	expected []object
}

type object = map[string]any

// Start begins a recording for a file of rules, whose first scrape is at a time.
func Start(t *testing.T, rulesFile string, start time.Time) *Recording {
	t.Helper()
	rules, err := os.ReadFile(rulesFile)
	if err != nil {
		t.Fatal(err)
	}
	r := &Recording{t: t, rules: string(rules), start: start, series: map[string][]string{}}
	dir := t.TempDir()
	t.Cleanup(func() { r.evaluate(dir) })
	return r
}

// Add records the response of /metrics as the next scrape.
func (r *Recording) Add(metrics string) {
	for line := range strings.Lines(metrics) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		name, lastSpace := line[:strings.IndexAny(line, "{ ")], strings.LastIndexByte(line, ' ')
		if !strings.Contains(r.rules, name) {
			continue
		}
		value, err := strconv.ParseFloat(strings.TrimSpace(line[lastSpace:]), 64)
		if err != nil {
			r.t.Fatal(err)
		}
		if strings.HasSuffix(name, "_timestamp_seconds") && value != 0 {
			value -= float64(r.start.Unix()) + 0.5 // The half keeps it from becoming 0, which means never.
		}
		series := line[:lastSpace]
		r.series[series] = append(r.padded(series), strconv.FormatFloat(value, 'f', -1, 64))
	}
	r.scrapes++
}

// padded returns the values of a series, which is stale in each scrape that has lacked it.
func (r *Recording) padded(series string) []string {
	values := r.series[series]
	for len(values) < r.scrapes {
		values = append(values, "stale")
	}
	return values
}

// Expect demands that exactly these alerts fire at the last scrape. It ignores those about the disk, which is the test machine's.
func (r *Recording) Expect(alerts ...string) {
	samples := []object{}
	for _, alert := range alerts {
		samples = append(samples, object{"labels": fmt.Sprintf("{alertname=%q}", alert), "value": 1})
	}
	r.expected = append(r.expected, object{
		"expr":        `group by (alertname) (ALERTS{alertstate="firing", alertname!~"DiskFillsUp|LogSlow"})`,
		"eval_time":   (time.Duration(r.scrapes-1) * Interval).String(),
		"exp_samples": samples,
	})
}

func (r *Recording) evaluate(dir string) {
	var input []object
	for series := range r.series {
		input = append(input, object{"series": series, "values": strings.Join(r.padded(series), " ")})
	}
	test, err := json.Marshal(object{
		"rule_files": []string{"rules.yml"}, "evaluation_interval": Interval.String(),
		"tests": []object{{"interval": Interval.String(), "input_series": input, "promql_expr_test": r.expected}},
	})
	if err != nil {
		r.t.Fatal(err)
	}
	for name, text := range map[string][]byte{"rules.yml": []byte(r.rules), "test.yml": test} {
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o600); err != nil {
			r.t.Fatal(err)
		}
	}
	if out, err := exec.Command("promtool", "test", "rules", filepath.Join(dir, "test.yml")).CombinedOutput(); err != nil {
		r.t.Errorf("promtool: %v\n%s", err, out)
	}
}
