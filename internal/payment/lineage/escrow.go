package lineage

import (
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

// InEscrow lists the credits by which a payment has put money into escrow.
func InEscrow(p *payment.Payment) []*payment.Leg {
	return standingLegs(p, func(l *payment.Leg) bool { return l.Escrow && payment.IsHolding(p, l) })
}

// LeftInEscrow is [InEscrow] once the payment's flow has ended, and so will pass on no more. Until then it lists none.
func LeftInEscrow(p *payment.Payment) []*payment.Leg {
	if !p.Flow.Ended {
		return nil
	}
	return InEscrow(p)
}

// Stranded is money in an escrow account that only an operator can still move.
type Stranded struct {
	Credit *payment.Leg
	Amount money.Amount
}

// Stranded lists what no payment has taken, or is taking, from the credits of [LeftInEscrow].
func (l *Lineage) Stranded() (all []Stranded) {
	for _, credit := range LeftInEscrow(l.Payment) {
		if free := l.Leg(credit.ID).Free; free.IsPositive() && l.holds(credit) {
			all = append(all, Stranded{Credit: credit, Amount: free})
		}
	}
	return all
}

// leavesEscrow reports whether a draw is a payment that the flow has started from a credit to escrow.
func (l *Lineage) leavesEscrow(d Draw) bool { return d.Kind == Start && l.Payment.Leg(d.Leg).Escrow }
