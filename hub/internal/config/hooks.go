package config

import (
	"maps"
	"reflect"
	"slices"
)

// Hooks are a tenant's bindings for screening, fees and limits, further payments, and notification.
type Hooks struct {
	// Payer applies to the payments of its customers.
	Payer RoleHooks `koanf:"payer"`
	// Payee applies to the payments to its customers.
	Payee RoleHooks `koanf:"payee"`
	// Flows lists the custom flows that run the hooks. A payment with a screening or fees hook is rejected in any other custom flow.
	Flows []string `koanf:"flows"`
}

// RoleHooks are the hooks of one side of a payment. Each takes one entry, or a list of at most 16.
type RoleHooks struct {
	// Screening allows or rejects a payment before money is held.
	Screening []Binding `koanf:"screening"`
	// Fees applies limits and sets fees. The payee's side has at most one entry.
	Fees []FeesBinding `koanf:"fees"`
	// Committed are processes that are started once a payment is COMMITTED, and that may use named grants.
	Committed []Binding `koanf:"committed"`
	// Notification are processes that are started with a payment's outcome.
	Notification []Binding `koanf:"notification"`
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
	// ID names the fee's leg. It is tariff by default, and payeetariff on the payee's side.
	ID string `koanf:"id"`
	// Accounts maps currencies to the accounts that this fee is credited to, in place of fees.accounts.
	Accounts map[string]string `koanf:"accounts"`
}

// hookEntries is a decode hook that reads one entry of a hook as a list.
func hookEntries(_, to reflect.Type, data any) (any, error) {
	isHook := to == reflect.TypeFor[[]Binding]() || to == reflect.TypeFor[[]FeesBinding]()
	if entry, isOne := data.(map[string]any); isOne && isHook {
		return []any{entry}, nil
	}
	return data, nil
}

// Commits reports whether a process is a committed hook of the side.
func (h RoleHooks) Commits(process string) bool {
	return slices.Contains(h.Committed, Binding{Process: process})
}

// FeeAccounts lists the accounts that get the tenant's fees. An unset one is empty.
func (t Tenant) FeeAccounts() []string {
	accounts := slices.AppendSeq([]string{t.Hooks.Payer.FeeAccount, t.Hooks.Payee.FeeAccount}, maps.Values(t.Fees.Accounts))
	for _, entry := range slices.Concat(t.Hooks.Payer.Fees, t.Hooks.Payee.Fees) {
		accounts = slices.AppendSeq(accounts, maps.Values(entry.Accounts))
	}
	return accounts
}
