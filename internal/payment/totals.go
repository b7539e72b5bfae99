package payment

import (
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// FeeOf adds up the fees of one bearer. It is the zero value if there is none.
func FeeOf(p *Payment, bearer Bearer) contract.Amount {
	var amounts []contract.Amount
	for _, fee := range p.Fees() {
		if fee.Bearer == string(bearer) {
			amounts = append(amounts, fee.Amount)
		}
	}
	return Total(amounts...)
}

// DebitOf is what a payment costs its payer: the payer's leg, which includes the payer's fees, and the charge of its account system.
func DebitOf(p *Payment) contract.Amount {
	payer := p.Leg(PayerLeg)
	if payer == nil {
		return contract.Amount{}
	}
	if charge := p.payersCharge(); charge.IsPositive() {
		return Total(Wire(payer.Amount), Wire(charge))
	}
	return Wire(payer.Amount)
}

// Total adds up amounts, and skips empty ones. It is the zero value if they have no sum, for example because their currencies differ.
func Total(amounts ...contract.Amount) contract.Amount {
	var total contract.Amount
	for _, amount := range amounts {
		if amount.Value == "" {
			continue
		}
		if total.Value == "" {
			total = amount
			continue
		}
		a, errA := money.ParseSigned(total.Value, total.Currency)
		b, errB := money.ParseSigned(amount.Value, amount.Currency)
		sum, err := a.Add(b)
		if errA != nil || errB != nil || err != nil {
			return contract.Amount{}
		}
		total = Wire(sum)
	}
	return total
}
