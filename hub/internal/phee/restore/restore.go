// Package restore recovers the payments without legs after a restore from a backup.
package restore

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/clients/api"
	"github.com/payhub/payhub/hub/internal/operators/recovery"
	"github.com/payhub/payhub/hub/internal/phee/imports"
	"github.com/payhub/payhub/hub/internal/records/archive"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/phee/current"
)

// Wrap is a [recovery.Wrapper].
func Wrap(next recovery.Recoverer, s recovery.Session) recovery.Recoverer { return recoverer{s, next} }

type recoverer struct {
	recovery.Session
	next recovery.Recoverer
}

// Recover keeps a payment without legs stopped if it was. Its flow chose its own operations, so nothing else can be brought back, and
// an operator gets every payment that may have moved money.
func (r recoverer) Recover(ctx context.Context, t ops.Transfer) (result recovery.Result, err error) {
	if t.Payment != nil && t.Payment.Inferred == nil {
		return r.next.Recover(ctx, t)
	}
	if t.Imported {
		return imports.Recover(ctx, r.Session, t)
	}
	stopped, err := r.wasStopped(ctx, t)
	if stopped {
		result.Outcome, err = r.keepStopped(ctx, t)
	}
	if settled := stopped && t.State == string(contract.Aborted); !settled && t.ChangedAt >= r.Since.UnixMilli() {
		result.Unsettled = errors.New("its flow recorded no legs")
	}
	return result, err
}

// wasStopped reports whether a tenant's payment was rejected, or cancelled before it was committed.
func (r recoverer) wasStopped(ctx context.Context, t ops.Transfer) (bool, error) {
	decidedByScheme := t.Tenant == ""
	if decidedByScheme || t.State == string(contract.Committed) {
		return false, nil
	}
	if t.State == string(contract.Aborted) {
		return true, nil
	}
	instance, err := r.Old.Instance(ctx, t.InstanceKey)
	return instance.State == ops.Terminated, err
}

// keepStopped cancels a payment that the engine has, and occupies the idempotency key of one that it has lost.
func (r recoverer) keepStopped(ctx context.Context, t ops.Transfer) (recovery.Outcome, error) {
	view, err := current.Find(ctx, r.Engine, t.Tenant, t.TransactionID, api.TransferAPIs())
	if errors.Is(err, sdk.ErrNotFound) {
		return r.createTombstone(ctx, t)
	}
	if err != nil {
		return 0, err
	}
	switch state := journal.Read(view).Status().State; {
	case state == contract.Committed && t.State == string(contract.Aborted):
		return 0, recovery.ErrPaidSince
	case state.Final():
		return 0, nil
	}
	return 0, r.Cancel(ctx, view)
}

// createTombstone starts an instance that ends at once, and whose variables give the recorded status. The store lacks the hash of the
// request, so a repeat is rejected as a conflict.
func (r recoverer) createTombstone(ctx context.Context, t ops.Transfer) (recovery.Outcome, error) {
	namespace, err := r.namespaceOf(ctx, t)
	if err != nil {
		return 0, err
	}
	party := func(p ops.TransferParty) contract.Party { return contract.Party{Type: p.Type, ID: p.ID, FSP: p.FSP} }
	variables := recovery.StartVariables(t, payment.Terms{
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
	key := sdk.OnceKey{Tenant: t.Tenant, API: namespace, Key: t.TransactionID}
	if t.Details.BatchRow == 0 && t.Details.Original == "" { // A row and a refund have no key of a channel's caller.
		if err := recovery.HoldCallersKey(ctx, r.Engine, r.Old, key, t.CorrelationID); err != nil {
			return 0, err
		}
	}
	_, created, err := r.Engine.CreateOnce(ctx, sdk.Once{
		OnceKey: key, BodyHash: []byte("tombstone"), ProcessID: flows.PaymentRecord, Variables: variables,
	})
	if created {
		return recovery.Recreated, err
	}
	return 0, err
}

// namespaceOf returns the API in which the caller's key leads to the payment's id. Batch rows and refunds are transfers.
func (r recoverer) namespaceOf(ctx context.Context, t ops.Transfer) (string, error) {
	old := archive.New(r.Old, 0, time.Now)
	for _, namespace := range api.TransferAPIs() {
		first := journal.TransactionID(t.Tenant, namespace, t.CorrelationID)
		use, err := old.LatestUse(ctx, first)
		if err != nil || use.ID == t.TransactionID {
			return namespace, err
		}
	}
	return journal.APITransfer, nil
}
