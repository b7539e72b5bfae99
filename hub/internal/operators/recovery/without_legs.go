package recovery

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/clients/api"
	"github.com/payhub/payhub/hub/internal/records/archive"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/phee/current"
)

// runWithoutLegs is the part of a recovery for flows without legs.
type runWithoutLegs struct{ *run }

// recoverPayment keeps a payment without legs stopped if it was. Its flow chose its own operations, so nothing else can be brought
// back, and an operator gets every payment that may have moved money.
func (r runWithoutLegs) recoverPayment(ctx context.Context, t ops.Transfer) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	stopped, err := r.wasStopped(ctx, t)
	if stopped {
		err = r.keepStopped(ctx, t)
	}
	settled := stopped && t.State == string(contract.Aborted)
	switch {
	case err != nil:
		r.Failed = append(r.Failed, itemOf(t, err))
	case !settled && t.ChangedAt >= r.since.UnixMilli():
		r.Released = append(r.Released, itemOf(t, errors.New("its flow recorded no legs")))
	}
}

// wasStopped reports whether a tenant's payment was rejected, or cancelled before it was committed.
func (r runWithoutLegs) wasStopped(ctx context.Context, t ops.Transfer) (bool, error) {
	decidedByScheme := t.Tenant == ""
	if decidedByScheme || t.State == string(contract.Committed) {
		return false, nil
	}
	if t.State == string(contract.Aborted) {
		return true, nil
	}
	instance, err := r.old.Instance(ctx, t.InstanceKey)
	return instance.State == ops.Terminated, err
}

// keepStopped cancels a payment that the engine has, and occupies the idempotency key of one that it has lost.
func (r runWithoutLegs) keepStopped(ctx context.Context, t ops.Transfer) error {
	view, err := current.Find(ctx, r.engine, t.Tenant, t.TransactionID, api.TransferAPIs())
	if errors.Is(err, sdk.ErrNotFound) {
		return r.createTombstone(ctx, t)
	}
	if err != nil {
		return err
	}
	switch state := journal.Read(view).Status().State; {
	case state == contract.Committed && t.State == string(contract.Aborted):
		return errPaidSince
	case state.Final():
		return nil
	}
	return r.cancel(ctx, view)
}

// createTombstone starts an instance that ends at once, and whose variables give the recorded status. The store lacks the hash of the
// request, so a repeat is rejected as a conflict.
func (r runWithoutLegs) createTombstone(ctx context.Context, t ops.Transfer) error {
	namespace, err := r.namespaceOf(ctx, t)
	if err != nil {
		return err
	}
	party := func(p ops.TransferParty) contract.Party { return contract.Party{Type: p.Type, ID: p.ID, FSP: p.FSP} }
	variables := startVariables(t, payment.Terms{
		TransactionID: t.TransactionID, Tenant: t.Tenant, PayeeTenant: t.PayeeTenant, CorrelationID: t.CorrelationID,
		Payer: party(t.Details.Payer), Payee: party(t.Details.Payee), Amount: contract.Amount{Value: t.Amount, Currency: t.Currency},
		RefundOf: t.Details.Original,
	})
	if t.State == string(contract.Aborted) {
		code := cmp.Or(contract.Code(t.Details.Code), contract.CodeOther)
		variables[contract.VarQuote] = contract.Result{Outcome: contract.Rejected, Source: contract.SourceHook, Code: code, Reason: t.Reason}
	} else {
		variables[contract.VarCredit] = contract.Result{Outcome: contract.Unknown}
	}
	_, created, err := r.engine.CreateOnce(ctx, sdk.Once{
		OnceKey:  sdk.OnceKey{Tenant: t.Tenant, API: namespace, Key: t.TransactionID},
		BodyHash: []byte("tombstone"), ProcessID: flows.PaymentRecord, Variables: variables,
	})
	if created {
		r.Recreated++
	}
	return err
}

// namespaceOf returns the API in which the caller's key leads to the payment's id. Batch rows and refunds are transfers.
func (r runWithoutLegs) namespaceOf(ctx context.Context, t ops.Transfer) (string, error) {
	old := archive.New(r.old, 0, time.Now)
	for _, namespace := range api.TransferAPIs() {
		first := journal.TransactionID(t.Tenant, namespace, t.CorrelationID)
		use, err := old.LatestUse(ctx, first)
		if err != nil || use.ID == t.TransactionID {
			return namespace, err
		}
	}
	return journal.APITransfer, nil
}
