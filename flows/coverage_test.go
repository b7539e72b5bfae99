package flows_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/payhub/payhub/engine/coretest"
)

// Lines of a trace: a sequence flow that was taken, and an element that came to its end, each with its process.
var (
	flowLine    = regexp.MustCompile(`^(\w+) in ([\w-]+)#\d+: taken`)
	elementLine = regexp.MustCompile(`^(\w+)#\d+ \w+ in ([\w-]+)#\d+.*: .*completed`)
)

// The scenarios together take every sequence flow of every ready flow.
func TestScenariosTakeEveryFlow(t *testing.T) {
	taken := takenOnZeebe(t)
	for _, m := range models(t) {
		gateways := map[string]bool{}
		for _, g := range m.all("eventBasedGateway") {
			gateways[g.owner] = true
		}
		for _, f := range m.all("sequenceFlow") {
			witness := f.owner
			if gateways[f.attrs["sourceRef"]] { // Zeebe has no record of the flow from there to the event that came first
				witness = f.attrs["targetRef"]
			}
			if !taken[m.flow.ProcessID+":"+witness] {
				t.Errorf("no scenario goes %s:%s: add one as docs/contributing/checklists.md says", m.flow.ProcessID, f.owner)
			}
		}
	}
}

// takenOnZeebe has process:id of the sequence flows and elements that any scenario went through.
func takenOnZeebe(t *testing.T) map[string]bool {
	t.Helper()
	taken := map[string]bool{}
	for _, r := range recordings(t) {
		for _, id := range slices.Concat(r.Flows, r.Elements) {
			taken[id] = true
		}
	}
	files, err := filepath.Glob("../engine/testdata/scenarios/*.trace")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		for _, trace := range readTraces(t, file) {
			for section, pattern := range map[string]*regexp.Regexp{"flows": flowLine, "elements": elementLine} {
				for _, line := range trace.Sections[section] {
					if m := pattern.FindStringSubmatch(line); m != nil {
						taken[m[2]+":"+m[1]] = true
					}
				}
			}
		}
	}
	return taken
}

// readTraces gives what the scenarios of a file did on a real Zeebe, by their names.
func readTraces(t *testing.T, path string) map[string]*coretest.Trace {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	traces, err := coretest.ParseTraces(path, string(text))
	if err != nil {
		t.Fatal(err)
	}
	return traces
}
