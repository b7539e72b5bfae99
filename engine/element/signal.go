package element

import (
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
	"github.com/payhub/payhub/engine/step"
)

// openSignal subscribes an element instance, or the definition if instance is -1, to a signal.
func openSignal(s *step.Step, d *state.Definition, event *bpmn.Element, instance int64, name string) {
	s.Emit(s.NextKey(), record.SignalSubscriptionCreated, &record.SignalSubscription{
		SignalName: name, ProcessDefinitionKey: d.Key, BpmnProcessID: d.BpmnProcessID, CatchEventID: event.ID,
		CatchEventInstanceKey: instance, TenantID: d.TenantID,
	})
}

func closeSignals(s *step.Step, d *state.Definition, owner int64, matches func(id string) bool) {
	if !d.Graph.Has(bpmn.EventSignal) {
		return
	}
	for _, sub := range s.View.SignalSubscriptionsOf(owner) {
		if matches(sub.CatchEventID) {
			s.Emit(sub.Key, record.SignalSubscriptionDeleted, &sub.SignalSubscription)
		}
	}
}

// throwSignal broadcasts the event's signal with the variables of its input mappings.
func (x *Execution) throwSignal() *Failure {
	if failure := x.mapInputs(); failure != nil {
		return failure
	}
	name, failure := x.evalText(x.Element.Signal)
	if failure != nil {
		return failure
	}
	x.FollowUp(-1, record.SignalBroadcast, &record.Signal{SignalName: name, Variables: x.View.Variables(x.Key), TenantID: x.Value.TenantID})
	x.activated()
	x.requestCompletion()
	return nil
}
