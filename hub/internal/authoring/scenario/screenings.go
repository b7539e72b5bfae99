package scenario

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
)

// screenings is what a case shows of its screening hooks, by their processes or decisions. No check of a model can tell that a hook
// tests the wrong party or the wrong way round, so each needs a case in which it rejects a payment.
type screenings struct {
	rejected, allowed map[string]bool
	// failures has the ways to fail for each mock that has responded.
	failures map[string][]failedStep
	// respondedBlindly is true if the mock of a REST service has responded whatever it was asked.
	respondedBlindly bool
}

func newScreenings() screenings {
	return screenings{rejected: map[string]bool{}, allowed: map[string]bool{}, failures: map[string][]failedStep{}}
}

// failedStep is what a service, a worker or a reviewer may do instead of giving its verdict.
type failedStep struct {
	description string
	response    response
}

func failuresOf(w *work) []failedStep {
	silence := failedStep{"does not respond", response{Fault: faultTimeout}}
	switch {
	case isREST(w.jobType):
		return []failedStep{
			silence,
			{"gets the status 401", response{Response: object{"status": http.StatusUnauthorized}}},
			{"gets an empty response", response{Response: object{"status": http.StatusOK}}},
		}
	case w.jobType != "":
		return []failedStep{silence, {"throws an error", response{Error: "FAILED"}}}
	}
	return []failedStep{silence}
}

// noteMock is called for each mock that responds in place of a service, a worker or a user.
func (s *screenings) noteMock(w *work, with response) {
	s.failures[w.element] = failuresOf(w)
	if isREST(w.jobType) && with.Sent == "" {
		s.respondedBlindly = true
	}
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
		name := call.Process + call.Decision
		switch {
		case call.Hook != contract.HookScreening, len(r.Setup.Mocks[call.Decision]) > 0:
		case i < result.Index:
			r.screenings.allowed[name] = true
		case i == result.Index && hasRejected:
			r.screenings.rejected[name] = true
		}
	}
}

// screeningTrial collects what the cases that have passed show of their screening hooks.
type screeningTrial struct {
	// rerun plays a changed case.
	rerun    func(*testCase) screenings
	tested   map[string]bool
	failOpen []string
}

// pastEveryTimer outlasts the deadlines that reviews usually have.
const pastEveryTimer = "840h"

// add notes a case. If a hook has only rejected in it, the case is played again with each failure, after which it must not allow.
func (t *screeningTrial) add(c *testCase, shown screenings) {
	for name := range merged(shown.allowed, shown.rejected) {
		t.tested[name] = t.tested[name] || shown.rejected[name] && !shown.respondedBlindly
	}
	for _, name := range sortedKeys(shown.rejected) {
		if !shown.allowed[name] {
			t.tryFailures(c, name, shown.failures)
		}
	}
}

func (t *screeningTrial) tryFailures(c *testCase, hook string, failures map[string][]failedStep) {
	for _, element := range sortedKeys(failures) {
		for _, f := range failures[element] {
			changed := *c
			changed.Setup.Mocks = merged(c.Setup.Mocks, map[string]responses{element: {f.response}})
			changed.Steps, changed.ownMocks = []step{{Advance: pastEveryTimer}}, nil
			if t.rerun(&changed).allowed[hook] {
				const text = "the screening hook %s allows a payment that it must reject if %s %s"
				t.failOpen = append(t.failOpen, fmt.Sprintf(text, hook, element, f.description))
			}
		}
	}
}

func (t *screeningTrial) warnings() []string {
	warnings := slices.Compact(slices.Sorted(slices.Values(t.failOpen)))
	for _, name := range sortedKeys(t.tested) {
		if !t.tested[name] {
			warnings = append(warnings, fmt.Sprintf("no case shows that the screening hook %s rejects a listed party: "+
				"add one, and name that party under sent in each mock of a REST task", name))
		}
	}
	return warnings
}
