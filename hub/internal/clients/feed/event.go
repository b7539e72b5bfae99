package feed

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/flows/contract"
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
	// TraceParent is that of the payment's order. Only a viewer who may see the order gets it.
	TraceParent string `json:"-"`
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

// show returns the events that a viewer gets for a stored one. There are at most two.
func (f Feed) show(ctx context.Context, stored *ops.PaymentEvent, viewer public.Viewer) ([]Event, error) {
	if stored.BatchOf != "" {
		e, visible, err := showBatch(stored, viewer)
		if !visible {
			return nil, err
		}
		return []Event{e}, err
	}
	if !slices.Contains(stored.Tenants, viewer.Tenant) {
		return nil, nil
	}
	p, err := decodePayment(stored)
	if err != nil {
		return nil, err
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

func (f Feed) showPayment(ctx context.Context, stored *ops.PaymentEvent, p *payment.Payment, viewer public.Viewer) (_ []Event, err error) {
	if !viewer.Sees(p) {
		return nil, nil
	}
	e := Event{
		ID:   public.EventID(p.Terms.TransactionID, stored.InstanceKey, p.History.Length, stored.Timestamp),
		Type: "payment.updated", Timestamp: time.UnixMilli(stored.Timestamp).UTC(), Data: public.Of(p, viewer),
	}
	if stored.TraceParent != "" && viewer.SightOf(p).Order {
		e.TraceParent = stored.TraceParent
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
	if stored.Updated || f.Payments == nil || !changesOriginal(p) {
		return []Event{e}, err
	}
	return f.withUpdateOfOriginal(ctx, e, p, viewer)
}

// changesOriginal reports whether a payment's new state changes what another one shows as refunded, or as being in suspense.
func changesOriginal(p *payment.Payment) bool {
	kind := p.Terms.KindOrDefault()
	drawsOnOriginal := kind == payment.KindRefund || kind == payment.KindAssignment
	wasCommitted := p.History.First == contract.Committed || p.History.Final == contract.Committed
	return drawsOnOriginal && wasCommitted
}

// withUpdateOfOriginal adds an event of the original to that of its refund or assignment. The original's own journal has no entry for
// their outcome, so the event is derived, and has the original as it is now.
func (f Feed) withUpdateOfOriginal(ctx context.Context, e Event, p *payment.Payment, viewer public.Viewer) ([]Event, error) {
	original, err := f.Payments.Original(ctx, p)
	if original == nil || !viewer.IsParty(original) {
		return []Event{e}, err
	}
	update := Event{ID: public.UpdateID(e.ID), Type: "payment.updated", Timestamp: e.Timestamp, RepeatedAt: e.RepeatedAt}
	update.Data, err = f.Payments.Show(ctx, original, viewer)
	return []Event{e, update}, err
}
