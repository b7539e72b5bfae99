package config

// Fees are a tenant's rules for fees.
type Fees struct {
	// Accounts maps currencies to the accounts that fees are credited to, e.g. USD: fees-usd. Other currencies use hooks.payer.feeAccount.
	Accounts map[string]string `koanf:"accounts"`
	// Rounding rounds a fee to its currency's minor unit: half-up (the default), half-even, up or down.
	Rounding string `koanf:"rounding"`
	// Refundable lets a refund that another tenant makes with returnFees debit this tenant's fee accounts.
	Refundable bool `koanf:"refundable"`
	// RefundableByLimitedKeys lets a key that is limited to accounts refund with returnFees, which debits the tenant's fee accounts.
	RefundableByLimitedKeys bool `koanf:"refundableByLimitedKeys"`
	// MaxPercent rejects a payment whose fees exceed this share of its amount, from 1 to 100. 0 is 25.
	MaxPercent int `koanf:"maxPercent"`
	// MaxFlat maps currencies to a bound that applies where it is higher than that of maxPercent, e.g. USD: "5.00".
	MaxFlat map[string]string `koanf:"maxFlat"`
}

// Checks are a tenant's guards against mistakes in flows and hooks.
type Checks struct {
	// ExchangeRates bound the rates of the exchanges that flows add. Any other exchange is rejected.
	ExchangeRates []RateBand `koanf:"exchangeRates"`
}

// RateBand bounds the rate between two currencies.
type RateBand struct {
	// From is the payer's currency.
	From string `koanf:"from" identity:"true"`
	// To is the payee's currency.
	To string `koanf:"to" identity:"true"`
	// Min is the least that one unit of the payer's currency buys, e.g. "120".
	Min string `koanf:"min"`
	// Max is the most that it buys, e.g. "140".
	Max string `koanf:"max"`
}
