package element

import (
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// startEvent is where a token begins. One that an event started has the event's variables.
type startEvent struct{}

func (startEvent) activate(x *Execution) *Failure {
	if x.Element.StartsEventSubProcess() { // its event has waited at the event sub-process, unless an instruction activated that
		if event := x.View.ProcessEvent(x.Value.FlowScopeKey); event != nil {
			x.Emit(event.Key, record.ProcessEventTriggered, &event.ProcessEvent)
			x.triggering(x.Element.ID, event.Variables)
		}
	}
	x.activated()
	x.requestCompletion()
	return nil
}

func (t startEvent) complete(x *Execution) *Failure {
	mapped := x.mapEventOutputs
	if x.Element.StartsEventSubProcess() {
		mapped = x.mapOutputs
	}
	if failure := mapped(); failure != nil {
		return failure
	}
	if x.awaitEndListeners() {
		return nil
	}
	return t.finish(x)
}

func (startEvent) finish(x *Execution) *Failure {
	// The scope subscribes only now, because a correlation key may be among the start event's variables.
	events := eventStarts(x.Element.Parent)
	if boundary := x.Element.Parent.Boundary; len(boundary) > 0 && !subscribed(x.View, x.Value.FlowScopeKey) {
		events = append(events, boundary...)
	}
	if len(events) > 0 {
		if failure := x.scope().subscribeTo(events); failure != nil {
			return failure
		}
	}
	x.completed(x.Element.Outgoing)
	return nil
}

func (startEvent) terminate(x *Execution) { x.terminated() }

// OpenStart lets a signal or a condition start a process. A signal's name is constant there.
func OpenStart(s *step.Step, d *state.Definition, start *bpmn.Element) {
	if start.Condition != nil {
		s.Emit(s.NextKey(), record.ConditionalSubscriptionCreated, conditionalSubscription(d, start, -1, -1))
		return
	}
	value, _ := eval(s, start.Signal, nil) // validated at deployment
	name, _ := value.AsString()
	openSignal(s, d, start, -1, name)
}

// CloseStarts ends what OpenStart has opened for a definition.
func CloseStarts(s *step.Step, d *state.Definition) {
	closeSignals(s, d, d.Key, everyEvent)
	closeConditions(s, d, d.Key, everyEvent)
}

// StartAt starts an instance at a start event that has happened, and returns its key.
func StartAt(s *step.Step, definition int64, startEvent string, variables record.Document) int64 {
	key := s.NextKey()
	startByEvent(s, s.View.Definition(definition), key, record.ProcessEvent{TargetElementID: startEvent, Variables: variables}, 0)
	return key
}
