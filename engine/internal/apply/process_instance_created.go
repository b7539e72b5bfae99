package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// processInstanceCreated stores the runtime instructions of the new instance, and the call that waits for it to complete.
func processInstanceCreated(t *state.Tables, r *record.Record) {
	v := r.Value.(*record.ProcessInstanceCreation)
	if len(v.RuntimeInstructions) > 0 {
		t.InsertRuntimeInstructions(v.ProcessInstanceKey, v.RuntimeInstructions)
	}
	if v.RequestID != 0 {
		t.InsertAwaitResult(v.ProcessInstanceKey, &state.AwaitResult{RequestID: v.RequestID, FetchVariables: v.FetchVariables})
	}
}
