package payments

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

func parseAmount(wire contract.Amount) (money.Amount, error) {
	amount, err := money.Parse(wire.Value, wire.Currency)
	if err != nil {
		return amount, action.Invalid("amount: %v", err).Coded("amount-invalid")
	}
	return amount, nil
}

// funds are what an action knows of a payment's money. They are read once, so that all parts of an effect agree.
type funds struct {
	*lineage.Lineage
	book   *refund.Book
	policy lineage.Policy
}

// fundsOf reads the money of a payment with legs from the engine.
func (k *Kinds) fundsOf(ctx context.Context, p *payment.Payment) (f funds, err error) {
	if k.Intake == nil {
		return f, errNoTenants
	}
	if f.book, err = k.Intake.Refunds().OfRecorded(ctx, p); err == nil {
		f.Lineage, f.policy, err = f.book.Read(ctx)
	}
	return f, err
}

// WithLateReturns completes a stored payment that may have left the engine. Only the engine knows the returns that are not booked.
func (k *Kinds) WithLateReturns(ctx context.Context, p *payment.Payment) (*payment.Payment, error) {
	if k.Intake == nil || !k.Intake.Refunds().IsOld(p) {
		return p, nil
	}
	latest, err := k.Intake.Refunds().WithLateReturns(ctx, p)
	if err != nil || latest == p {
		return latest, err
	}
	return k.shown(ctx, p, latest)
}

// shown is [lineage.Lineage.Shown] for a recorded payment. It reads only if that, with its latest returns, is a returned payout.
func (k *Kinds) shown(ctx context.Context, recorded, latest *payment.Payment) (*payment.Payment, error) {
	if latest.Terms.PayeeRail == "" || !payment.Returned(latest).IsPositive() {
		return latest, nil
	}
	f, err := k.fundsOf(ctx, recorded)
	if err != nil {
		return nil, err
	}
	return f.Shown(), nil
}

// plan returns the reservation that a draw would get now, or its rejection.
func (f funds) plan(r lineage.Request) (payment.Refund, error) {
	planned, rejection := f.Plan(r, f.policy)
	if rejection == nil {
		return planned, nil
	}
	hint := hintWhereabouts
	for _, d := range f.Without(r.ID).Draws {
		if rejection.Code == contract.CodeLimitExceeded && d.Kind == lineage.Refund && d.Stage == lineage.Unconfirmed {
			hint = "a refund keeps its money until its place confirms the rejection: wait, or refund with --despite " + d.TransactionID
		}
	}
	return planned, action.Conflict(hint, "%s", rejection.Reason).With(f.misfit(r, rejection))
}

// misfit says why a draw was rejected, and what would fit.
func (f funds) misfit(r lineage.Request, rejection *payment.Rejection) contract.Fact {
	withoutFees := r
	withoutFees.Fees = false
	if _, other := f.Plan(withoutFees, f.policy); r.Fees && other == nil {
		return contract.Fact{Code: "fees-not-returnable"}
	}
	if rejection.Code != contract.CodeLimitExceeded || r.Kind == lineage.Supplement {
		return contract.Fact{Code: "cannot-move", Rejection: rejection.Code}
	}
	if most := f.Most(r, f.policy); most.IsPositive() {
		return contract.Fact{Code: "amount-too-large", Amount: payment.Wire(r.Amount), Limit: payment.Wire(most)}
	}
	return contract.Fact{Code: "nothing-left"}
}

// refundID returns the id under which a refund was requested, given that or the id of its transfer. Any other is returned as it is.
func (f funds) refundID(id string) string {
	if f.Lineage == nil {
		return id
	}
	for _, d := range f.Draws {
		if d.TransferID == id {
			return d.TransactionID
		}
	}
	return id
}

// checkDebtor is for an action that gives a payment back to its debtor. It rejects that while some of the debt is written off. It only
// warns if another account has paid, because that one may be closed by now, so that its payment cannot be undone.
func checkDebtor(e *action.Effect, l *lineage.Lineage) error {
	for _, p := range l.SettledForDebtor() {
		id := p.Terms.TransactionID
		if payment.IsWriteOff(p) {
			return action.Conflict("first run payhub payment undo "+id, "the debtor would get money that it never paid, and that is written off")
		}
		e.Warn(contract.EffectWarning{Code: "paid-by-another", TransactionID: id},
			"; the debtor also gets what another account has paid for it, unless you undo the payment %s", id)
	}
	return nil
}

// checkWaiver checks that a refund is one which an approver can set aside.
func (k *Kinds) checkWaiver(ctx context.Context, t ops.Transfer, refundID string) error {
	if k.Intake == nil || t.Payment.CheckAdjustable() != nil {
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

// addDebits adds the movements of a refund or a reversal to an effect. It names the accounts unless the payee's is the only one.
func addDebits(e *action.Effect, p *payment.Payment, debits []payment.Leg) {
	var parts []string
	for _, debit := range debits {
		e.Move(action.PartyOf(&debit), action.PartyOf(p.Leg(payment.PayerLeg)), debit.Amount)
		parts = append(parts, debit.Amount.String()+" from "+cmp.Or(journalAccounts[debit.Role], "the account "+debit.Account))
	}
	if len(debits) > 1 || debits[0].Account != p.Leg(payment.PayeeLeg).Account {
		e.Sentence += "; it takes " + strings.Join(parts, ", and ")
	}
}
