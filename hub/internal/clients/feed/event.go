package feed

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/public"
	"github.com/payhub/payhub/internal/platform/fastjson"
)

// Event is an item of the feed and the body of a webhook. It has the shape that Standard Webhooks recommends.
type Event struct {
	ID        string         `json:"id"`
	Type      string         `json:"type"`
	Timestamp time.Time      `json:"timestamp"`
	Data      public.Payment `json:"data"`
	// Batch takes the place of Data in an event of a batch.
	Batch *Batch `json:"-"`
	// RepeatedAt is when the feed got an outcome again after a restore, and zero for any other event. Timestamp stays the original one.
	RepeatedAt time.Time `json:"-"`
}

// MarshalJSON implements json.Marshaler.
func (e Event) MarshalJSON() ([]byte, error) {
	type fields Event // without this method
	if e.Batch == nil {
		return json.Marshal(fields(e))
	}
	return json.Marshal(struct {
		fields
		Data *Batch `json:"data"`
	}{fields(e), e.Batch})
}

// show returns a stored event as a viewer sees it.
func (f Feed) show(ctx context.Context, stored *ops.PaymentEvent, viewer public.Viewer) (e Event, visible bool, err error) {
	if stored.BatchOf != "" {
		return showBatch(stored, viewer)
	}
	if !slices.Contains(stored.Tenants, viewer.Tenant) {
		return Event{}, false, nil
	}
	p, err := decodePayment(stored)
	if err != nil {
		return Event{}, false, err
	}
	return f.showPayment(ctx, stored, p, viewer)
}

func decodePayment(stored *ops.PaymentEvent) (*payment.Payment, error) {
	p, err := fastjson.Decode[payment.Payment](stored.Snapshot)
	if err != nil {
		return nil, fmt.Errorf("decode an event of instance %d: %w", stored.InstanceKey, err)
	}
	return &p, nil
}

func (f Feed) showPayment(
	ctx context.Context, stored *ops.PaymentEvent, p *payment.Payment, viewer public.Viewer,
) (e Event, visible bool, err error) {
	if !viewer.Sees(p) {
		return Event{}, false, nil
	}
	e = Event{
		ID:   public.EventID(p.Terms.TransactionID, stored.InstanceKey, p.History.Length, stored.Timestamp),
		Type: "payment.updated", Timestamp: time.UnixMilli(stored.Timestamp).UTC(), Data: public.Of(p, viewer),
	}
	if !stored.Updated {
		e.ID = cmp.Or(public.OutcomeID(p), e.ID)
		e.Type = "payment." + strings.ToLower(string(e.Data.State))
		if at := p.History.RepeatedOutcomeAt(); at != 0 && e.Data.State.Final() {
			e.ID = cmp.Or(p.History.Original.EventID, e.ID)
			e.Timestamp, e.RepeatedAt = time.UnixMilli(at).UTC(), e.Timestamp
		}
	} else if f.Payments != nil { // a late change must not put money back into suspense
		e.Data, err = f.Payments.Show(ctx, p, viewer)
	}
	return e, true, err
}
