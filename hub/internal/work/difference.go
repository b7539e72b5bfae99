package work

import (
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/ops"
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
	case !surplus.IsPositive():
		return []Candidate{
			post(id, "Charge the customer the difference", Body{"break": c.ID}, correctRoute, m.instance),
			post(id+":owed", "Have the customer owe the difference", Body{"break": c.ID, "owed": true}, correctRoute, m.instance),
		}
	case o.Kind == payment.Collect:
		return []Candidate{post(id, "Credit the customer the difference", Body{"break": c.ID}, correctRoute, m.instance)}
	case surplus.Minor > m.Supplemented(m.Payment).Leg(o.Leg).Amount.Minor-payment.Returned(m.Payment).Minor:
		return nil
	}
	body := Body{"returnId": payment.ShortfallID(o, surplus), "amount": surplus.Decimal()}
	return []Candidate{post(id, "Give the payer back what the rail has not paid", body, returnRoute, m.instance)}
}
