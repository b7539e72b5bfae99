package observer

import (
	"cmp"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// Fees are the payee's quoted fee, and what the payer's account system has charged with the booking.
func (p *Payment) Fees() (fees []payment.Fee) {
	if fee := p.Reported.Quote.Fee; fee.Value != "" {
		fees = append(fees, payment.Fee{Bearer: p.Terms.FeeBearer(), Amount: fee})
	}
	booking := p.Reported.Book
	if intent := p.Intent(contract.OpBook); intent != nil {
		booking = intent.Result
	}
	if charge := cmp.Or(p.LateCharge, booking.Charge); charge.Value != "" {
		fees = append(fees, payment.Fee{Bearer: "PAYER", Amount: charge})
	}
	if fee := p.Reported.HookFee.Fee; fee.Value != "" {
		fees = append(fees, payment.Fee{Bearer: "PAYER", Amount: fee})
	}
	return fees
}

// LateCharge reads the account system's charge from the variables of a flow that settles a late success.
func LateCharge(settlement []byte) contract.Amount {
	var steps contract.Steps
	decode(settlement, &steps)
	return steps.Book.Charge
}

// OperationReferences are what the account systems and schemes call the payment's operations.
func (p *Payment) OperationReferences() (references []payment.Reference) {
	steps := p.Steps()
	for _, r := range []payment.Reference{
		{Operation: contract.OpQuote, Reference: steps.Quote.Reference},
		{Operation: contract.OpHold, Reference: steps.Hold.Reference},
		{Operation: contract.OpCredit, Reference: steps.Credit.Reference},
		{Operation: contract.OpBook, Reference: steps.Book.Reference},
		{Operation: contract.OpRelease, Reference: steps.Release.Reference},
	} {
		if r.Reference != "" {
			references = append(references, r)
		}
	}
	return references
}
