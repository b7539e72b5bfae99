package webhook

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/payhub/payhub/internal/ops"
)

// DeliveryFilter selects a page of a webhook's deliveries. State and After may be empty.
type DeliveryFilter struct {
	// State is a delivery's. Failed ones include those that are still retried, because the retries last for days.
	State, After string
	Limit        int
	// Event selects one delivery, whatever the other fields are. It may be empty.
	Event string
	// Masked leaves out what may be personal data or a secret of the receiver.
	Masked bool
}

// Deliveries returns a page of the delivery log for staff, newest first. The caller has checked the access to the tenant,
// and that the webhook is that tenant's.
func (s *Service) Deliveries(ctx context.Context, tenant, id string, f DeliveryFilter) (any, error) {
	states := []string{ops.DeliveryPending, ops.DeliverySucceeded, ops.DeliveryFailed}
	if f.State != "" && !slices.Contains(states, f.State) {
		return nil, fmt.Errorf("%w: a delivery's state is one of %v, not %q", ops.ErrFilter, states, f.State)
	}
	after, err := parseAfter(f.After)
	if err != nil {
		return nil, fmt.Errorf("%w: %q", ops.ErrCursor, f.After)
	}
	if f.State == ops.DeliveryFailed {
		f.State = ops.DeliveriesInTrouble
	}
	unlimited, cancel := withoutTenants(ctx)
	defer cancel()
	var found []ops.WebhookDelivery
	if queue := s.queueOf(webhook{Tenant: tenant, ID: id}); f.Event != "" {
		found, err = queue.Of(unlimited, f.Event)
	} else {
		found, err = queue.List(unlimited, f.State, after, f.Limit+1)
	}
	if err != nil {
		return nil, err
	}
	page := deliveryList{Items: []delivery{}}
	if len(found) > f.Limit {
		last := found[f.Limit-1]
		found, page.Next = found[:f.Limit], fmt.Sprintf("%d.%s", last.At.UnixMilli(), last.EventID)
	}
	for _, d := range found {
		if f.Masked {
			if err := maskDelivery(&d); err != nil {
				return nil, err
			}
		}
		page.Items = append(page.Items, showDelivery(d))
	}
	return page, nil
}

// Resend makes a delivery due at once for staff, and returns it as it was before that attempt. The caller has checked the same as for
// [Service.Deliveries], and that the webhook is not disabled. An unknown event is [ops.ErrNotFound].
func (s *Service) Resend(ctx context.Context, tenant, id, event string, masked bool) (any, error) {
	unlimited, cancel := withoutTenants(ctx)
	defer cancel()
	d, err := s.queueOf(webhook{Tenant: tenant, ID: id}).Resend(unlimited, event, s.Now())
	if err == nil && masked {
		err = maskDelivery(&d)
	}
	return showDelivery(d), err
}

// withoutTenants returns a context that ends with another. The store shows no delivery to one that is limited to some tenants.
func withoutTenants(ctx context.Context) (context.Context, context.CancelFunc) {
	unlimited, cancel := context.WithCancel(context.Background())
	stop := context.AfterFunc(ctx, cancel)
	return unlimited, func() { stop(); cancel() }
}

// maskDelivery keeps only the fields of an event that are known to be harmless. An error may quote the receiver's address.
func maskDelivery(d *ops.WebhookDelivery) (err error) {
	var event struct {
		Type      string `json:"type"`
		Timestamp string `json:"timestamp"`
		Data      struct {
			ID       string `json:"id"`
			State    string `json:"state,omitempty"`
			Amount   string `json:"amount,omitempty"`
			Currency string `json:"currency,omitempty"`
		} `json:"data"`
	}
	if err := json.Unmarshal(d.Event, &event); err != nil {
		return err
	}
	for i := range d.Attempts {
		if d.Attempts[i].Error != "" {
			d.Attempts[i].Error = "the request has failed"
		}
	}
	d.Event, err = json.Marshal(event)
	return err
}
