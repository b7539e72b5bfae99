package element

import (
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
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
//
// Instances that start each other by signals are separate roots, so the limits of one cannot stop them. Each inherits a
// cascade instead: the product of the steps that its ancestors took without waiting. A product also bounds a chain that branches.
func (x *Execution) throwSignal() *Failure {
	cascade := int64(1)
	if root := x.View.Root(x.Value.ProcessInstanceKey); root != nil {
		if root.Cascade > maxSteps {
			return &Failure{Type: record.ErrorTypeUnknown, Message: "Process instances have started each other by signals too often without waiting " +
				"for a job, message or timer. This is likely an endless loop. Cancel the process instance, or resolve this incident to continue."}
		}
		cascade = int64(max(1, root.Cascade)) * int64(max(2, root.Steps))
	}
	if failure := x.mapInputs(); failure != nil {
		return failure
	}
	name, failure := x.evalText(x.Element.Signal)
	if failure != nil {
		return failure
	}
	x.FollowUp(-1, record.SignalBroadcast, &record.Signal{
		SignalName: name, Variables: x.View.Variables(x.Key), TenantID: x.Value.TenantID, Cascade: cascade,
	})
	x.activated()
	x.requestCompletion()
	return nil
}

// StartBySignal starts an instance at a signal start event, and counts it in the signal.
func StartBySignal(s *step.Step, start *state.SignalSubscription, signal *record.Signal) {
	signal.Started++
	startByEvent(s, s.View.Definition(start.ProcessDefinitionKey), s.NextKey(), record.ProcessEvent{
		TargetElementID: start.CatchEventID, Variables: signal.Variables, Cascade: int32(min(signal.Cascade*signal.Started, maxSteps+1)),
	}, 0)
}
