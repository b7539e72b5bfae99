package backoffice

import (
	"context"
	"errors"
	"net/http"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/payments/refund"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/payment"
)

// checkDraw returns the check of a refund or an assignment against what is left of its payment now. It reserves nothing.
func (a *transferActions) checkDraw(t ops.Transfer, amount contract.Amount) func(context.Context) error {
	if a.intake == nil || t.Payment == nil {
		return nil
	}
	return func(ctx context.Context) error {
		wanted, err := money.Parse(amount.Value, amount.Currency)
		if err != nil {
			return wrong("amount: %v", err)
		}
		book, err := a.intake.Refunds().OfRecorded(ctx, t.Payment)
		if err != nil {
			return err
		}
		rejection, err := refund.Check(ctx, book, payment.Refund{Amount: wanted})
		if err != nil || rejection == nil {
			return err
		}
		return refuse(http.StatusConflict, "see what has followed from the payment with payhub transfer show", "%s", rejection.Reason)
	}
}

const riskOfUnconfirmedRefund = "its place has confirmed no rejection, and may still pay it or have paid it. " +
	"The payer would then get the money twice"

// checkWaiver returns the check that a refund is one which an approver can set aside.
func (a *transferActions) checkWaiver(t ops.Transfer, refundID string) func(context.Context) error {
	return func(ctx context.Context) error {
		if a.intake == nil || t.Payment == nil {
			return wrong("despite: %v", refund.ErrNotWaivable)
		}
		book, err := a.intake.Refunds().OfRecorded(ctx, t.Payment)
		if err == nil {
			_, err = book.Waivable(ctx, refundID)
		}
		if errors.Is(err, refund.ErrNotWaivable) {
			return wrong("despite: %v", err)
		}
		return err
	}
}

// waive stops an earlier refund from counting. It returns a problem if that refund is paid or under way.
func (a *transferActions) waive(ctx context.Context, t contract.ActionTarget, refundID string) (problem string, err error) {
	if a.intake == nil {
		return refund.ErrNotWaivable.Error(), nil
	}
	book, err := a.intake.Refunds().Find(ctx, t.Tenant, t.TransactionID)
	if err == nil {
		err = book.Waive(ctx, refundID)
	}
	if errors.Is(err, refund.ErrNotWaivable) || errors.Is(err, refund.ErrNoLegs) {
		return err.Error(), nil
	}
	return "", err
}
