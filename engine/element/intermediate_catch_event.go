package element

import "github.com/payhub/payhub/engine/bpmn"

// intermediateCatchEvent waits for a message, timer, signal or condition. Behind an event-based gateway it has
// happened already when it is activated, and has the event's variables.
type intermediateCatchEvent struct{}

func (intermediateCatchEvent) activate(x *Execution) *Failure {
	if failure := x.mapInputs(); failure != nil {
		return failure
	}
	if failure := x.subscribe(); failure != nil {
		return failure
	}
	x.activated()
	if x.Element.Event == bpmn.EventLink {
		x.requestCompletion()
	}
	return nil
}

func (intermediateCatchEvent) complete(x *Execution) *Failure {
	mapped := x.mapOutputs
	if x.View.ProcessEvent(x.Key) == nil && x.Element.Event != bpmn.EventLink {
		mapped = x.mapEventOutputs
	}
	if failure := mapped(); failure != nil {
		return failure
	}
	x.unsubscribe()
	x.completed(x.Element.Outgoing)
	return nil
}

func (intermediateCatchEvent) terminate(x *Execution) {
	x.unsubscribe()
	x.terminated()
}
