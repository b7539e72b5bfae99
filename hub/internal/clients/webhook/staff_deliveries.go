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
	State, After string
	Limit        int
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
	// The store shows no delivery to a context that is limited to some tenants, as that of the request may be.
	unlimited, cancel := context.WithCancel(context.Background())
	defer cancel()
	defer context.AfterFunc(ctx, cancel)()
	found, err := s.queueOf(webhook{Tenant: tenant, ID: id}).List(unlimited, f.State, after, f.Limit+1)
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
