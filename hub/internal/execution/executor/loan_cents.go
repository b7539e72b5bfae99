package executor

import (
	"cmp"
	"context"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

// roundDisbursement rounds a loan's payout down to the unit of its rail, if the tenant has an account for the rest. A loan pays exactly
// its net amount, so its caller cannot choose one that the rail accepts.
func roundDisbursement(ctx context.Context, d *delivery, lookup *payment.Lookup) error {
	payer, payee := d.payment.Leg(payment.PayerLeg), d.payment.Leg(payment.PayeeLeg)
	found, lookedUp := lookup.Legs[payment.PayeeLeg]
	if d.LoanCents == nil || !lookedUp || found.Rejected || !paysOnRailInOwnCurrency(d.payment) {
		return nil
	}
	_, payerResponded := lookup.Legs[payment.PayerLeg]
	payerKnown := payerResponded || payer.Checked
	if payerKnown && !hasDisbursement(d.payment, lookup) {
		return nil
	}
	account, err := d.LoanCents(ctx, d.payment.Terms.Owner(), payee.Amount.Currency)
	if account == "" {
		return err
	}
	unit, err := payoutUnit(ctx, d, cmp.Or(found.Rail, payee.Rail))
	if !unit.IsPositive() {
		return err
	}
	asked := payee.Amount.Minor - payee.Markup.Minor
	switch cents := asked % unit.Minor; {
	case cents == 0, cents == asked: // Nothing would be left to pay in the second case.
		return nil
	case payerKnown:
		found.Markup, found.CentsAccount = money.Amount{Minor: -cents, Currency: unit.Currency}, account
		found.Deferred = found.Markup != payee.Markup && lookup.Rejection == nil // The rail quotes its charge for the new amount.
	default:
		found.Markup, found.Deferred = payee.Markup, true
	}
	lookup.Legs[payment.PayeeLeg] = found
	return nil
}

func paysOnRailInOwnCurrency(p *payment.Payment) bool {
	payee := p.Leg(payment.PayeeLeg)
	return payee.OnRail() && payee.Amount.Currency == p.Leg(payment.PayerLeg).Amount.Currency
}

// payoutUnit returns the unit in which a rail pays the payee; the zero value if it declares none, or quotes the amount itself.
func payoutUnit(ctx context.Context, d *delivery, railID string) (money.Amount, error) {
	payee := d.payment.Leg(payment.PayeeLeg)
	r, _ := d.Rails(payment.Place{Tenant: payee.Tenant, Rail: railID})
	declarer, declares := r.(rail.RuleDeclarer)
	if !declares {
		return money.Amount{}, nil
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	if can, err := r.Capabilities(ctx); err != nil || can.Quotes {
		return money.Amount{}, err
	}
	rules, err := declarer.Rules(ctx)
	for _, allowed := range rules[rail.Payout].Amounts {
		if allowed.Currency == string(payee.Amount.Currency) && allowed.Unit != "" {
			return money.Parse(allowed.Unit, allowed.Currency)
		}
	}
	return money.Amount{}, err
}
