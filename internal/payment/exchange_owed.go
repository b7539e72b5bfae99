package payment

import "github.com/payhub/payhub/flows/contract/money"

// IsSoldForPayout reports whether a leg is the credit of the position account that took the payer's currency for a payout.
func IsSoldForPayout(p *Payment, l *Leg) bool {
	return l.ID == soldLeg && l.Role == RoleExchange && p.Leg(PayeeLeg).OnRail()
}

// OwedOfExchange returns what that position account owes the payer, at the original rate, for the returns that have stayed in the
// payout's currency. credits are the payments that have booked the payout's returns.
func OwedOfExchange(p *Payment, credits []*Payment) money.Amount {
	sold, bought := p.Leg(soldLeg).Amount, p.Leg(boughtLeg).Amount
	var unchanged int64
	for _, credit := range credits {
		back := credit.Leg(PayerLeg).Amount
		if !UndoesExchange(credit.Terms) && !IsVoid(credit) && back.Currency == bought.Currency {
			unchanged += back.Minor
		}
	}
	return money.Amount{Minor: scale(sold.Minor, unchanged, bought.Minor), Currency: sold.Currency}
}
