package flows_test

import (
	"encoding/json"
	"flag"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit/phee/flowstest"
)

const recorded = "testdata/local-transfer.json"

var update = flag.String("oracle", "", "GRPC_ADDRESS,CONTROL_ADDRESS of a Zeebe to run and record the scenarios on")

// run is what a scenario did on a real Zeebe.
type run struct {
	Name      string                     `json:"name"`
	Flows     []string                   `json:"flows"`    // sequence flows taken, process:flow, in order
	Jobs      []string                   `json:"jobs"`     // type and request of each job
	Elements  []string                   `json:"elements"` // ends reached, boundary events triggered
	States    []contract.State           `json:"states"`   // of the payment, each change of it
	Variables map[string]json.RawMessage `json:"variables"`
}

// The scenarios end in the state that is written beside them. They ran on a real Zeebe; what it did is in testdata.
// With -oracle they run there again and must do exactly the same, or are recorded when there is no file.
func TestScenarios(t *testing.T) {
	runs := recordings(t)
	for i, s := range flowstest.Scenarios() {
		t.Run(s.Name, func(t *testing.T) {
			if i >= len(runs) || runs[i].Name != s.Name {
				t.Fatalf("%s has no recording of it: delete the file and run with -oracle", recorded)
			}
			text, err := json.Marshal(runs[i].Variables)
			if err != nil {
				t.Fatal(err)
			}
			if got := contract.PaymentState(text); string(got.State) != s.State || got.Ended() != got {
				t.Errorf("ended %+v, want %s\n%s", got, s.State, text)
			}
			if s.By != "" && !slices.Contains(runs[i].States, contract.State(s.By)) {
				t.Errorf("went %v, and should have been %s", runs[i].States, s.By)
			}
			for _, state := range runs[i].States[:len(runs[i].States)-1] {
				if state.Final() {
					t.Errorf("went %v: a final state was left", runs[i].States)
				}
			}
		})
	}
}

// Whatever happens, an operation is always sent with the same key, and nothing is released once a credit was sent
// and not refused.
func TestScenariosKeepTheRulesOfMoney(t *testing.T) {
	for _, r := range recordings(t) {
		seen := map[string]string{}
		for _, j := range r.Jobs {
			typ, request, _ := strings.Cut(j, " ")
			if typ == contract.JobLookup || typ == contract.JobStatus {
				continue
			}
			if old, ok := seen[typ]; ok && old != request {
				t.Errorf("%s: %s was sent as %s and as %s", r.Name, typ, old, request)
			}
			seen[typ] = request
		}
		if reversal, ok := seen[contract.JobReverse]; ok && !strings.Contains(reversal, `"originalKey":"t-1:credit"`) {
			t.Errorf("%s: the reversal is not of the credit: %s", r.Name, reversal)
		}
		_, credited := seen[contract.JobCredit]
		_, released := seen[contract.JobRelease]
		_, booked := seen[contract.JobBook]
		if released && (booked || credited && !strings.Contains(string(r.Variables["credit"]), `"rejected"`)) {
			t.Errorf("%s: released beside a credit or booking that may be there: %v", r.Name, r.Jobs)
		}
	}
}

// recordings reads what was recorded, or makes it with -oracle.
func recordings(t *testing.T) []run {
	t.Helper()
	var old []run
	text, err := os.ReadFile(recorded)
	if err == nil {
		err = json.Unmarshal(text, &old)
	}
	if *update == "" {
		if err != nil {
			t.Fatal(err)
		}
		return old
	}
	if ran == nil {
		ran = runOnOracle(t, *update)
		if os.IsNotExist(err) {
			text, err := json.MarshalIndent(ran, "", " ")
			if err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(recorded, append(text, '\n'), 0o644); err != nil {
				t.Fatal(err)
			}
			return ran
		}
		for i, r := range ran {
			got, _ := json.Marshal(r)
			if !slices.ContainsFunc(old, func(o run) bool { want, _ := json.Marshal(o); return string(want) == string(got) }) {
				t.Errorf("scenario %d does not do what was recorded any more:\n%s", i, got)
			}
		}
	}
	return ran
}

var ran []run
