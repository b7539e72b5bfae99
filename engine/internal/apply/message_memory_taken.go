package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// messageMemoryTaken remembers who got a message.
func messageMemoryTaken(t *state.Tables, r *record.Record) {
	m := t.MessageMemory(r.Key)
	if m == nil {
		return
	}
	v := r.Value.(*record.MessageMemory)
	m.ProcessInstanceKeys = append(m.ProcessInstanceKeys, v.ProcessInstanceKeys...)
	m.StartedKeys = append(m.StartedKeys, v.StartedKeys...)
	t.PutMessageMemory(r.Key, m)
	if v.Indexed {
		t.IndexFirstMessage(r.Key, m)
	}
}
