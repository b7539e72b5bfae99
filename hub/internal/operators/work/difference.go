package work

import (
	"slices"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

// settleDifference gives the customer what a statement has beyond the hub, or charges it what the statement lacks. A payment that is in
// transit has no break, and so gets no such offer.
func settleDifference(m subject, c ops.BreakCase) []Candidate {
	const id = "settle-difference"
	b, o := c.Break, payment.Returnable(m.Payment)
	if o == nil || b.Item == nil || b.Amount != m.Moved().Decimal() {
		return nil
	}
	hasOtherAmount := b.Kind == ops.BreakDifferentAmount && b.Item.Direction != ""
	lacksPayout := b.Kind == ops.BreakMissingInStatement && o.Kind == payment.Payout
	surplus, err := money.ParseSigned(b.Item.Amount, b.Item.Currency)
	switch {
	case err != nil, surplus.Currency != m.Moved().Currency, !hasOtherAmount && !lacksPayout:
		return nil
	case !surplus.IsPositive() && o.Kind == payment.Collect && !oneHolderHas(m, surplus.Neg()):
		return fromEachHolder(m, o, surplus.Neg())
	case !surplus.IsPositive():
		return []Candidate{
			post(id, "Charge the customer the difference", Body{"break": c.ID}, correctRoute, m.instance),
			post(id+":owed", "Have the customer owe the difference", Body{"break": c.ID, "owed": true}, correctRoute, m.instance),
		}
	case o.Kind == payment.Collect:
		return []Candidate{ // Its account may be closed, or several may hold the money.
			post(id, "Credit the customer the difference", Body{"break": c.ID}, correctRoute, m.instance),
			post(id+":account", "Credit the difference to another account", Body{"break": c.ID, "to": "account"}, correctRoute, m.instance),
		}
	}
	payout := m.Returnable(m.Payment)
	if surplus.Minor > payout.Leg(o.Leg).Amount.Minor-payment.Returned(payout).Minor {
		return nil
	}
	body := Body{"returnId": payment.ShortfallID(o, surplus), "amount": surplus.Decimal()}
	return []Candidate{post(id, "Give the payer back what the rail has not paid", body, returnRoute, m.instance)}
}

// onlyExcess limits the offers that take the money of a recorded return back to what the return has beyond its row.
func onlyExcess(booking subject, b ops.Break, offers []Candidate) []Candidate {
	lacking, err := money.ParseSigned(b.Item.Amount, b.Item.Currency)
	if err != nil || b.Kind != ops.BreakDifferentAmount || booking.Payment.Terms.ReturnOf == "" || lacking.Minor >= 0 {
		return offers
	}
	for _, holder := range booking.Holders() {
		i := slices.IndexFunc(offers, func(c Candidate) bool { return c.ID == takeBackID(holder) })
		free := holder.Leg(holder.Credit.ID).Free
		if i >= 0 && free.Currency == lacking.Currency && free.Minor > -lacking.Minor {
			offers[i].Body["amount"] = lacking.Neg().Decimal()
		}
	}
	return offers
}

// lessens returns a filter of the undos that bring the books closer to a break's row. It takes what a payment has credited to the rail's
// position. Only the size of a row with another amount is known, so any other break accepts all.
func lessens(b ops.Break) func(toPosition int64) bool {
	surplus, err := money.ParseSigned(b.Item.Amount, b.Item.Currency)
	if err != nil || b.Kind != ops.BreakDifferentAmount || b.Item.Direction == "" {
		return everyAdjustment
	}
	return func(toPosition int64) bool { return (toPosition > 0) == surplus.IsPositive() }
}

func everyAdjustment(int64) bool { return true }

func oneHolderHas(m subject, amount money.Amount) bool {
	holder, _ := m.Find(m.ID()) // Several holders give none.
	return holder.Lineage != nil && holder.Leg(holder.Credit.ID).Free.Minor >= amount.Minor
}

// fromEachHolder takes as much of a difference as one holder has. The next run opens a break for the rest. If a flow or a refund
// has passed too much on, a reversal takes it all, and opens a receivable for what is gone.
func fromEachHolder(m subject, o *payment.Operation, difference money.Amount) (all []Candidate) {
	var free int64
	for _, holder := range m.Holders() {
		part := holder.Leg(holder.Credit.ID).Free
		free += part.Minor
		part.Minor = min(part.Minor, difference.Minor)
		c := takeBack(m, holder, "Take the difference back from one of the accounts that hold the money")
		c.Body["amount"] = part.Decimal()
		all = append(all, c)
	}
	if free >= difference.Minor {
		return all
	}
	body := Body{"returnId": payment.ShortfallID(o, difference), "amount": difference.Decimal()}
	return []Candidate{post("settle-difference", "Reverse what the rail has not brought", body, returnRoute, m.instance)}
}
