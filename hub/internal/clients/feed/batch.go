package feed

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment/public"
)

// Batch is the data of a batch's event. It has no counts, because those go on changing after the batch's last event.
type Batch struct {
	ID          string            `json:"id"`
	Purpose     string            `json:"purpose,omitempty"`
	Metadata    map[string]string `json:"metadata,omitempty"`
	RetryOf     string            `json:"retryOf,omitempty"`
	DuplicateOf string            `json:"duplicateOf,omitempty"`
	CreatedAt   time.Time         `json:"createdAt"`
}

func showBatch(stored *ops.PaymentEvent, viewer public.Viewer) (e Event, visible bool, err error) {
	if stored.BatchOf != viewer.Tenant {
		return Event{}, false, nil
	}
	var b ops.BatchSnapshot
	if err := json.Unmarshal(stored.Snapshot, &b); err != nil {
		return Event{}, false, fmt.Errorf("decode an event of instance %d: %w", stored.InstanceKey, err)
	}
	order := b.Order
	isOwn := order.CreatedBy != "" && order.CreatedBy == viewer.Caller
	if len(viewer.Accounts) > 0 && !isOwn {
		return Event{}, false, nil
	}
	data := &Batch{
		ID: order.ID, Purpose: order.Purpose, Metadata: order.Labels.Metadata, DuplicateOf: b.DuplicateOf,
		CreatedAt: time.UnixMilli(order.TakenAt).UTC(),
	}
	if retry := order.Retry; retry != nil && len(retry.Of) > 0 {
		data.RetryOf = retry.Of[len(retry.Of)-1]
	}
	// A recovery keeps the time of the upload, and a key that is used again after its retention has another.
	id := uuid.NewSHA1(uuid.Nil, fmt.Appendf(nil, "%s %d %s", order.ID, order.TakenAt, b.Type))
	return Event{ID: id.String(), Type: b.Type, Timestamp: time.UnixMilli(stored.Timestamp).UTC(), Batch: data}, true, nil
}
