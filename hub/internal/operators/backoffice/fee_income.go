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
	for _, l := range feeLines(t) {
		if tenant != "" && l.Tenant != tenant {
			continue
		}
		fee, err := money.Parse(l.Amount.Value, l.Amount.Currency)
		if err != nil { // A released flow has recorded no such amount.
			continue
		}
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

// feeLines returns the movements of a payment on fee accounts.
func feeLines(t *ops.Transfer) []payment.Line {
	if t.Payment != nil {
		return slices.DeleteFunc(slices.Clone(t.Details.Legs), func(l payment.Line) bool { return l.Role != payment.RoleFee || l.InJournal() })
	}
	// A released flow records the sum of the hook's fee and the account system's charge. The charge is no income in the journal.
	payer, place := t.Details.Payer, payment.Place{Tenant: t.Tenant}
	lines := []payment.Line{{Place: place, Side: payment.Credit, Amount: contract.Amount{Value: payer.Fee, Currency: payer.FeeCurrency}}}
	for _, m := range t.Details.Movements {
		if m.Operation == contract.OpBook {
			lines = append(lines, payment.Line{Place: place, Side: payment.Debit, Amount: m.Charge})
		}
	}
	return lines
}
