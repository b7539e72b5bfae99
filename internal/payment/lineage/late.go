package lineage

import (
	"maps"
	"slices"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

// Lack is what other draws have taken from a credit that was to pay a late refund or start.
type Lack struct {
	Amount money.Amount
	// MovedTo are the holders to which assignments and corrections have moved that credit's money.
	MovedTo []Holder
}

// Exceeds reports whether a refund that has succeeded late no longer fits beside the other draws.
func (l *Lineage) Exceeds(late payment.Refund) bool {
	if lacks := len(l.Lacking(late)) > 0; lacks || len(late.Followed) > 0 {
		return lacks
	}
	// The money of a refund from a later holder counts already, with the correction that has taken it there.
	others := l.Without(late.TransactionID).with(func(d Draw) bool { return !d.refundsFromHolder() })
	return payment.Exceeds(l.Payment, append(others.reserved(), late))
}

// Lacking returns what the accounts of a late refund or start no longer have, by the ids of its debits.
func (l *Lineage) Lacking(late payment.Refund) map[string]Lack {
	all := map[string]Lack{}
	for _, leg := range l.Payment.Legs {
		if leg.Side != payment.Credit {
			continue
		}
		lack := l.lackOf(leg.ID, late.Parts[leg.ID], late)
		// A customer pays for all refunds from its own credit, so it lacks only what corrections have taken. The holder of a split
		// has ordered no refund, so it never gives more than it has got.
		paysForAll := leg.Role != payment.RoleSuspense && leg.Role != payment.RoleSplit && !leg.Escrow
		if paysForAll && !late.ByFlow {
			uncorrected := l.with(func(d Draw) bool { return d.Kind == Correction }).Leg(leg.ID).Free
			lack.Amount.Minor = min(lack.Amount.Minor, leg.Amount.Minor-uncorrected.Minor)
		}
		all[late.DebitOf(l.Payment, leg.ID)] = lack
	}
	for _, holding := range late.Followed { // A refund has one at most, which stands in its payee's place.
		all[payment.PayerLeg] = Lack{Amount: holding.Amount}
		if h, isHolder := l.holder(holding.Of.ID, holding.Leg); isHolder {
			all[payment.PayerLeg] = h.lackOf(holding.Leg, holding.Amount.Minor, late)
		}
	}
	maps.DeleteFunc(all, func(_ string, lack Lack) bool { return !lack.Amount.IsPositive() })
	return all
}

func (l *Lineage) lackOf(credit string, needed int64, late payment.Refund) Lack {
	amount := l.Without(late.TransactionID).Leg(credit).Free
	amount.Minor = needed - amount.Minor
	isUnrelated := func(h Holder) bool { return h.Lineage == l || h.origin != credit || !h.Payment.Terms.PassesOn() }
	return Lack{Amount: amount, MovedTo: slices.DeleteFunc(l.Holders(), isUnrelated)}
}

// covered returns the reservation of a draw without what the tenant has paid in place of its accounts.
func (d Draw) covered(original *payment.Payment) payment.Refund {
	r, p := d.Refund, d.Lineage.Payment
	if !payment.IsUncovered(p) {
		return r
	}
	r.Parts = maps.Clone(r.Parts)
	for _, leg := range original.Legs {
		untaken := min(payment.Uncovered(p, r.DebitOf(original, leg.ID)), r.Parts[leg.ID])
		if untaken == 0 {
			continue
		}
		r.Parts[leg.ID] -= untaken
		if leg.Amount.Currency == r.Amount.Currency {
			r.Amount.Minor -= untaken
		}
	}
	return r
}
