package backoffice

import (
	"maps"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

// feeIncome returns what a payment has added to the fee accounts of a tenant, or of all if that is empty. It includes the fees of both
// bearers, and is negative for a fee that was given back. Amounts in several currencies are separated by spaces.
func feeIncome(t *ops.Transfer, tenant string) (amount, currency string) {
	if t.State != string(contract.Committed) {
		return "", ""
	}
	sums := map[money.Currency]int64{}
	for _, l := range t.Payment.Legs {
		if l.Role != payment.RoleFee || l.InJournal() || tenant != "" && l.Tenant != tenant {
			continue
		}
		fee := l.Amount
		if l.Side == payment.Debit {
			fee = fee.Neg()
		}
		sums[fee.Currency] += fee.Minor
	}
	var amounts, currencies []string
	for _, c := range slices.Sorted(maps.Keys(sums)) {
		amounts = append(amounts, money.Amount{Minor: sums[c], Currency: c}.Decimal())
		currencies = append(currencies, string(c))
	}
	return strings.Join(amounts, " "), strings.Join(currencies, " ")
}
