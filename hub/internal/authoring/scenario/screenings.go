package scenario

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
)

// screenings is what a case shows of its screening hooks. No check can tell that a hook tests the wrong party or the wrong way round,
// so each needs a case in which it rejects a payment.
type screenings struct {
	// rejected has the process or decision of each hook that has run, and is true if that hook has rejected a payment.
	rejected map[string]bool
	// respondedBlindly is true if the mock of a REST service has responded whatever it was asked.
	respondedBlindly bool
}

// observeHooks notes the result of a completed job that runs hooks.
func (r *run) observeHooks(key int64, job *record.Job) {
	at := slices.IndexFunc(r.open, func(w *work) bool { return w.key == key })
	if at < 0 || r.open[at].job == nil {
		return
	}
	var request contract.HookRequest
	var result contract.HookRun
	output, _ := job.Variables.Get(contract.VarResult)
	if json.Unmarshal(r.open[at].request(), &request) != nil || json.Unmarshal(output.Value, &result) != nil {
		return // A mock has completed the job.
	}
	hasRejected := result.Outcome == contract.Rejected && result.Code != contract.CodeHookFailed
	for i, call := range request.Hooks {
		isMocked := len(r.Setup.Mocks[call.Decision]) > 0
		if call.Hook != contract.HookScreening || isMocked {
			continue
		}
		name := call.Process + call.Decision
		r.screenings.rejected[name] = r.screenings.rejected[name] || hasRejected && i == result.Index
	}
}

// noteScreenings adds what a case that has passed shows.
func (s *suite) noteScreenings(shown screenings) {
	for name, rejected := range shown.rejected {
		s.testedScreenings[name] = s.testedScreenings[name] || rejected && !shown.respondedBlindly
	}
}

func (s *suite) untestedScreenings() (warnings []string) {
	for _, name := range sortedKeys(s.testedScreenings) {
		if !s.testedScreenings[name] {
			warnings = append(warnings, fmt.Sprintf("no case shows that the screening hook %s rejects a listed party: "+
				"add one, and name that party under sent in each mock of a REST task", name))
		}
	}
	return warnings
}
