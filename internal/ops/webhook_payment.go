package ops

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/payhub/payhub/internal/payment/public"
)

// PaymentDelivery is the delivery of one of a payment's events.
type PaymentDelivery struct {
	WebhookDelivery
	Webhook, EventType string
}

// DeliveriesOf returns the deliveries of a payment's events to the webhooks of those of its tenants that the context covers.
// An index by payment would cost each delivery, so this reads the events around the times at which the payment has changed.
func (s *Store) DeliveriesOf(ctx context.Context, t Transfer, changedAt []int64) (found []PaymentDelivery, _ error) {
	id := t.TransactionID
	if t.Payment != nil {
		id = public.ID(t.Payment.Terms)
	}
	queues, err := s.WebhookQueues(forAllTenants(ctx))
	if err != nil {
		return nil, err
	}
	for _, q := range queues {
		isParty := q.Tenant == t.Tenant || q.Tenant == t.PayeeTenant
		if !isParty || !inScope(ctx, q.Tenant) {
			continue
		}
		for _, period := range periodsAround(changedAt) {
			deliveries, err := deliveriesAbout(forAllTenants(ctx), q, id, period)
			if err != nil {
				return nil, err
			}
			found = append(found, deliveries...)
		}
	}
	return found, nil
}

func deliveriesAbout(ctx context.Context, q WebhookQueue, id string, period Period) (found []PaymentDelivery, _ error) {
	const query = "SELECT " + deliveryColumns + ` FROM webhook_deliveries
		WHERE webhook = ? AND event_at >= ? AND event_at < ? AND event LIKE ? ESCAPE '!' ORDER BY event_at`
	var mentions []WebhookDelivery
	args := []any{q.Webhook, period.From, period.To, "%" + likeText(id) + "%"}
	if err := q.Store.each(ctx, query, args, collectDeliveries(&mentions)); err != nil {
		return nil, err
	}
	for _, d := range mentions {
		var event struct {
			Type string `json:"type"`
			Data struct {
				ID string `json:"id"`
			} `json:"data"`
		}
		if err := json.Unmarshal(d.Event, &event); err != nil {
			return nil, err
		}
		if event.Data.ID == id { // Another payment's event may link to this one.
			found = append(found, PaymentDelivery{WebhookDelivery: d, Webhook: q.Webhook, EventType: event.Type})
		}
	}
	return found, nil
}

// periodsAround returns disjoint periods that cover a second on both sides of each time.
func periodsAround(times []int64) (periods []Period) {
	const margin = 1000
	for _, at := range slices.Sorted(slices.Values(times)) {
		if last := len(periods) - 1; last >= 0 && at-margin <= periods[last].To {
			periods[last].To = at + margin
		} else {
			periods = append(periods, Period{From: at - margin, To: at + margin})
		}
	}
	return periods
}
