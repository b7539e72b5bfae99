package tenant

import "github.com/payhub/payhub/flows/contract"

// Grant lets a process start payments. One with a name is for a payment's flow, a committed hook or an agreement, and has From, To and
// Most. One without is for any other process, and has Version, Payer and Payees.
type Grant struct {
	// Name is what the process gives as request.grant.
	Name string `koanf:"name" yaml:"name" identity:"true"`
	// From is the end that pays: {account: ID}, payer, payee, or an account that an attribute names, such as payer.creditLine.
	// In an agreement it is {account: ID} or holder.
	From GrantEnd `koanf:"from" yaml:"from"`
	// To is the end that is paid: payer, payee, or an account that an attribute names, such as payer.savings.
	// In an agreement it is {account: ID}, holder or counterparty.
	To GrantEnd `koanf:"to" yaml:"to"`
	// Most bounds what is started under the grant for one payment, or each start of an agreement, in the currency of the limit.
	Most string `koanf:"most" yaml:"most"`
	// Process is its id.
	Process string `koanf:"process" yaml:"process" identity:"true"`
	// Version is its version number or version tag. Any other version gets an incident.
	Version string `koanf:"version" yaml:"version"`
	// Payer is the id of the account that pays.
	Payer string `koanf:"payer" yaml:"payer"`
	// Payees are the only parties that it may pay.
	Payees []GrantedPayee `koanf:"payees" yaml:"payees"`
	// Limit bounds what the process pays from the account, or a named grant from one account to another. It needs an amount.
	// That of an agreement's grant counts for each holder.
	Limit PayerLimit `koanf:"limit" yaml:"limit"`
}

// IsOfAgreement reports whether an end of the grant is a party of an agreement.
func (g Grant) IsOfAgreement() bool {
	return isAgreementParty(g.From.Party) || isAgreementParty(g.To.Party)
}

func isAgreementParty(end string) bool {
	return end == contract.VarHolder || end == contract.VarCounterparty
}

// GrantedPayee is a party that a grant may pay. A start must name it with the same fields.
type GrantedPayee struct {
	// Type is that of the identifier, such as MSISDN or ACCOUNT_ID.
	Type string `koanf:"type" yaml:"type"`
	// ID is the identifier.
	ID string `koanf:"id" yaml:"id" identity:"true"`
	// SubID is its sub-identifier, if it has one.
	SubID string `koanf:"subId" yaml:"subId"`
	// Institution is its tenant, rail or DFSP. Without one, the tenant's routes choose.
	Institution string `koanf:"institution" yaml:"institution"`
	// BankCode identifies its bank on a rail.
	BankCode string `koanf:"bankCode" yaml:"bankCode"`
}

// GrantEnd is one side of a named grant.
type GrantEnd struct {
	// Account is the id of a fixed account. Outside an agreement, only from may have one.
	Account string `koanf:"account" yaml:"account"`
	// Party is holder, counterparty, or payer or payee with an optional attribute. It is usually a plain string, without this key.
	Party string `koanf:"party" yaml:"party"`
}

// PayerLimit bounds the payments from one account in a calendar period of reconciliation.timeZone.
type PayerLimit struct {
	// Period is hour, day, week or month. A named grant may also have ever, with a count of at most 1000.
	Period string `koanf:"period"`
	// Count is the most payments; 0 is no bound.
	Count int `koanf:"count"`
	// Amount is the most that they add up to, without fees; empty is no bound.
	Amount string `koanf:"amount"`
	// Currency is required with amount. The limit then applies only to payments in it.
	Currency string `koanf:"currency"`
	// Attribute, such as tier, restricts the limit to the accounts in which it has Value. An account whose value is missing, or is that
	// of no limit, gets all limits on the attribute.
	Attribute string `koanf:"attribute"`
	// Value is required with attribute.
	Value string `koanf:"value"`
}
