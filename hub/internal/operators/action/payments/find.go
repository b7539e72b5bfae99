package payments

import (
	"context"
	"errors"
	"strconv"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// Find returns the payment with an id. For a refund it returns the payment that moves its money.
func Find(ctx context.Context, store *ops.Store, id string) (ops.Transfer, error) {
	t, err := store.NamedTransfer(ctx, id)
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

// Subject is the instance of a listed payment, and the payment that it reads as.
type Subject struct {
	View    sdk.InstanceView
	Payment *payment.Payment
	// IsForgotten is true if only the operations store still has the payment. View is then the zero value.
	IsForgotten bool
}

// LookUp reads the instance of a payment that the store lists. It is no error that the engine has forgotten it.
func LookUp(ctx context.Context, engine action.Engine, instance int64) (s Subject, err error) {
	if s.View, err = engine.LookupInstance(ctx, instance); action.IsGone(err) {
		s.IsForgotten, err = true, nil
	}
	s.Payment = journal.Read(s.View)
	return s, err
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
