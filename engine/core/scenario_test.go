package core_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/coretest"
)

const (
	testdata = "../testdata"
	corpus   = "../../../shared/corpora/payment-hub-ee-flows"
)

// TestScenarios runs the scenarios of single elements and commands and compares with what Zeebe did.
func TestScenarios(t *testing.T) { compareFolder(t, filepath.Join(testdata, "scenarios")) }

// TestFlows runs the scenarios of the flows of Payment Hub EE and compares with what Zeebe did.
func TestFlows(t *testing.T) {
	if _, err := os.Stat(corpus); err != nil {
		t.Skipf("the flows of Payment Hub EE are not there: %v", err)
	}
	compareFolder(t, filepath.Join(testdata, "flows"))
}

// TestRandom runs random processes with the random commands that Zeebe was given, and compares with what it did.
func TestRandom(t *testing.T) { compareFolder(t, filepath.Join(testdata, "random")) }

func compareFolder(t *testing.T, folder string) {
	paths, err := filepath.Glob(filepath.Join(folder, "*.scn"))
	if err != nil || len(paths) == 0 {
		t.Fatalf("no scenarios in %s: %v", folder, err)
	}
	for _, path := range paths {
		t.Run(strings.TrimSuffix(filepath.Base(path), ".scn"), func(t *testing.T) {
			text := read(t, path)
			script, err := coretest.ParseScript(path, text)
			if err != nil {
				t.Fatal(err)
			}
			tracePath := strings.TrimSuffix(path, ".scn") + ".trace"
			traces, err := coretest.ParseTraces(tracePath, read(t, tracePath))
			if err != nil {
				t.Fatal(err)
			}
			for _, s := range script.Scenarios {
				t.Run(s.Name, func(t *testing.T) { compare(t, path, s, traces[s.Name]) })
			}
		})
	}
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// knownDifferences are the scenarios in which the core does not do what Zeebe does, and why. One that no longer differs
// must leave the list.
var knownDifferences = map[string]string{
	"TestScenarios/variables/values": "numbers keep the text they came with (10.50, 1e3): Zeebe makes doubles of them, " +
		"which loses digits of amounts",
	"TestScenarios/process_instance_modification/ambiguous-scope":                            refusesWhatBreaks,
	"TestScenarios/process_instance_modification/called-instance-ended-by-itself":            refusesWhatBreaks,
	"TestScenarios/process_instance_modification/an-element-instance-is-no-process-instance": refusesWhatBreaks,
	"TestScenarios/process_instance_modification/the-process-activated":                      refusesWhatBreaks,
	"TestScenarios/process_instance_modification/element-instance-of-another-instance":       refusesWhatBreaks,

	"TestScenarios/multi_instance/counters-sequential": "numberOfInstances counts all items; Zeebe counts the iterations that have begun",
	"TestScenarios/multi_instance/call-activity": "a called instance's copy of the output collection is not propagated; " +
		"Zeebe loses results by it",
	"TestScenarios/deploy/several": "elements that are still to come are refused with our own text, and a condition on a " +
		"flow from another node than a gateway is not reported beside other errors",
	"TestScenarios/static_values/nested-outputs-over-a-number": "a nested output replaces a value that is no context; Zeebe loses the output and stores null",
	"TestScenarios/inclusive_gateway/branch-leaves-last":       "the join continues when the last token that could reach it goes elsewhere; Zeebe waits for ever",
	"TestScenarios/multi_instance/at-once-with-condition":      "no iteration begins after the completion condition holds; Zeebe leaves one active in a completed body",
	"TestScenarios/multi_instance/output-collection-replaced":  "an output collection that is no list is reported as one of size 0",
	"TestScenarios/event_sub_process/nested-rethrown":          "a boundary event catches an error from the event sub-process of its activity; Zeebe raises an incident",
	"TestScenarios/escalation/rethrown":                        "an escalation from an interrupting event sub-process goes outwards; in Zeebe its throw event waits for ever",
	"TestScenarios/ad_hoc_sub_process/described":               "only the order differs: parallel iterations begin one after the other, Zeebe's all at once",
	"TestScenarios/listener_scopes/modification":               "a modification runs the canceling listeners of a user task; Zeebe skips them",
	"TestScenarios/deploy/flow-target":                         "a flow to nowhere is told by element; Zeebe stops at its XML schema",

	"TestScenarios/process_instance_migration/event-sub-process-active": "an interrupted scope completes after its renamed event sub-process; Zeebe waits for ever",
}

const refusesWhatBreaks = "a modification that Zeebe takes and that leaves an instance broken, or ends another one, is refused; " +
	"see TestModificationsThatZeebeTakes"

func compare(t *testing.T, path string, s *coretest.Scenario, want *coretest.Trace) {
	if want == nil {
		t.Fatalf("%s: no trace is recorded; run the tests of test/oracle with -update", path)
	}
	b := &backend{}
	r, err := coretest.NewRunner(b, filepath.Dir(path))
	if err != nil {
		t.Fatal(err)
	}
	r.Corpus = corpus
	mismatches, err := r.Run(s, false)
	differences := coretest.CompareTraces(want, r.Trace(s.Name))
	for _, m := range mismatches {
		differences = append(differences, m.Error())
	}
	if err != nil {
		differences = append(differences, err.Error())
	}
	if reason, ok := knownDifferences[t.Name()]; ok {
		if len(differences) == 0 {
			t.Errorf("does what Zeebe does now: take it off the list of known differences")
		}
		t.Logf("differs from Zeebe: %s", reason)
		return
	}
	for _, line := range differences {
		t.Errorf("%s: %s", path, line)
	}
}
