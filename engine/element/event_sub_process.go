package element

import (
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/record"
)

// eventSubProcess is a sub-process that an event starts in its scope.
type eventSubProcess struct{ subProcess }

func (eventSubProcess) activate(x *Execution) *Failure {
	if failure := x.mapInputs(); failure != nil {
		return failure
	}
	x.activated()
	x.FollowUp(0, record.ActivateElement, x.inScope(x.Element.Starts[0], x.Key))
	return nil
}

// eventStarts are the start events of a scope's event sub-processes.
func eventStarts(scope *bpmn.Element) (starts []*bpmn.Element) {
	for _, sub := range scope.EventSubProcesses {
		starts = append(starts, sub.Starts...)
	}
	return starts
}

// triggerEventSubProcess starts an event sub-process of the scope: at once or, if it interrupts, when everything else in
// the scope has been terminated.
func (x *Execution) triggerEventSubProcess(start *bpmn.Element, variables record.Document) bool {
	if x.instance().Interrupted {
		return false
	}
	key := x.triggering(start.ID, variables)
	if start.Interrupting {
		x.unsubscribeFrom(func(id string) bool { return !isBoundaryOf(x.Element, id) })
		if x.terminateChildren() {
			return true
		}
	}
	x.startEventSubProcess(key)
	return true
}

// startEventSubProcess activates the event sub-process of a waiting event under the event's key. Its instance exists at once,
// so that the scope does not complete before it.
func (x *Execution) startEventSubProcess(event int64) {
	sub := x.inScope(x.Definition.Graph.Element(x.View.ProcessEvent(event).TargetElementID).Parent, x.Key)
	x.Emit(event, record.ElementActivating, sub)
	x.FollowUp(event, record.ActivateElement, sub)
}
