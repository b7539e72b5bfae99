package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// processEventTriggered removes an event that its element has taken. For a multi-instance body it means that the completion
// condition is fulfilled.
func processEventTriggered(t *state.Tables, r *record.Record) {
	v := r.Value.(*record.ProcessEvent)
	if v.Cascade != 0 {
		use(t, v.ProcessInstanceKey, func(u *state.Usage) { u.Cascade = v.Cascade })
	}
	switch target := eventTarget(t, v); {
	case target.StartsEventSubProcess() && t.ProcessEvent(r.Key) != nil:
		t.DeleteProcessEvent(r.Key)
	case isBody(t, v, target):
		interrupt(t, t.ElementInstance(v.ScopeKey), 0)
	default:
		t.DeleteProcessEvent(v.ScopeKey)
	}
}
