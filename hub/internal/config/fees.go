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

// Hooks are a tenant's bindings for screening, fees and limits, and notification.
type Hooks struct {
	// Payer applies to the payments of its customers.
	Payer RoleHooks `koanf:"payer"`
	// Payee applies to the payments to its customers.
	Payee RoleHooks `koanf:"payee"`
	// Flows lists the custom flows that run the hooks. A payment with a screening or fees hook is rejected in any other custom flow.
	Flows []string `koanf:"flows"`
}

// RoleHooks are the hooks of one side of a payment.
type RoleHooks struct {
	// Screening allows or rejects a payment before money is held.
	Screening Binding `koanf:"screening"`
	// Fees applies limits and sets a fee.
	Fees FeesBinding `koanf:"fees"`
	// Notification is a process that is started with a payment's outcome.
	Notification Binding `koanf:"notification"`
	// FeeAccount is the account in the payer's account system that fees are credited to.
	FeeAccount string `koanf:"feeAccount"`
}

// Binding names a process or a decision.
type Binding struct {
	// Process is the id of a BPMN process.
	Process string `koanf:"process"`
	// Decision is the id of a DMN decision.
	Decision string `koanf:"decision"`
}

// FeesBinding names the process or the decision of a fees hook.
type FeesBinding struct {
	// Process is the id of a BPMN process.
	Process string `koanf:"process"`
	// Decision is the id of a DMN decision.
	Decision string `koanf:"decision"`
	// Refunds lets the hook charge a refund too. Without it the hook can reject a refund, and its fee is not charged.
	Refunds bool `koanf:"refunds"`
}
