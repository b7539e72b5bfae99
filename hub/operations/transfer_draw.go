package operations

import (
	"context"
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
