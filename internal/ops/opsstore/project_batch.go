package opsstore

import (
	"encoding/json"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/ops"
)

// batch is what is new about a batch of payments in this run.
func (p projection) batch(r *record.Record, instance int64) *ops.BatchChange {
	c := p.Batches[instance]
	if c == nil {
		c = &ops.BatchChange{Variables: map[string]json.RawMessage{}}
		p.Batches[instance] = c
	}
	c.ChangedAt = r.Timestamp
	return c
}

// batchMoment notes that a record gives an event.
func (p projection) batchMoment(r *record.Record, instance int64, eventType string) *ops.BatchChange {
	c := p.batch(r, instance)
	c.Moments = append(c.Moments, ops.BatchMoment{Progress: ops.Progress{Position: r.Position, Timestamp: r.Timestamp}, Type: eventType})
	return c
}

// batchInstance notes the start and the end of an instance that is a batch.
func (p projection) batchInstance(r *record.Record, v *record.ProcessInstance) {
	if v.BpmnProcessID != ops.BatchProcess || v.BpmnElementType != elementProcess {
		return
	}
	switch r.Intent {
	case record.ElementActivated:
		p.batchMoment(r, r.Key, ops.BatchEventAccepted)
	case record.ElementCompleted:
		p.batchMoment(r, r.Key, ops.BatchEventCompleted).State = ops.BatchDone
	case record.ElementTerminated:
		p.batchMoment(r, r.Key, ops.BatchEventCancelRequested).State = ops.BatchCancelled
	}
}
