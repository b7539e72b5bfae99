package payments

import (
	"context"
	"errors"
	"strconv"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment/journal"
)

// Find returns the payment with an id. For a refund it returns the payment that moves its money.
func Find(ctx context.Context, store *ops.Store, id string) (ops.Transfer, error) {
	t, err := store.Transfer(ctx, id)
	if err != nil || !t.Request || t.Details.TransferID == "" {
		return t, err
	}
	found, err := store.TransfersByID(ctx, t.Details.TransferID)
	for _, transfer := range found {
		makesRefund := transfer.Payment != nil && transfer.Payment.Terms.Refund != nil
		if makesRefund && transfer.Tenant == t.Tenant { // The payment of a request to pay may be another tenant's.
			t = transfer
		}
	}
	return t, err
}

// OfInstance returns the payment that an instance runs.
func OfInstance(ctx context.Context, store *ops.Store, instance int64) (ops.Transfer, error) {
	t, err := store.Transfer(ctx, strconv.FormatInt(instance, 10))
	if err == nil && t.InstanceKey != instance { // a transaction id that is the same number
		return ops.Transfer{}, ops.ErrNotFound
	}
	return t, err
}

// LookupStatus returns the status of a payment, and its instance, as the engine knows them now.
func LookupStatus(ctx context.Context, engine action.Engine, instance int64) (contract.Status, sdk.InstanceView, error) {
	view, err := engine.LookupInstance(ctx, instance)
	if err != nil {
		return contract.Status{}, view, err
	}
	return journal.Read(view).Status(), view, nil
}

// FindBatch reads a batch of one of the caller's tenants from the engine, because the store may not have a new one yet.
func (k *Kinds) FindBatch(ctx context.Context, id string) (batch.Summary, error) {
	for _, tenant := range k.Tenants {
		if action.CheckTenant(ctx, tenant) != nil {
			continue
		}
		if s, err := batch.Find(ctx, k.Engine, nil, tenant, id); !errors.Is(err, sdk.ErrNotFound) {
			return s, err
		}
	}
	return batch.Summary{}, ops.ErrNotFound
}
