package opsstore

import (
	"encoding/json"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/ops"
)

// elementProcess is the type of the element instance that is the process instance itself.
const elementProcess = "PROCESS"

// instance notes the life of instances and of their elements.
func (p projection) instance(r *record.Record, v *record.ProcessInstance) {
	whole := v.BpmnElementType == elementProcess
	switch r.Intent {
	case record.SequenceFlowTaken:
		p.change(v.ProcessInstanceKey).Add(v.ProcessInstanceKey, ops.Event{Kind: ops.Taken, ElementID: v.ElementID})
	case record.ElementActivating:
		if whole {
			p.begin(r, v)
		} else {
			p.enter(r, v)
		}
	case record.ElementCompleted:
		if whole {
			p.finish(r, ops.Completed)
		} else {
			p.leave(r, v, ops.Left, ops.Ends{Completed: 1})
		}
	case record.ElementTerminated:
		if whole {
			p.finish(r, ops.Terminated)
		} else {
			p.leave(r, v, ops.Destroyed, ops.Ends{Terminated: 1})
		}
	}
}

// begin notes a new process instance.
func (p projection) begin(r *record.Record, v *record.ProcessInstance) {
	p.change(r.Key).New = &ops.Instance{
		Key: r.Key, ProcessID: v.BpmnProcessID, Version: v.Version, DefinitionKey: v.ProcessDefinitionKey, BusinessID: v.BusinessID, Tags: v.Tags,
		ParentKey: max(0, v.ParentProcessInstanceKey), ParentElementKey: max(0, v.ParentElementInstanceKey), StartedAt: r.Timestamp,
	}
	if v.ParentProcessInstanceKey > 0 {
		p.payment(r.Key) // its variables may have come in an earlier run, and made it a payment before its caller was known
	}
}

// finish notes the end of a process instance.
func (p projection) finish(r *record.Record, state ops.InstanceState) {
	c := p.change(r.Key)
	c.State, c.EndedAt = state, r.Timestamp
	// An instance that is a payment learns its end here; one that is none has no row to change.
	if p.Payments[r.Key] != nil || c.New == nil {
		paid := p.payment(r.Key)
		paid.EndedAt, paid.ChangedAt = r.Timestamp, r.Timestamp
	}
}

// enter notes a new element instance.
func (p projection) enter(r *record.Record, v *record.ProcessInstance) {
	p.change(v.ProcessInstanceKey).Add(v.ProcessInstanceKey, ops.Event{
		Kind: ops.Entered, At: r.Timestamp, ElementID: v.ElementID, Type: v.BpmnElementType, Key: r.Key, ScopeKey: max(0, v.FlowScopeKey),
	})
	p.Elements[r.Key] = &ops.Element{
		Step:        ops.Step{Key: r.Key, ScopeKey: max(0, v.FlowScopeKey), ElementID: v.ElementID, Type: v.BpmnElementType, EnteredAt: r.Timestamp},
		InstanceKey: v.ProcessInstanceKey, ProcessID: v.BpmnProcessID, DefinitionKey: v.ProcessDefinitionKey,
	}
}

// leave notes the end of an element instance.
func (p projection) leave(r *record.Record, v *record.ProcessInstance, how ops.EventKind, count ops.Ends) {
	p.change(v.ProcessInstanceKey).Add(v.ProcessInstanceKey, ops.Event{Kind: how, At: r.Timestamp, Key: r.Key})
	end(p.Elements, r.Key)
	at := ops.DefinitionElement{DefinitionKey: v.ProcessDefinitionKey, ElementID: v.ElementID}
	so := p.Ended[at]
	p.Ended[at] = ops.Ends{Completed: so.Completed + count.Completed, Terminated: so.Terminated + count.Terminated}
}

// incident notes where an instance waits for a person, and that it goes on.
func (p projection) incident(r *record.Record, v *record.Incident) {
	event := ops.Event{At: r.Timestamp, ElementID: v.ElementID, Key: r.Key, ScopeKey: v.ElementInstanceKey}
	switch r.Intent {
	case record.IncidentCreated:
		p.Incidents[r.Key] = &ops.Incident{
			Key: r.Key, InstanceKey: max(0, v.ProcessInstanceKey), ElementKey: max(0, v.ElementInstanceKey),
			DefinitionKey: v.ProcessDefinitionKey, ProcessID: v.BpmnProcessID,
			ElementID: v.ElementID, JobKey: max(0, v.JobKey), ErrorType: v.ErrorType, Error: v.ErrorMessage, CreatedAt: r.Timestamp,
		}
		event.Kind, event.Type, event.Value = ops.Raised, v.ErrorType, text(v.ErrorMessage)
	case record.IncidentResolved:
		i := p.Incidents[r.Key]
		if i == nil {
			i = &ops.Incident{Key: r.Key}
			p.Incidents[r.Key] = i
		}
		i.ResolvedAt = r.Timestamp
		event.Kind = ops.Resolved
	default:
		return
	}
	if v.ProcessInstanceKey > 0 { // the incident of a timer start event has no instance
		p.change(v.ProcessInstanceKey).Add(v.ProcessInstanceKey, event)
	}
}

// text is a text as a JSON value.
func text(s string) json.RawMessage { return record.AppendJSONString(nil, s) }
