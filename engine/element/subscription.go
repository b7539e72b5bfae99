package element

import (
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// opening is an event an instance is about to wait for, with everything evaluated.
type opening struct {
	element        *bpmn.Element
	name           string // of the message or signal
	correlationKey string
	schedule       bpmn.Schedule
}

// subscribe opens the timers and subscriptions of everything the instance waits for.
// All expressions are evaluated first: either all are opened or none.
func (x *Execution) subscribe() *Failure { return x.subscribeTo(catchEvents(x.Element)) }

func (x *Execution) subscribeTo(events []*bpmn.Element) *Failure {
	if len(events) == 0 {
		return nil
	}
	openings := make([]opening, 0, len(events))
	for _, e := range events {
		o, failure := x.evaluate(e)
		if failure != nil {
			return failure
		}
		openings = append(openings, o)
	}
	x.open(openings)
	return nil
}

// open opens what was evaluated.
func (x *Execution) open(openings []opening) {
	for _, o := range openings {
		if o.element.Message != nil {
			x.openMessage(o)
		}
	}
	for _, o := range openings {
		if o.element.Timer != nil {
			x.openTimer(o)
		}
	}
	for _, o := range openings {
		if o.element.Signal != nil {
			openSignal(x.Step, x.Definition, o.element, x.Key, o.name)
		} else if o.element.Condition != nil {
			x.openCondition(o.element)
		}
	}
}

// evaluate evaluates what an event waits for. A boundary event's message is read in the scope
// around the activity, so that the activity's local variables do not count; its timer and signal are not.
func (x *Execution) evaluate(e *bpmn.Element) (o opening, failure *Failure) {
	o.element = e
	scope := x.Key
	if e.Type == bpmn.BoundaryEvent {
		scope = x.Value.FlowScopeKey
	}
	switch {
	case e.Message != nil:
		if o.name, failure = x.evalString(e.Message.Name, scope); failure != nil {
			return o, failure
		}
		if o.correlationKey, failure = x.evalCorrelationKey(e.Message.CorrelationKey, scope); failure != nil {
			failure.Scope = scope
		}
	case e.Signal != nil:
		o.name, failure = x.evalText(e.Signal)
	case e.Timer != nil:
		o.schedule, failure = scheduleOf(x.Step, e.Timer, x.seen(x.Key))
	}
	return o, failure
}

// triggersOnce reports whether a subscription ends with its first event.
func triggersOnce(e *bpmn.Element) bool {
	return e.Type != bpmn.BoundaryEvent && e.Type != bpmn.StartEvent || e.Interrupting
}

// openMessage opens a message subscription: here, and at the partition of its correlation key.
func (x *Execution) openMessage(o opening) {
	interrupting := triggersOnce(o.element)
	key := x.NextKey()
	x.Emit(key, record.ProcessMessageSubscriptionCreating, &record.ProcessMessageSubscription{
		ProcessInstanceKey: x.Value.ProcessInstanceKey, ElementInstanceKey: x.Key, BpmnProcessID: x.Value.BpmnProcessID,
		MessageName: o.name, MessageKey: -1, CorrelationKey: o.correlationKey, IsInterrupting: interrupting,
		ElementID: o.element.ID, TenantID: x.Value.TenantID,
	})
	x.Send(x.PartitionFor(o.correlationKey), -1, record.MessageSubscriptionCreate, &record.MessageSubscription{
		ProcessInstanceKey: x.Value.ProcessInstanceKey, ElementInstanceKey: x.Key, BpmnProcessID: x.Value.BpmnProcessID,
		MessageName: o.name, MessageKey: -1, CorrelationKey: o.correlationKey, IsInterrupting: interrupting,
		TenantID: x.Value.TenantID,
	})
}

// openTimer starts a timer.
func (x *Execution) openTimer(o opening) {
	CreateTimer(x.Step, record.Timer{
		ElementInstanceKey: x.Key, ProcessInstanceKey: x.Value.ProcessInstanceKey,
		ProcessDefinitionKey: x.Value.ProcessDefinitionKey, TargetElementID: o.element.ID, TenantID: x.Value.TenantID,
	}, o.schedule)
}

// subscribed reports whether an instance has a timer or a message subscription. A sub-process that was activated in data format 1
// has opened them before its start event.
func subscribed(view *state.View, instance int64) (found bool) {
	view.TimersOf(instance, func(*state.Timer) bool {
		found = true
		return false
	})
	view.ProcessMessageSubscriptionsOf(instance, func(*state.ProcessMessageSubscription) bool {
		found = true
		return false
	})
	return found
}

// unsubscribe closes what the instance still waits for.
func (x *Execution) unsubscribe() {
	if len(catchEvents(x.Element))+len(x.Element.EventSubProcesses) > 0 {
		x.unsubscribeFrom(everyEvent)
	}
}

func everyEvent(string) bool { return true }

// unsubscribeFrom closes the subscriptions of the events whose ids match.
func (x *Execution) unsubscribeFrom(matches func(id string) bool) {
	var timers []*state.Timer
	x.View.TimersOf(x.Key, func(t *state.Timer) bool {
		if matches(t.TargetElementID) {
			timers = append(timers, t)
		}
		return true
	})
	for _, t := range timers {
		CancelTimer(x.Step, t)
	}
	var open []*state.ProcessMessageSubscription
	x.View.ProcessMessageSubscriptionsOf(x.Key, func(s *state.ProcessMessageSubscription) bool {
		if !s.Closing && matches(s.ElementID) {
			open = append(open, s)
		}
		return true
	})
	for _, s := range open {
		x.Emit(s.Key, record.ProcessMessageSubscriptionDeleting, &s.ProcessMessageSubscription)
		x.Send(x.PartitionFor(s.CorrelationKey), -1, record.MessageSubscriptionDelete, &record.MessageSubscription{
			ProcessInstanceKey: s.ProcessInstanceKey, ElementInstanceKey: s.ElementInstanceKey, BpmnProcessID: s.BpmnProcessID,
			MessageName: s.MessageName, MessageKey: -1, CorrelationKey: s.CorrelationKey, IsInterrupting: s.IsInterrupting,
			TenantID: s.TenantID,
		})
	}
	closeSignals(x.Step, x.Definition, x.Key, matches)
	closeConditions(x.Step, x.Definition, x.Key, matches)
}

// noFlow is the failure of an exclusive gateway none of whose conditions holds.
func noFlow() *Failure {
	return &Failure{Type: record.ErrorTypeCondition, Message: "Expected at least one condition to evaluate to true, or to have a default flow"}
}
