package payment

import "github.com/payhub/payhub/flows/contract/money"

// PayersFees adds up the fees that the payer of a payment with legs pays on top of its amount.
func PayersFees(p *Payment) money.Amount {
	sum := money.Amount{Currency: p.Leg(PayerLeg).Amount.Currency}
	for _, l := range p.side(Credit) {
		if l.Bearer == PayerBears && l.Amount.Currency == sum.Currency {
			sum.Minor += l.Amount.Minor
		}
	}
	return sum
}
