package config

// Grant lets a process that is no payment's flow, such as a standing order, start payments.
type Grant struct {
	// Process is its id.
	Process string `koanf:"process" yaml:"process"`
	// Version is its version number or version tag. Any other version gets an incident.
	Version string `koanf:"version" yaml:"version"`
	// Payer is the id of the account that pays.
	Payer string `koanf:"payer" yaml:"payer"`
	// Payees are the only parties that it may pay.
	Payees []GrantedPayee `koanf:"payees" yaml:"payees"`
	// Limit bounds what all versions of the process pay from the account. It needs an amount.
	Limit PayerLimit `koanf:"limit" yaml:"limit"`
}

// GrantedPayee is a party that a grant may pay. A start must name it with the same fields.
type GrantedPayee struct {
	// Type is that of the identifier, such as MSISDN or ACCOUNT_ID.
	Type string `koanf:"type" yaml:"type"`
	// ID is the identifier.
	ID string `koanf:"id" yaml:"id"`
	// SubID is its sub-identifier, if it has one.
	SubID string `koanf:"subId" yaml:"subId"`
	// Institution is its tenant, rail or DFSP. Without one, the tenant's routes choose.
	Institution string `koanf:"institution" yaml:"institution"`
	// BankCode identifies its bank on a rail.
	BankCode string `koanf:"bankCode" yaml:"bankCode"`
}
