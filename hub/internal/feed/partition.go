package feed

import (
	"context"
	"slices"

	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/payment/public"
)

// TenantEvent is an event as the callers of one tenant see it.
type TenantEvent struct {
	Tenant string
	Event
}

// ReadPartition returns the next events of all tenants in one partition, after a log position and through another. The store must have
// reached the latter. next is the position to continue after, and equals through at the end.
func (f Feed) ReadPartition(ctx context.Context, partition int32, after, through int64) (events []TenantEvent, next int64, err error) {
	blocks, err := f.Log.Blocks(ctx, partition, after+1, blocksPerQuery)
	if err != nil {
		return nil, 0, err
	}
	for _, block := range blocks {
		stored, err := block.Events()
		if err != nil {
			return nil, 0, err
		}
		for i := range stored {
			e := &stored[i]
			if e.Position > through {
				return events, through, nil
			}
			if e.Position <= after {
				continue
			}
			if events, err = f.appendForTenants(ctx, events, e); err != nil {
				return nil, 0, err
			}
			next = e.Position
		}
	}
	if len(blocks) < blocksPerQuery {
		next = through
	}
	return events, next, nil
}

// appendForTenants appends a stored event once for each tenant that sees it.
func (f Feed) appendForTenants(ctx context.Context, events []TenantEvent, stored *ops.PaymentEvent) ([]TenantEvent, error) {
	if tenant := stored.BatchOf; tenant != "" {
		e, _, err := showBatch(stored, public.Viewer{Tenant: tenant})
		return append(events, TenantEvent{tenant, e}), err
	}
	p, err := decodePayment(stored)
	if err != nil {
		return nil, err
	}
	for _, tenant := range slices.Compact(slices.Sorted(slices.Values(stored.Tenants))) {
		e, visible, err := f.showPayment(ctx, stored, p, public.Viewer{Tenant: tenant})
		if err != nil {
			return nil, err
		}
		if visible {
			events = append(events, TenantEvent{tenant, e})
		}
	}
	return events, nil
}
