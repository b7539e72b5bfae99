package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// sequenceFlowDeleted removes a token that waits at a joining gateway.
func sequenceFlowDeleted(t *state.Tables, r *record.Record) {
	v := r.Value.(*record.ProcessInstance)
	scope := t.ElementInstance(v.FlowScopeKey)
	scope.Flows--
	t.PutElementInstance(scope)
	flow := t.Definition(v.ProcessDefinitionKey).Graph.Flow(v.ElementID)
	t.AddTakenFlow(scope.Key, flow.Target.Index, flow.Index, -1)
}
