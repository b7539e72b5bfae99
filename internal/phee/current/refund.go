package current

import (
	"context"
	"errors"
	"fmt"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/phee/observer"
)

// ErrOverRefund means that a refund, together with the others of its payment, is more than was paid.
var ErrOverRefund = errors.New("with the payment's other refunds, the total would exceed the amount paid")

// RefundStatus is the status of a refund that is in a payment's journal: that of its transfer, or RECEIVED before that starts.
func RefundStatus(ctx context.Context, engine Engine, r observer.Refund) (contract.Status, error) {
	view, err := engine.Lookup(ctx, sdk.OnceKey{Tenant: r.Tenant, API: entry.APITransfer, Key: r.TransferID})
	if err == nil {
		now, err := Status(ctx, engine, r.Tenant, r.TransferID, view)
		return now.Status, err
	}
	if !errors.Is(err, sdk.ErrNotFound) {
		return contract.Status{}, err
	}
	view, err = engine.Lookup(ctx, sdk.OnceKey{Tenant: r.Tenant, API: entry.APIRefund, Key: r.TransactionID})
	if s := entry.RequestState(view); err == nil && s.State == contract.RequestRejected {
		return contract.Status{State: contract.Aborted, Code: s.Code, Reason: s.Reason}, nil
	}
	return contract.Status{State: contract.Received}, err
}

// RefundEngine is an [Engine] that can also append to a payment's journal.
type RefundEngine interface {
	Engine
	observer.Appender
}

// ReserveRefund appends a refund to the journal of a payment, or returns ErrOverRefund. Every other refund counts unless it is
// ABORTED. Call it again before an ABORTED refund is posted late: the compare-and-append orders that with new refunds.
// It returns sdk.ErrNotFound if the payment has no journal.
func ReserveRefund(ctx context.Context, engine RefundEngine, original sdk.OnceKey, refund observer.Refund) error {
	for {
		view, err := engine.Lookup(ctx, original)
		if err != nil {
			return err
		}
		p := observer.Of(view)
		if p.Length == 0 {
			return fmt.Errorf("%w: the payment has no journal", sdk.ErrNotFound)
		}
		if err := fits(ctx, engine, p, refund); err != nil {
			return err
		}
		_, _, err = engine.AppendJournal(ctx,
			sdk.Append{Instance: view.Key, Name: observer.EntryRefund, Variables: refund, Sequence: p.Length + 1})
		if !errors.Is(err, sdk.ErrJournalMoved) {
			return err
		}
	}
}

func fits(ctx context.Context, engine Engine, p *observer.Payment, refund observer.Refund) error {
	left, err := money.Parse(p.Terms.Amount.Value, p.Terms.Amount.Currency)
	if err != nil {
		return err
	}
	counted := []observer.Refund{refund}
	for _, other := range p.Refunds {
		if other.TransactionID == refund.TransactionID {
			continue
		}
		status, err := RefundStatus(ctx, engine, other)
		if err != nil && !errors.Is(err, sdk.ErrNotFound) { // one that the engine has forgotten counts
			return err
		}
		if status.State != contract.Aborted {
			counted = append(counted, other)
		}
	}
	for _, r := range counted {
		amount, err := money.Parse(r.Amount.Value, r.Amount.Currency)
		if err != nil {
			return err
		}
		if left.Minor -= amount.Minor; left.Minor < 0 {
			return ErrOverRefund
		}
	}
	return nil
}
