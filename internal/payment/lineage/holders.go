package lineage

import (
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

// Holder is a credit that has got some of a payment's money.
type Holder struct {
	// Lineage is that of the payment which has made the credit.
	*Lineage
	Credit *payment.Leg
	// origin is the first payment's leg that the money has come from. It is empty for that of an undone reversal or a supplement.
	origin string
}

// Parent returns the id of the payment whose money a payment has moved or given back, or "" if its money is its own. The first payment
// of that chain is the one whose [Lineage.Holders] include it.
func Parent(p *payment.Payment) string {
	switch t := p.Terms; {
	case t.PassesOn():
		return t.RefundOf
	case t.Unbooks() && payment.RailLeg(p).Side == payment.Debit:
		return t.ReturnOf
	case t.Kind == payment.KindRecovery && len(t.Refund.Followed) > 0:
		return t.Refund.Followed[0].Of.ID
	}
	return ""
}

// Holders lists the credits that still have some of the payment's money in an account. They end at a refund and at a started payment.
func (l *Lineage) Holders() []Holder {
	return slices.DeleteFunc(l.credits(), func(h Holder) bool { return !h.hasMoney() })
}

func (h Holder) hasMoney() bool { return h.holds(h.Credit) && h.Leg(h.Credit.ID).Held.IsPositive() }

// credits lists every credit that has ever had the payment's money.
func (l *Lineage) credits() (all []Holder) {
	var add func(at *Lineage, origin string)
	add = func(at *Lineage, origin string) {
		for i := range at.Payment.Legs {
			leg := payment.Credited(at.Payment, &at.Payment.Legs[i])
			if leg.Side != payment.Credit || !at.stands() {
				continue
			}
			if at == l {
				origin = leg.ID
			}
			all = append(all, Holder{Lineage: at, Credit: leg, origin: origin})
			onLeg := at.with(func(d Draw) bool { return d.Parts[leg.ID] > 0 })
			for _, next := range onLeg.Next(Assignment, Correction, Undo, Recovery) {
				add(next, origin)
			}
		}
	}
	add(l, "")
	for _, back := range slices.Concat(l.unreversed(), l.Next(Supplement)) {
		add(back, "")
	}
	return all
}

// isPayees reports whether a credit has money that was meant for the payee, and not a fee or a split.
func (h Holder) isPayees() bool {
	isShare := h.Credit.ID != payment.PayeeLeg && (h.Credit.Role == payment.RoleFee || h.Credit.Role == payment.RoleSplit)
	return h.origin == payment.PayeeLeg || h.origin == "" && !isShare
}

// Find returns the holder that an operator means by the id of one of the lineage's payments. That is the payment itself while it has
// some of the payee's money, and otherwise the only one that has. It is the zero value if there is none.
func (l *Lineage) Find(id string) (Holder, *payment.Rejection) {
	var holders []Holder
	var ids []string
	isKnown := false
	for _, h := range l.credits() {
		isRecovery := h.Payment.Terms.Kind == payment.KindRecovery // It has paid a debt, and does not stand for the money that is left.
		isKnown = isKnown || h.isPayees() && h.ID() == id && !isRecovery
		if !h.isPayees() || !h.hasMoney() {
			continue
		}
		if h.ID() == id {
			return h, nil
		}
		holders, ids = append(holders, h), append(ids, h.ID())
	}
	switch {
	case !isKnown, len(holders) == 0:
		return Holder{}, nil
	case len(holders) > 1:
		return Holder{}, reject(contract.CodeInvalidRequest, "several payments hold the money, so name one: %s", strings.Join(ids, ", "))
	}
	return holders[0], nil
}

// holder returns a credit of another payment that has had the payee's money. It reports false if there is none.
func (l *Lineage) holder(id, leg string) (Holder, bool) {
	for _, h := range l.credits() {
		if h.ID() == id && h.Credit.ID == leg && id != l.ID() {
			return h, h.isPayees() && h.holds(h.Credit)
		}
	}
	return Holder{}, false
}

// planFromHolder plans a refund whose payee's part comes from a later holder. Splits give their share as in any refund.
func (l *Lineage) planFromHolder(r Request, planned payment.Refund, policy Policy) (_ payment.Refund, rejection *payment.Rejection) {
	h, isHolder := l.holder(r.Holder, r.Leg)
	if !isHolder || l.Payment.Terms.PassesOn() {
		return planned, reject(contract.CodeNotReversible, "the payment %s holds none of the payee's money", r.Holder)
	}
	part := planned.Amount
	planned.Parts = map[string]int64{payment.PayerLeg: part.Minor}
	if h.origin != "" {
		if planned, rejection = payment.PlanRefund(l.Payment, planned, payment.WithoutCorrections(l.reserved())); rejection != nil {
			return planned, rejection
		}
		part = money.Amount{Minor: planned.Parts[h.origin], Currency: h.Credit.Amount.Currency}
		delete(planned.Parts, h.origin)
		if rejection := payment.CheckCorrected(l.Payment, planned, l.reserved()); rejection != nil {
			return planned, rejection
		}
		planned.FollowedParts = map[string]int64{h.origin: part.Minor}
	}
	switch free, paid := h.Without(r.ID).Leg(r.Leg).Free, l.Payment.Leg(payment.PayerLeg).Amount; {
	case part.Currency != free.Currency, planned.Amount.Currency != paid.Currency:
		return planned, reject(contract.CodeCurrencyMismatch, "%s was paid, and the payment %s holds %s", paid.Currency, h.ID(), free.Currency)
	case !part.IsPositive(), part.Minor > free.Minor:
		return planned, reject(contract.CodeLimitExceeded, "the payment %s has only %s left", h.ID(), free)
	}
	planned.Followed = []payment.Holding{payment.HoldingOf(h.Payment, h.Credit, part.Minor)}
	return planned, l.CheckUnbooked(policy, planned)
}

// Debits lists the accounts that a planned refund or reversal debits, each as the credit that it takes back. The positions of an exchange
// are left out.
func (l *Lineage) Debits(planned payment.Refund) (debits []payment.Leg) {
	for _, leg := range l.Payment.Legs {
		leg.Amount.Minor = planned.Parts[leg.ID]
		if leg.Side == payment.Credit && leg.Role != payment.RoleExchange && leg.Amount.IsPositive() {
			debits = append(debits, leg)
		}
	}
	for _, holding := range planned.Followed {
		leg := payment.AccountLeg(holding.Place, holding.Role, holding.Account)
		if h, isHolder := l.holder(holding.Of.ID, holding.Leg); isHolder {
			leg.Name = h.Credit.Name
		}
		leg.Amount = holding.Amount
		debits = append(debits, leg)
	}
	return debits
}

// HolderAt returns a payee's credit that has some of the payment's money in an account, including what has come back of its refunds.
func (l *Lineage) HolderAt(tenant, account string) (Holder, bool) {
	for _, from := range append([]*Lineage{l}, l.CameBack()...) {
		for _, h := range from.Holders() {
			isThere := h.Credit.ID == payment.PayeeLeg && h.Credit.Tenant == tenant && h.Credit.Account == account
			if isThere && h.Leg(h.Credit.ID).Free.IsPositive() {
				return h, true
			}
		}
	}
	return Holder{}, false
}
