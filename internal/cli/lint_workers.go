package cli

import (
	"fmt"
	"slices"

	"github.com/payhub/payhub/connectors/http"
	"github.com/payhub/payhub/connectors/notify"
	"github.com/payhub/payhub/connectors/phee"
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/flows/contract"
)

// builtinWorker tells whether one of payhub's own workers serves a job type.
func builtinWorker(jobType string) bool {
	return slices.Contains(contract.JobTypes(), jobType) || phee.Serves(jobType) ||
		slices.Contains([]string{http.JobType, http.JobTypeCamunda, notify.JobEmail, notify.JobWebhook}, jobType)
}

// builtinPublisher tells whether somebody inside payhub publishes a message.
func builtinPublisher(name string) bool {
	return slices.Contains(contract.Messages(), name) || slices.Contains(phee.Messages(), name)
}

// warnings says what a process waits for that payhub itself never does: job types without a worker and messages without a
// publisher. Both may be somebody's own; without anybody the process waits there for ever, and nothing tells of it.
func warnings(p *bpmn.Process) []string {
	found := []string{}
	note := func(e *bpmn.Element, what, name, cure string) {
		found = append(found, fmt.Sprintf("process %s: element %s: %s %q %s", p.ID, e.ID, what, name, cure))
	}
	for _, e := range p.Elements {
		if e.Task != nil && e.Task.Type.IsStatic() {
			jobType, ok := e.Task.Type.Static().AsString()
			switch {
			case ok && !builtinWorker(jobType):
				note(e, "job type", jobType, "has no worker of payhub's own: run one, or the process waits here for ever")
			case phee.ServesInDevOnly(jobType):
				note(e, "job type", jobType, "is a mock that payhub dev alone serves: elsewhere run a worker, or the process waits here for ever")
			}
		}
		for _, l := range e.Listeners {
			if l.Type.IsStatic() && !builtinWorker(l.Type.Text()) {
				note(e, "listener type", l.Type.Text(), "has no built-in worker: run one, or the process waits here")
			}
		}
		if e.Message != nil && e.Message.Name != nil && e.Message.Name.IsStatic() {
			if name, ok := e.Message.Name.Static().AsString(); ok && !builtinPublisher(name) {
				note(e, "message", name, "is published by nothing of payhub's own: publish it yourself, or the process waits here until a timer ends it")
			}
		}
	}
	return found
}
