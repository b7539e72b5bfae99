package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// adHocSubProcessInstructionCompleted notes that an ad-hoc sub-process only waits for its remaining instances.
func adHocSubProcessInstructionCompleted(t *state.Tables, r *record.Record) {
	e := t.ElementInstance(r.Key)
	e.Loop.Fulfilled = true
	t.PutElementInstance(e)
}
