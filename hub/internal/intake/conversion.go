package intake

import (
	"cmp"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/tenant"
	"github.com/payhub/payhub/internal/payment"
)

const defaultAgreeTime = 5 * time.Minute

// withConversion makes a payout buy its amount with another currency, at a cost that the payer has to confirm.
func withConversion(terms payment.Terms, owner tenant.Tenant, from string) payment.Terms {
	terms.Conversion = payment.Conversion{From: money.Currency(from), MaxFeePercent: owner.Fees.MaxPercent}
	terms.ConfirmMillis = cmp.Or(time.Duration(owner.Times.Agree), defaultAgreeTime).Milliseconds()
	return terms
}

// maxFees returns the owner's bound. A conversion starts with that of the lowest cost.
func maxFees(terms payment.Terms, owner tenant.Tenant) money.Amount {
	if terms.Converts() {
		return owner.Fees.Max(payment.Wire(money.Amount{Minor: 1, Currency: terms.Conversion.From}))
	}
	return owner.Fees.Max(terms.Amount)
}
