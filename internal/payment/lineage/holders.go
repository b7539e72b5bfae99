package lineage

import "github.com/payhub/payhub/internal/payment"

// Holder is a credit that still has some of a payment's money in an account.
type Holder struct {
	// Lineage is that of the payment which has made the credit.
	*Lineage
	Credit *payment.Leg
}

// Holders lists the payment's own credits that have money left, and those to which assignments and corrections have moved it.
func (l *Lineage) Holders() (all []Holder) {
	for _, move := range l.Moves() {
		for _, leg := range standingLegs(move.Payment, move.holds) {
			if move.Leg(leg.ID).Held.IsPositive() {
				all = append(all, Holder{Lineage: move, Credit: leg})
			}
		}
	}
	return all
}
