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
	event := x.View.ProcessEvent(x.Key)
	x.Emit(event.Key, record.ProcessEventTriggered, &event.ProcessEvent)
	start := x.Element.Starts[0]
	hit := &Execution{Step: x.Step, Definition: x.Definition, Element: start, Key: x.NextKey(), Value: x.inScope(start, x.Key)}
	hit.happened(nil)
	hit.triggering(start.ID, event.Variables)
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

// startEventSubProcess activates the event sub-process of a waiting event under the event's key.
func (x *Execution) startEventSubProcess(event int64) {
	start := x.Definition.Graph.Element(x.View.ProcessEvent(event).TargetElementID)
	sub := &Execution{Step: x.Step, Definition: x.Definition, Element: start.Parent, Key: event, Value: x.inScope(start.Parent, x.Key)}
	sub.Emit(event, record.ElementActivating, sub.Value)
	sub.activate()
}
