package opsstore

import (
	"encoding/json"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/ops"
)

// settlement is what is new in this run about a flow that makes the books agree after a late success.
func (p projection) settlement(r *record.Record, instance int64) *ops.SettlementChange {
	c := p.Settlements[instance]
	if c == nil {
		c = &ops.SettlementChange{Variables: map[string]json.RawMessage{}}
		p.Settlements[instance] = c
	}
	c.ChangedAt = r.Timestamp
	return c
}

// settlementEnded notes the end of an instance that is one.
func (p projection) settlementEnded(r *record.Record, v *record.ProcessInstance) {
	if v.BpmnElementType == elementProcess && ops.IsSettlement(v.BpmnProcessID) && (r.Intent == record.ElementCompleted || r.Intent == record.ElementTerminated) {
		p.settlement(r, r.Key)
	}
}
