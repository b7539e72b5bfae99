package apply

import (
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// elementActivating adds an element instance to its scope. The token that led to it has arrived:
// one, or for a parallel gateway one of each incoming flow; none for an event behind an
// event-based gateway, to which no flow is taken, nor for what a modification has placed. A
// parallel gateway that was placed takes up all that waited for it.
func elementActivating(t *state.Tables, r *record.Record) {
	v := r.Value.(*record.ProcessInstance)
	element := t.Definition(v.ProcessDefinitionKey).Graph.ElementOf(v.ElementID, v.BpmnElementType)
	t.InsertElementInstance(&state.ElementInstance{
		Key: r.Key, State: record.ElementActivating, ProcessDefinitionKey: v.ProcessDefinitionKey,
		ElementIndex: int32(element.Index), ProcessInstanceKey: v.ProcessInstanceKey, FlowScopeKey: v.FlowScopeKey,
		ParentProcessInstanceKey: v.ParentProcessInstanceKey, ParentElementInstanceKey: v.ParentElementInstanceKey,
		Origin: v.Origin, Tags: v.Tags, BusinessID: v.BusinessID, TenantID: v.TenantID,
	})
	if v.FlowScopeKey < 0 {
		if caller := t.ElementInstance(v.ParentElementInstanceKey); caller != nil {
			caller.CalledKey = r.Key
			t.PutElementInstance(caller)
			t.ElementInstance(r.Key).RootKey = use(t, caller.ProcessInstanceKey, func(u *state.Usage) { u.Descendants++ })
		}
		return
	}
	use(t, v.ProcessInstanceKey, func(u *state.Usage) { u.Steps++ })
	scope := t.ElementInstance(v.FlowScopeKey)
	scope.Children++
	switch {
	case element.Parent.Loop != nil:
		scope.Flows--
		scope.Loop.Counter++
		t.ElementInstance(r.Key).Loop.Counter = scope.Loop.Counter
	case v.Origin&record.Placed != 0 && joins(element):
		for _, flow := range element.Incoming {
			taken := t.TakenFlows(scope.Key, element.Index, flow.Index)
			t.AddTakenFlow(scope.Key, element.Index, flow.Index, -taken)
			scope.Flows -= int32(taken)
		}
	case v.Origin&record.Placed != 0:
	case element.Type != bpmn.ParallelGateway && len(element.Parent.InclusiveGateways) > 0:
		for _, flow := range element.Incoming { // an inclusive gateway takes a token from each flow that has one
			if t.TakenFlows(scope.Key, element.Index, flow.Index) > 0 {
				t.AddTakenFlow(scope.Key, element.Index, flow.Index, -1)
				scope.Flows--
				if element.Type != bpmn.InclusiveGateway {
					break
				}
			}
		}
	case joins(element):
		for _, flow := range element.Incoming {
			t.AddTakenFlow(scope.Key, element.Index, flow.Index, -1)
			scope.Flows--
		}
	case len(element.Incoming) > 0 && element.Incoming[0].Source.Type != bpmn.EventBasedGateway:
		scope.Flows--
	}
	t.PutElementInstance(scope)
}

// joins tells whether an element waits for all of its incoming flows.
func joins(e *bpmn.Element) bool { return e.Type == bpmn.ParallelGateway }
