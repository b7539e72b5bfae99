package exportertest

import (
	"cmp"
	"flag"
	"os"
	"strings"
	"testing"
)

// page says what holds of each sink that comes with payhub; each of their tests keeps its own line.
const page = "../../internal/testkit/exportertest/CONFORMANCE.md"

var update = flag.Bool("update", false, "write the sink's line of internal/testkit/exportertest/CONFORMANCE.md")

// RunListed is Run for a sink that comes with payhub: its line of internal/testkit/exportertest/CONFORMANCE.md has to say what came out.
func RunListed(t *testing.T, name string, factory Factory) {
	var seen Subject
	outcomes := run(t, func() (Subject, error) {
		subject, err := factory()
		seen = subject
		return subject, err
	})
	if t.Failed() || outcomes == nil {
		return
	}
	repeats, broken := "possible", make([]string, len(seen.Faults))
	if seen.Exact {
		repeats = "never"
	}
	for i, fault := range seen.Faults {
		broken[i] = fault.Name
	}
	heading := []string{"Sink"}
	for _, rule := range Rules() {
		heading = append(heading, rule.Name)
	}
	hold(t, append(heading, "injected faults", "duplicates after faults and restarts"))
	hold(t, append(append([]string{name}, outcomes...), cmp.Or(strings.Join(broken, "; "), "none"), repeats))
}

// hold compares a line of the page with what it should be, or writes it.
func hold(t *testing.T, cells []string) {
	t.Helper()
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	want, lines, found := "| "+strings.Join(cells, " | ")+" |", strings.Split(string(text), "\n"), false
	for i, line := range lines {
		if !strings.HasPrefix(line, "| "+cells[0]+" |") {
			continue
		}
		if found = true; line != want && !*update {
			t.Errorf("internal/testkit/exportertest/CONFORMANCE.md has\n%s\nbut the kit finds\n%s\n(fix: run this test with -update)", line, want)
		}
		lines[i] = want
	}
	if !found {
		t.Errorf("%s has no line that begins with | %s |: write one, and run this test with -update", page, cells[0])
	}
	if *update {
		if err := os.WriteFile(page, []byte(strings.Join(lines, "\n")), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}
