package tenant

import "time"

// Reconciliation configures the comparison of a tenant's payments with its books.
type Reconciliation struct {
	// TimeZone is that of its business days, such as Africa/Nairobi; the default is accountSystem.timeZone, or UTC.
	TimeZone string `koanf:"timeZone"`
	// Daily is the time of day at which the previous day is reconciled. By default it is 02:00, from the tenant's first payment on.
	Daily string `koanf:"daily"`
	// AccountCodes maps accounts of the day's journal, such as rail:mpesa or provider-charges:mpesa, to those of your general ledger.
	AccountCodes map[string]string `koanf:"accountCodes"`
	// AccountRules post some of a provider's charges and transfers, such as tax or interest, to ledger accounts of their own.
	AccountRules []AccountRule `koanf:"accountRules"`
	// MaxExplained bounds the rows of a statement that their type alone explains. What it does not list is a break.
	MaxExplained MaxExplained `koanf:"maxExplained"`
	// MaxExplainedPerDay bounds the sum of those rows for one day and rail. By default maxExplained bounds the sum too.
	MaxExplainedPerDay MaxExplained `koanf:"maxExplainedPerDay"`
}

// validate checks the settings of a tenant.
func (r Reconciliation) validate(reject rejecter) {
	r.MaxExplained.validate("maxExplained", reject)
	r.MaxExplainedPerDay.validate("maxExplainedPerDay", reject)
	if _, err := time.LoadLocation(r.TimeZone); err != nil {
		reject("reconciliation.timeZone is %q: must be a time zone such as Africa/Nairobi", r.TimeZone)
	}
	if at, err := time.Parse("15:04", r.Daily); r.Daily != "" && (err != nil || at.Format("15:04") != r.Daily) {
		reject(`reconciliation.daily is %q: must be a time of day such as "02:00"`, r.Daily)
	}
}
