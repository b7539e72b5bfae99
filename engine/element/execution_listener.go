package element

import (
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// listenersDone counts the completed listeners of the current transition.
func (x *Execution) listenersDone() int32 {
	if len(x.Element.Listeners) == 0 {
		return 0
	}
	return x.instance().ListenersDone
}

// awaitListener creates the job of the next listener of an event, or an incident. It reports false if no listener is left.
func (x *Execution) awaitListener(kind, event string, headers record.Document) bool {
	listener := x.Element.Listener(event, x.listenersDone())
	if listener == nil {
		return false
	}
	job, failure := x.newJob(listener.Type, listener.Retries)
	if x.raise(failure); failure == nil {
		job.Kind, job.ListenerEvent, job.CustomHeaders = kind, event, headers
		x.createJob(job)
	}
	return true
}

func (x *Execution) awaitExecutionListener(event string) bool {
	return x.awaitListener(record.JobKindExecutionListener, event, headerDocument(x.Element.Listeners[0].Headers))
}

// awaitStartListeners maps the inputs and runs the next start listener. It reports false if the activation can continue.
func (x *Execution) awaitStartListeners() bool {
	if x.Element.Listener(bpmn.ListenStart, 0) == nil {
		return false
	}
	x.declareAdHoc()
	if mapsInputs(x.Element) {
		if failure := x.mapInputs(); failure != nil {
			x.raise(failure)
			return true
		}
	}
	return x.awaitExecutionListener(bpmn.ListenStart)
}

// mapsInputs reports whether the behaviour of an element applies input mappings.
func mapsInputs(e *bpmn.Element) bool {
	switch e.Type {
	case bpmn.ProcessElement, bpmn.Task, bpmn.ManualTask, bpmn.ExclusiveGateway, bpmn.InclusiveGateway, bpmn.ParallelGateway, bpmn.EventBasedGateway:
		return false
	case bpmn.EndEvent, bpmn.IntermediateThrowEvent:
		return e.Task != nil || e.Event == bpmn.EventSignal
	}
	return true
}

// awaitEndListeners runs the first end listener. It reports false if there is none, or if they have run.
func (x *Execution) awaitEndListeners() bool {
	return len(x.Element.Listeners) > 0 && x.listenersDone() == 0 && x.awaitExecutionListener(bpmn.ListenEnd)
}

// resumeEndListeners runs the next end listener or, when none is left, finishes the completion.
func (x *Execution) resumeEndListeners() {
	if x.awaitExecutionListener(bpmn.ListenEnd) {
		return
	}
	if f, ok := behaviours[x.Element.Type].(finisher); ok {
		x.raise(f.finish(x))
		return
	}
	x.completed(x.Element.Outgoing)
}

// CompleteExecutionListener resumes the transition that waited for a listener's job. The variables of a start listener are local
// to the element, those of an end listener to its flow scope.
func CompleteExecutionListener(s *step.Step, e *state.ElementInstance, variables record.Document) {
	x := execution(s, e)
	scope, command := e.Key, record.ActivateElement
	if e.State == record.ElementCompleting {
		command = record.CompleteElement
		if e.FlowScopeKey >= 0 {
			scope, variables = e.FlowScopeKey, withoutOutputs(s, e.FlowScopeKey, variables)
		}
	}
	x.setLocal(scope, x.withoutFacts(nil, variables))
	x.FollowUp(e.Key, command, x.Value)
}
