package opsstore

import (
	"encoding/json"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/ops"
)

// action is what is new about an action of an operator in this run.
func (p projection) action(r *record.Record, instance int64) *ops.ActionChange {
	c := p.Actions[instance]
	if c == nil {
		c = &ops.ActionChange{Variables: map[string]json.RawMessage{}}
		p.Actions[instance] = c
	}
	c.ChangedAt = r.Timestamp
	return c
}

// actionEnded notes the end of an instance that is one.
func (p projection) actionEnded(r *record.Record, v *record.ProcessInstance) {
	if v.BpmnProcessID == ops.ActionProcess && (r.Intent == record.ElementCompleted || r.Intent == record.ElementTerminated) {
		p.action(r, r.Key).Ended = true
	}
}
