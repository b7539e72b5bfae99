package tenant

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// Fees are a tenant's rules for fees.
type Fees struct {
	// Accounts are the accounts that fees are credited to, by currency.
	Accounts map[string]string
	Rounding money.Rounding
	// Refundable lets a refund that another tenant makes return them.
	Refundable bool
	// RefundableByLimitedKeys lets a key that is limited to accounts return them.
	RefundableByLimitedKeys bool
	// MaxPercent and MaxFlat bound the fees of one payment: they may reach that share of its amount, or the flat amount of its currency.
	MaxPercent int
	MaxFlat    map[string]string
}

// Max returns the most that the fees of a payment may add up to; the zero value if there is no bound.
func (f Fees) Max(paid contract.Amount) money.Amount {
	amount, err := money.Parse(paid.Value, paid.Currency)
	flat, hasFlat := f.MaxFlat[paid.Currency]
	if err != nil || f.MaxPercent == 0 && !hasFlat {
		return money.Amount{}
	}
	percent := int64(f.MaxPercent)
	amount.Minor = amount.Minor/100*percent + (amount.Minor%100*percent+99)/100 // rounds up, and cannot overflow
	if least, err := money.Parse(flat, paid.Currency); err == nil {
		amount.Minor = max(amount.Minor, least.Minor)
	}
	return amount
}

// FeeAccount is the account that the tenant's fees in a currency are credited to; empty if it has none.
func (t Tenant) FeeAccount(currency string) string {
	return cmp.Or(t.Fees.Accounts[currency], t.Hooks.Payer.FeeAccount)
}

func (f Fees) check() error {
	if !f.Rounding.Valid() {
		return fmt.Errorf("fees.rounding is %q: use half-up, half-even, up or down", f.Rounding)
	}
	for _, currency := range slices.Sorted(maps.Keys(f.Accounts)) {
		if _, err := money.ParseCurrency(currency); err != nil {
			return fmt.Errorf("fees.accounts: %w", err)
		}
	}
	if f.MaxPercent < 0 || f.MaxPercent > 100 {
		return fmt.Errorf("fees.maxPercent is %d: use 1 to 100, or 0 for no bound", f.MaxPercent)
	}
	for _, currency := range slices.Sorted(maps.Keys(f.MaxFlat)) {
		if _, err := money.Parse(f.MaxFlat[currency], currency); err != nil {
			return fmt.Errorf("fees.maxFlat.%s: %w", currency, err)
		}
	}
	return nil
}
