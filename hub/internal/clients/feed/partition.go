package feed

import (
	"context"
	"slices"

	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment/public"
)

// Visitor gets an event as the callers of one tenant see it.
type Visitor func(tenant string, e Event) error

// ReadPartition visits the next events of all tenants in one partition, after a log position and through another. The store must have
// reached the latter. next is the position to continue after, and equals through at the end.
func (f Feed) ReadPartition(ctx context.Context, partition int32, after, through int64, visit Visitor) (next int64, err error) {
	blocks, err := f.Log.Blocks(ctx, partition, after+1, blocksPerQuery)
	if err != nil {
		return 0, err
	}
	for _, block := range blocks {
		stored, err := block.Events()
		if err != nil {
			return 0, err
		}
		for i := range stored {
			e := &stored[i]
			if e.Position > through {
				return through, nil
			}
			if e.Position <= after {
				continue
			}
			if err := f.showToTenants(ctx, e, visit); err != nil {
				return 0, err
			}
			next = e.Position
		}
	}
	if len(blocks) < blocksPerQuery {
		next = through
	}
	return next, nil
}

// showToTenants visits a stored event once for each tenant that sees it.
func (f Feed) showToTenants(ctx context.Context, stored *ops.PaymentEvent, visit Visitor) error {
	if tenant := stored.BatchOf; tenant != "" {
		e, _, err := showBatch(stored, public.Viewer{Tenant: tenant})
		if err != nil {
			return err
		}
		return visit(tenant, e)
	}
	p, err := decodePayment(stored)
	if err != nil {
		return err
	}
	for _, tenant := range slices.Compact(slices.Sorted(slices.Values(stored.Tenants))) {
		events, err := f.showPayment(ctx, stored, p, public.Viewer{Tenant: tenant})
		if err != nil {
			return err
		}
		for _, e := range events {
			if err := visit(tenant, e); err != nil {
				return err
			}
		}
	}
	return nil
}
