package payments

import (
	"context"
	"errors"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/action"
	"github.com/payhub/payhub/hub/internal/payments/refund"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/payment"
)

func parseAmount(wire contract.Amount) (money.Amount, error) {
	amount, err := money.Parse(wire.Value, wire.Currency)
	if err != nil {
		return amount, action.Invalid("amount: %v", err)
	}
	return amount, nil
}

// checkDraw checks a refund or an assignment against what is left of its payment now. It reserves nothing.
func (k *Kinds) checkDraw(ctx context.Context, t ops.Transfer, amount money.Amount) error {
	if k.Intake == nil || t.Payment == nil {
		return nil
	}
	book, err := k.Intake.Refunds().OfRecorded(ctx, t.Payment)
	if err != nil {
		return err
	}
	rejection, err := refund.Check(ctx, book, payment.Refund{Amount: amount})
	if err != nil || rejection == nil {
		return err
	}
	return action.Conflict("see what has followed from the payment with payhub payment show", "%s", rejection.Reason)
}

// addRefundObstacle says in an effect why the money of a payment cannot go to its payer.
func (k *Kinds) addRefundObstacle(ctx context.Context, e *action.Effect, t ops.Transfer) error {
	if k.checkHasLegs(t) != nil { // Its flow makes the checks.
		return nil
	}
	book, err := k.Intake.Refunds().OfRecorded(ctx, t.Payment)
	if err != nil {
		return err
	}
	rejection, err := book.Unrefundable(ctx)
	if rejection != nil {
		e.Obstacle = rejection.Reason
		e.Warn(contract.EffectWarning{Code: "not-refundable"}, "; that will fail: %s", e.Obstacle)
	}
	return err
}

// checkDebtor is for an action that gives a payment back to its debtor. It rejects that while some of the debt is written off. It only
// warns if another account has paid, because that one may be closed by now, so that its payment cannot be undone.
func checkDebtor(ctx context.Context, e *action.Effect, book *refund.Book) error {
	settlements, err := book.SettledForDebtor(ctx)
	for _, p := range settlements {
		id := p.Terms.TransactionID
		if payment.IsWriteOff(p) {
			return action.Conflict("first run payhub payment undo "+id, "the debtor would get money that it never paid, and that is written off")
		}
		e.Warn(contract.EffectWarning{Code: "paid-by-another", TransactionID: id},
			"; the debtor also gets what another account has paid for it, unless you undo the payment %s", id)
	}
	return err
}

// checkWaiver checks that a refund is one which an approver can set aside.
func (k *Kinds) checkWaiver(ctx context.Context, t ops.Transfer, refundID string) error {
	if k.Intake == nil || t.Payment == nil {
		return action.Invalid("despite: %v", refund.ErrNotWaivable)
	}
	book, err := k.Intake.Refunds().OfRecorded(ctx, t.Payment)
	if err == nil {
		_, err = book.Waivable(ctx, refundID)
	}
	if errors.Is(err, refund.ErrNotWaivable) {
		return action.Invalid("despite: %v", err)
	}
	return err
}

// waive stops an earlier refund from counting. It returns a problem if that refund is paid or under way.
func (k *Kinds) waive(ctx context.Context, t contract.ActionTarget, refundID string) (problem string, err error) {
	if k.Intake == nil {
		return refund.ErrNotWaivable.Error(), nil
	}
	book, err := k.Intake.Refunds().Find(ctx, t.Tenant, t.TransactionID)
	if err == nil {
		err = book.Waive(ctx, refundID)
	}
	if errors.Is(err, refund.ErrNotWaivable) || errors.Is(err, refund.ErrNoLegs) {
		return err.Error(), nil
	}
	return "", err
}
