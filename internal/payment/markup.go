package payment

import (
	"errors"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

const (
	// commissionLeg has what the payee's institution leaves to the tenant.
	commissionLeg = "commission"
	// centsLeg has the part of a loan's payout that its rail cannot pay.
	centsLeg = "loancents"
)

// MarkupFor returns by how much the payee's leg must change if its rail transfers another amount than the one that was asked for. It is
// false if the legs cannot take the change, because the payee's leg would then not be what the rail moves.
func MarkupFor(p *Payment, asked, transferred money.Amount) (money.Amount, bool) {
	markup, err := transferred.Sub(asked)
	if err != nil || markup.Minor == 0 {
		return money.Amount{}, err == nil
	}
	// The next rail of a route would pay the changed amount, and an exchange has fixed its own.
	fixed := len(p.Terms.Route) > 1 || p.Leg(PayerLeg).Amount.Currency != markup.Currency
	fixed = fixed || markup.IsPositive() && LeavesSuspense(p.Terms)
	return markup, !fixed && (markup.IsPositive() || p.Terms.FeeAccount != "")
}

// applyMarkup replaces the markup of the payee's leg. The payer pays an increase, and a decrease goes to the fee account, or to
// centsAccount if there is one.
func applyMarkup(p *Payment, markup money.Amount, centsAccount string) *Rejection {
	before := p.Leg(PayeeLeg).Markup
	if markup == before {
		return nil
	}
	replaced := commissionLeg
	if p.Lookups.Rounded {
		replaced = centsLeg
	}
	draft := &Payment{Legs: slices.DeleteFunc(slices.Clone(p.Legs), func(l Leg) bool { return before.Minor < 0 && l.ID == replaced })}
	payer, payee := draft.Leg(PayerLeg), draft.Leg(PayeeLeg)
	var errs [2]error
	payee.Amount, errs[0] = payee.Amount.Add(money.Amount{Minor: markup.Minor - before.Minor, Currency: payee.Amount.Currency})
	increase := max(markup.Minor, 0) - max(before.Minor, 0)
	payer.Amount, errs[1] = payer.Amount.Add(money.Amount{Minor: increase, Currency: payer.Amount.Currency})
	payee.Markup, payer.Checked = markup, false
	if markup.Minor < 0 {
		rest := Leg{
			ID: commissionLeg, Side: Credit, Role: RoleFee, Amount: markup.Neg(),
			Place: Place{Tenant: p.Terms.Owner()}, Account: p.Terms.FeeAccount,
		}
		if centsAccount != "" {
			rest.ID, rest.Account, rest.Bearer = centsLeg, centsAccount, PayeeBears
		}
		draft.Legs = append(draft.Legs, rest)
	}
	if err := errors.Join(errs[0], errs[1], validateLegs(draft.Legs)); err != nil {
		return &Rejection{Code: contract.CodeInvalidLeg, Reason: "the quote does not fit the legs: " + err.Error(), Step: contract.VarQuote}
	}
	p.Legs, p.Lookups.Rounded = draft.Legs, centsAccount != ""
	if p.Restore != nil {
		p.Restore.LegsOpen = true
	}
	return nil
}

// resumeLookup follows the hooks of a payment whose quote has waited for them.
func resumeLookup(p *Payment) {
	if p.Prepared() && !p.Leg(PayeeLeg).Checked {
		p.Draft.LookedUp = false
	}
}

// Uncollected reports whether the payer is on a rail, and its collection was never sent.
func Uncollected(p *Payment) bool {
	payer := p.Leg(PayerLeg)
	collection := p.first(payer)
	return payer.OnRail() && (collection == nil || collection.State == Void)
}
