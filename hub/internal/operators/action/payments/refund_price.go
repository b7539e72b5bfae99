package payments

import (
	"context"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/payment"
)

// priceRefund says what becomes of the payment's fees, what the refund itself costs, and whether each account can pay its part.
func (k *Kinds) priceRefund(ctx context.Context, a contract.OperatorAction, e *action.Effect) error {
	if a.Targets[0].Instance == 0 || e.Obstacle != "" || k.Client == nil {
		return nil
	}
	t, err := OfInstance(ctx, k.Store, a.Targets[0].Instance)
	if err != nil || k.checkAdjustable(t) != nil { // It has no lineage, so the refund's flow makes its own plan.
		return err
	}
	f, err := k.fundsOf(ctx, t.Payment)
	if err != nil {
		return err
	}
	wanted, err := wantedRefund(a, t)
	if err != nil {
		return err
	}
	planned, err := f.plan(wanted)
	if err != nil {
		return err
	}
	noteFees(e, f, planned)
	legs := payment.RefundTerms(f.Payment, planned).Legs
	if err := k.chargeRefund(ctx, e, f.Payment, planned, &legs[0]); err != nil {
		return err
	}
	for i := range legs {
		if legs[i].Tenant == a.Targets[0].Tenant { // The state of another tenant's account is not the caller's to know.
			k.checkDebit(ctx, e, &legs[i])
		}
	}
	return nil
}

// noteFees says what a refund does with each fee of its payment.
func noteFees(e *action.Effect, f funds, planned payment.Refund) {
	for _, l := range f.Payment.Legs {
		if l.Bearer == "" || !f.Leg(l.ID).Held.IsPositive() {
			continue
		}
		switch fee := payment.Wire(l.Amount); {
		case planned.Fees && l.Bearer == payment.PayerBears:
			e.Note(contract.Fact{Code: "payers-fee-returned", Fee: fee})
		case planned.Fees:
			e.Note(contract.Fact{Code: "payees-fee-returned", Fee: fee})
		case l.Bearer == payment.PayerBears:
			e.Note(contract.Fact{Code: "payers-fee-kept", Fee: fee})
		default:
			e.Note(contract.Fact{Code: "payees-fee-kept", Fee: fee})
		}
	}
}

// chargeRefund adds the refund's own fees to the effect, and to the debit of the account that makes it.
func (k *Kinds) chargeRefund(ctx context.Context, e *action.Effect, p *payment.Payment, planned payment.Refund, debit *payment.Leg) error {
	pricer := intake.Pricer{Orders: k.Intake, Evaluate: hooks.EvaluateAt(k.Client)}
	if system, known := k.Systems(debit.Tenant); known {
		lookup, cancel := context.WithTimeout(ctx, lookupTimeout)
		defer cancel()
		pricer.Payer = k.Intake.CustomerAt(lookup, debit.Tenant, system, ams.Party{Account: ams.Account(debit.Account), Name: debit.Name})
	}
	price, err := pricer.Refund(ctx, p, planned)
	if err != nil {
		return err
	}
	for _, fee := range price.Fees {
		switch {
		case !fee.Amount.IsPositive():
		case price.IsBound:
			e.Note(contract.Fact{Code: "refund-fee-unknown", Limit: payment.Wire(fee.Amount)})
		case !fee.ByPayee:
			to := contract.EffectParty{Role: string(payment.RoleFee), Tenant: debit.Tenant, Account: fee.Account}
			e.Charge(action.PartyOf(debit), to, fee.Amount)
			debit.Amount.Minor += fee.Amount.Minor
		}
	}
	if deducted := price.Deducted(); deducted.IsPositive() {
		e.Note(contract.Fact{Code: "payees-charged", Fee: payment.Wire(deducted)})
	}
	return nil
}

// checkDebit notes the balance of an account that a refund debits, or the rejection that it would give.
func (k *Kinds) checkDebit(ctx context.Context, e *action.Effect, l *payment.Leg) {
	isPosting := !l.OnRail() && l.Reverses == "" && l.Role != payment.RoleExchange && l.Amount.IsPositive()
	if !isPosting || l.Side != payment.Debit {
		return
	}
	s, err := k.describeSide(ctx, l, ams.DirectionDebit, l.Amount)
	if err != nil {
		e.Note(contract.Fact{Code: "funds-unchecked", Account: l.Account, Holder: l.Name})
		return
	}
	s.addTo(e)
}
