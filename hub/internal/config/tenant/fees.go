package tenant

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/payhub/payhub/flows/contract/money"
)

// Fees are a tenant's rules for fees.
type Fees struct {
	// Accounts maps currencies to the accounts that fees are credited to, e.g. USD: fees-usd. Other currencies use hooks.payer.feeAccount.
	Accounts map[string]string `koanf:"accounts"`
	// Rounding rounds a fee to its currency's minor unit: half-up (the default), half-even, up or down.
	Rounding money.Rounding `koanf:"rounding"`
	// Refundable lets a refund that another tenant makes with returnFees debit this tenant's fee accounts.
	Refundable bool `koanf:"refundable"`
	// RefundableByLimitedKeys lets a key that is limited to accounts refund with returnFees, which debits the tenant's fee accounts.
	RefundableByLimitedKeys bool `koanf:"refundableByLimitedKeys"`
	// MaxPercent rejects a payment whose fees exceed this share of its amount, from 1 to 100. 0 is 25.
	MaxPercent int `koanf:"maxPercent"`
	// MaxFlat maps currencies to a bound that applies where it is higher than that of maxPercent; 100 minor units by default.
	MaxFlat map[string]string `koanf:"maxFlat"`
}

const defaultMaxFeePercent = 25

// Bound returns the bound of the fees of one payment in a currency.
func (f Fees) Bound(currency string) money.FeeBound {
	// A hundred minor units are a usual flat fee in some currencies, and little money in any.
	defaultFlat := money.Amount{Minor: 100, Currency: money.Currency(currency)}.Decimal()
	return money.FeeBound{Percent: cmp.Or(f.MaxPercent, defaultMaxFeePercent), Flat: cmp.Or(f.MaxFlat[currency], defaultFlat)}
}

// FeeAccount is the account that the tenant's fees in a currency are credited to; empty if it has none.
func (t Tenant) FeeAccount(currency string) string {
	return cmp.Or(t.Fees.Accounts[currency], t.Hooks.Payer.FeeAccount)
}

// FeeAccounts lists the accounts that get the tenant's fees. An unset one is empty.
func (t Tenant) FeeAccounts() []string {
	accounts := slices.AppendSeq([]string{t.Hooks.Payer.FeeAccount}, maps.Values(t.Fees.Accounts))
	for _, entry := range slices.Concat(t.Hooks.Payer.Fees, t.Hooks.Payee.Fees) {
		accounts = slices.AppendSeq(accounts, maps.Values(entry.Accounts))
	}
	return accounts
}

// IsFeeAccount reports whether an account gets any of the tenant's fees.
func (t Tenant) IsFeeAccount(account string) bool { return slices.Contains(t.FeeAccounts(), account) }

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
		return fmt.Errorf("fees.maxPercent is %d: use 1 to 100", f.MaxPercent)
	}
	for _, currency := range slices.Sorted(maps.Keys(f.MaxFlat)) {
		if _, err := money.Parse(f.MaxFlat[currency], currency); err != nil {
			return fmt.Errorf("fees.maxFlat.%s: %w", currency, err)
		}
	}
	return nil
}
