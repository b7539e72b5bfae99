package ops

import (
	"encoding/json"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment/public"
)

// The types of the events of a batch.
const (
	BatchEventHeld            = "batch.held"
	BatchEventRejected        = "batch.rejected"
	BatchEventAccepted        = "batch.accepted"
	BatchEventCompleted       = "batch.completed"
	BatchEventCancelRequested = "batch.cancel_requested"
)

// BatchMoment is a record that gives an event of a batch.
type BatchMoment struct {
	Progress
	Type string
}

// BatchSnapshot is the snapshot of a [PaymentEvent] that is about a batch.
type BatchSnapshot struct {
	Type        string              `json:"type"`
	Tenant      string              `json:"tenantId"`
	Order       contract.BatchOrder `json:"batch"`
	DuplicateOf string              `json:"possibleDuplicateOf,omitempty"`
}

// BatchEventOf returns the type of the event that a root variable of a process gives, or "".
func BatchEventOf(process, name string) string {
	switch {
	case IsHeldBatch(process, name):
		return BatchEventHeld
	case process == "batch-part" && name == varRejectedBatch:
		return BatchEventRejected
	}
	return ""
}

// noteBatchEvents adds the moments of a change to the feed. record has the variables that the batch starts with.
func noteBatchEvents(t *transaction, key int64, change *BatchChange, record []byte) {
	var b BatchSnapshot
	if len(change.Moments) == 0 || json.Unmarshal(record, &b) != nil || b.Order.ID == "" {
		return
	}
	for _, moment := range change.Moments {
		isPlainRetry := b.Order.Retry != nil && !b.Order.Draft
		if moment.Type == BatchEventHeld && isPlainRetry {
			continue // A retry is stored as a held batch, but waits for no operator.
		}
		b.Type = moment.Type
		snapshot, err := json.Marshal(b)
		t.fail(err)
		t.events = append(t.events, PaymentEvent{
			Progress: moment.Progress, InstanceKey: key, BatchOf: b.Tenant, Snapshot: snapshot,
			topics: public.BatchTopics(b.Tenant, b.Order.CreatedBy),
		})
	}
}
