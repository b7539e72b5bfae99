package lint

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/payhub/payhub/connectors/http"
	"github.com/payhub/payhub/connectors/notify"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/authoring/moneytask"
	"github.com/payhub/payhub/hub/internal/authoring/phee/amslint"
	"github.com/payhub/payhub/internal/phee"
)

// builtinJobTypes are served by payhub's own workers. Those of one tenant end with the placeholder. Listing them builds every handler,
// which takes milliseconds.
var builtinJobTypes = sync.OnceValue(func() []string {
	return slices.Concat(contract.JobTypes(), phee.JobTypes(), []string{http.JobType, http.JobTypeCamunda, notify.JobEmail, notify.JobWebhook})
})

// devJobTypes are the built-in job types that only `payhub dev` serves.
var devJobTypes = sync.OnceValue(func() []string {
	return slices.DeleteFunc(slices.Clone(builtinJobTypes()), func(jobType string) bool { return !phee.ServesInDevOnly(jobType) })
})

// unserved says why no built-in worker serves a job type for the tenant dfsp; empty if one does.
func unserved(jobType, dfsp string) string {
	prefix, ofTenant := strings.CutSuffix(jobType, cmp.Or(dfsp, Placeholder))
	if ofTenant && slices.Contains(builtinJobTypes(), prefix+Placeholder) {
		return ""
	}
	switch {
	case slices.Contains(devJobTypes(), jobType):
		return "is a mock that only payhub dev serves: elsewhere run a worker, or the process waits here"
	case slices.Contains(builtinJobTypes(), jobType):
		return ""
	}
	for _, served := range builtinJobTypes() {
		if prefix, ofTenant := strings.CutSuffix(served, Placeholder); ofTenant && strings.HasPrefix(jobType, prefix) {
			return "has no built-in worker, unless it ends with a tenant's id (name that with --dfsp): run one, or the process waits here"
		}
	}
	return "has no built-in worker: run one, or the process waits here"
}

// lintMoneyJobs checks the flows that move money by jobs of their own.
func lintMoneyJobs(files []File, resources []sdk.Resource) {
	for i, warnings := range amslint.Warnings(resources) {
		files[i].Warnings = append(files[i].Warnings, warnings...)
	}
}

// CheckJobs adds a warning for each job of a payment's flow without legs that a tenant has not declared. undeclaredAt returns those
// tenants, of the ones whose payments run a process.
func CheckJobs(files []File, undeclaredAt func(process, jobType string) []string) {
	var all []*bpmn.Process
	for _, f := range files {
		all = append(all, f.models...)
	}
	hasMoneyTasks := moneytask.InEach(all)
	reportsStep := func(m bpmn.Mapping) bool {
		return slices.Contains([]string{contract.VarHold, contract.VarCredit, contract.VarBook, contract.VarRelease}, m.Target[0])
	}
	for i := range files {
		for _, p := range files[i].models {
			for _, e := range p.Elements {
				jobType := jobTypeOf(e)
				if jobType == "" || hasMoneyTasks[p] || slices.ContainsFunc(e.Outputs, reportsStep) {
					continue
				}
				if tenants := undeclaredAt(p.ID, jobType); len(tenants) > 0 {
					const text = "process %s: element %s: job type %q is not declared in the jobs of %s, so a payment that fails after it is IN_DOUBT"
					files[i].Warnings = append(files[i].Warnings, fmt.Sprintf(text, p.ID, e.ID, jobType, strings.Join(tenants, ", ")))
				}
			}
		}
	}
}

// otherKey says that a flow waits for a message of Payment Hub EE's workers under a key that they never send; empty if it does not.
func otherKey(name string, m *bpmn.Message) string {
	key := m.CorrelationKey
	if key == nil || !slices.Contains(phee.Messages(), name) {
		return ""
	}
	sent := phee.CorrelationKeyOf(name)
	if !key.IsStatic() && strings.TrimSpace(key.Source()) == sent {
		return ""
	}
	return fmt.Sprintf("is correlated by %s, but payhub publishes it with the key %s: unless those are equal, the process waits here",
		strings.TrimSpace(key.Text()), sent)
}

// warnings lists the job types without a built-in worker, and the messages that no built-in publisher reaches.
func warnings(p *bpmn.Process, dfsp string) (found []string) {
	note := func(e *bpmn.Element, what, name, problem string) {
		if problem != "" {
			found = append(found, fmt.Sprintf("process %s: element %s: %s %q %s", p.ID, e.ID, what, name, problem))
		}
	}
	published := slices.Concat(contract.Messages(), phee.Messages())
	for _, e := range p.Elements {
		if jobType := jobTypeOf(e); jobType != "" && !strings.HasPrefix(jobType, contract.StepPrefix) { // lintMoneyTasks checks those
			note(e, "job type", jobType, unserved(jobType, dfsp))
		}
		for _, l := range e.Listeners {
			if l.Type.IsStatic() {
				note(e, "listener type", l.Type.Text(), unserved(l.Type.Text(), dfsp))
			}
		}
		if e.Message != nil && e.Message.Name != nil && e.Message.Name.IsStatic() {
			name, ok := e.Message.Name.Static().AsString()
			if ok && !slices.Contains(published, name) {
				note(e, "message", name, "has no built-in publisher: publish it, or the process waits here until a timer fires")
			}
			note(e, "message", name, otherKey(name, e.Message))
		}
	}
	return found
}
