package executor

import (
	"context"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/rules/payers"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/claim"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// Safeguards are the checks and announcements that need more than the payment's own journal. Each method must be idempotent.
type Safeguards interface {
	// Recovered returns an error while a payment that was accepted at a time must wait for the recovery after a restore. The zero time
	// stands for any payment.
	Recovered(ctx context.Context, accepted time.Time) error
	// BindParty is [payers.Order.Bind] for the payer's or the payee's leg of a scheduled payment.
	BindParty(ctx context.Context, p *payment.Payment, leg string, lookUp payers.Lookup) (*payers.Binding, error)
	// Claim is [claim.Acquire].
	Claim(ctx context.Context, c claim.Claimant) (payment.Claim, error)
	// ClaimLateReceipt is for collections under rules without claims. It returns the id of the payment that gets the money of a
	// receipt: the collection, unless another one has come first.
	ClaimLateReceipt(ctx context.Context, at payment.Place, collection, receipt string, amount money.Amount) (string, error)
	// Recount counts a refund again that has succeeded late, and returns a reason if its original's refunds now exceed the amount paid.
	Recount(ctx context.Context, refund payment.Terms) (excess string, err error)
	// Lacking returns the part of such a refund's debit for which the account no longer has the money of the original.
	Lacking(ctx context.Context, refund payment.Terms, debit string) (money.Amount, error)
	// WhyNotSend returns why a payment that [payment.DependsOnOthers] must no longer be sent, or "".
	WhyNotSend(ctx context.Context, terms payment.Terms) (string, error)
	// Lineage reads what has followed from a payment's money.
	Lineage(ctx context.Context, p *payment.Payment) (*lineage.Lineage, error)
	// Granted lists the payments that a flow has started under named grants.
	Granted(ctx context.Context, parent *payment.Payment) ([]*payment.Payment, error)
	// TakeBack starts the corrections that are due once a payment that [payment.ConcernsGrants] is final.
	TakeBack(ctx context.Context, p *payment.Payment) error
	// StartHooks starts the committed hooks of a payment, and records that in the journal with the key owner.
	StartHooks(ctx context.Context, owner int64, p *payment.Payment) error
	// OtherAttempts lists the other collections of a series of repeats.
	OtherAttempts(ctx context.Context, p *payment.Payment) ([]*payment.Payment, error)
	// Reopened tells those who have learned a payment's final state that it has changed.
	Reopened(ctx context.Context, p *payment.Payment) error
	// ReportRefund reports a COMMITTED incoming transfer as a return of the payout that it refunds.
	ReportRefund(ctx context.Context, transfer *payment.Payment) error
	// CheckDenied opens an exception if a rail confirms a return whose money corrections have taken back.
	CheckDenied(ctx context.Context, p *payment.Payment, r payment.Return) error
	// OpenException puts a message about a payment into the exception queue.
	OpenException(ctx context.Context, p *payment.Payment, name, reason string) error
}

// Alone are the safeguards of a payment that has no other payment beside it, as in the test of a flow.
type Alone struct{}

// Recovered implements [Safeguards].
func (Alone) Recovered(context.Context, time.Time) error { return nil }

// BindParty implements [Safeguards].
func (Alone) BindParty(_ context.Context, _ *payment.Payment, _ string, lookUp payers.Lookup) (*payers.Binding, error) {
	found, err := lookUp()
	if found.Account == "" {
		return nil, err
	}
	return &found, err
}

// Claim implements [Safeguards].
func (Alone) Claim(_ context.Context, c claim.Claimant) (payment.Claim, error) {
	return payment.Claim{Receipt: c.Collection().ProviderReference, State: payment.ClaimWon}, nil
}

// ClaimLateReceipt implements [Safeguards].
func (Alone) ClaimLateReceipt(_ context.Context, _ payment.Place, collection, _ string, _ money.Amount) (string, error) {
	return collection, nil
}

// Recount implements [Safeguards].
func (Alone) Recount(context.Context, payment.Terms) (string, error) { return "", nil }

// Lacking implements [Safeguards].
func (Alone) Lacking(context.Context, payment.Terms, string) (money.Amount, error) {
	return money.Amount{}, nil
}

// WhyNotSend implements [Safeguards].
func (Alone) WhyNotSend(context.Context, payment.Terms) (string, error) { return "", nil }

// Lineage implements [Safeguards].
func (Alone) Lineage(_ context.Context, p *payment.Payment) (*lineage.Lineage, error) {
	return lineage.Unread(p, nil), nil
}

// Granted implements [Safeguards].
func (Alone) Granted(context.Context, *payment.Payment) ([]*payment.Payment, error) { return nil, nil }

// TakeBack implements [Safeguards].
func (Alone) TakeBack(context.Context, *payment.Payment) error { return nil }

// StartHooks implements [Safeguards].
func (Alone) StartHooks(context.Context, int64, *payment.Payment) error { return nil }

// OtherAttempts implements [Safeguards].
func (Alone) OtherAttempts(context.Context, *payment.Payment) ([]*payment.Payment, error) {
	return nil, nil
}

// Reopened implements [Safeguards].
func (Alone) Reopened(context.Context, *payment.Payment) error { return nil }

// CheckDenied implements [Safeguards].
func (Alone) CheckDenied(context.Context, *payment.Payment, payment.Return) error { return nil }

// ReportRefund implements [Safeguards].
func (Alone) ReportRefund(context.Context, *payment.Payment) error { return nil }

// OpenException implements [Safeguards].
func (Alone) OpenException(context.Context, *payment.Payment, string, string) error { return nil }
