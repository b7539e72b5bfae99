package lint

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/payhub/payhub/connectors/http"
	"github.com/payhub/payhub/connectors/notify"
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/flows/contract"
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

// warnings lists the job types without a built-in worker and the messages without a built-in publisher.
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
			if name, ok := e.Message.Name.Static().AsString(); ok && !slices.Contains(published, name) {
				note(e, "message", name, "has no built-in publisher: publish it, or the process waits here until a timer fires")
			}
		}
	}
	return found
}
