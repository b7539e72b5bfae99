package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// elementMigrated points an element instance at an element of another definition. A process instance that a message started
// takes its correlation key's lock along to the new process, if messages start that one too.
func elementMigrated(t *state.Tables, r *record.Record) {
	v := r.Value.(*record.ProcessInstance)
	graph := t.Definition(v.ProcessDefinitionKey).Graph
	e := t.ElementInstance(r.Key)
	e.ProcessDefinitionKey, e.ElementIndex = v.ProcessDefinitionKey, int32(graph.ElementOf(v.ElementID, v.BpmnElementType).Index)
	t.PutElementInstance(e)
	if e.Origin&record.StartedByMessage == 0 {
		return
	}
	if started := t.StartedByMessage(e.Key); started != nil && started.BpmnProcessID != v.BpmnProcessID {
		t.UnlockMessageStart(e.Key, started)
		if started.BpmnProcessID = v.BpmnProcessID; graph.HasMessageStart() {
			t.LockMessageStart(e.Key, started)
		}
	}
}
