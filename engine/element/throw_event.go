package element

import (
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/record"
)

// throwEvent is an intermediate throw event. A message event is a job; a link event continues at its catch event.
type throwEvent struct{ serviceTask }

func (t throwEvent) activate(x *Execution) *Failure {
	switch x.Element.Event {
	case bpmn.EventMessage:
		return t.serviceTask.activate(x)
	case bpmn.EventError:
		return x.throwErrorEvent()
	case bpmn.EventSignal:
		return x.throwSignal()
	case bpmn.EventEscalation:
		return x.throwEscalation()
	case bpmn.EventCompensation:
		x.throwCompensation()
	default:
		x.activated()
		x.requestCompletion()
	}
	return nil
}

func (t throwEvent) complete(x *Execution) *Failure {
	if x.Element.Event == bpmn.EventCompensation { // Zeebe does not apply its output mappings
		x.completed(x.Element.Outgoing)
		return nil
	}
	if x.Element.Link == nil {
		return x.completeActivity()
	}
	if failure := x.mapOutputs(); failure != nil {
		return failure
	}
	if x.awaitEndListeners() {
		return nil
	}
	return t.finish(x)
}

func (throwEvent) finish(x *Execution) *Failure {
	if x.Element.Link == nil {
		x.completed(x.Element.Outgoing)
		return nil
	}
	x.Emit(x.Key, record.ElementCompleted, x.Value)
	if x.terminateIfInstructed() {
		return nil
	}
	// No sequence flow keeps the scope alive, so the catch event is activated at once.
	target := x.inScope(x.Element.Link, x.Value.FlowScopeKey)
	target.Origin = record.Placed
	Activate(x.Step, 0, target)
	return nil
}
