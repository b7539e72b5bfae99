package observer

import (
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// aroundLegs lets flows without legs, such as those of requests and refunds, read the terms and the status of a payment with legs.
// It has no intents and no results, so that none of their mechanisms acts on it.
func aroundLegs(p *payment.Payment) *Payment {
	t := p.Terms
	return &Payment{Legs: p, Ended: p.History.Final != "", Terms: Terms{
		TransactionID: t.TransactionID, Tenant: t.Tenant, PayeeTenant: t.PayeeTenant, Payer: t.Payer, Payee: t.Payee, Amount: t.Amount,
		CorrelationID: t.CorrelationID, RefundOf: t.RefundOf,
	}}
}

func (p *Payment) legAccount(id string) contract.LookupResult {
	l := p.Legs.Leg(id)
	if l == nil {
		return contract.LookupResult{}
	}
	return contract.LookupResult{Account: l.Account, Name: l.Name}
}
