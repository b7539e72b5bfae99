package tenant

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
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
	Screening contract.Entries[Binding] `koanf:"screening"`
	// Fees applies limits and sets fees. The payee's side has at most one entry.
	Fees contract.Entries[FeesBinding] `koanf:"fees"`
	// Committed are processes that are started once a payment is COMMITTED, and that may use named grants.
	Committed contract.Entries[Binding] `koanf:"committed"`
	// Notification are processes that are started with a payment's outcome.
	Notification contract.Entries[Binding] `koanf:"notification"`
	// FeeAccount is the account in the payer's account system that fees are credited to.
	FeeAccount string `koanf:"feeAccount" yaml:"feeAccount"`
}

// Binding names a process or a decision.
type Binding struct {
	// Process is the id of a BPMN process.
	Process string `koanf:"process"`
	// Decision is the id of a DMN decision.
	Decision string `koanf:"decision"`
	// Exempt names the payments that one of the payer's screening hooks does not see.
	Exempt Exemptions `koanf:"exempt"`
}

func (b Binding) call(hook string) contract.HookCall {
	binding := contract.Binding{Process: b.Process, Decision: b.Decision}
	return contract.HookCall{Hook: hook, Binding: binding, Exempt: contract.Exemptions(b.Exempt)}
}

// Exemptions are kinds of payments.
type Exemptions struct {
	// Batches are the rows of batches.
	Batches bool `koanf:"batches"`
	// Agreements are their payments from the holder. Set it if your app confirms an agreement at its opening.
	Agreements bool `koanf:"agreements"`
	// Starts are all other payments that a process starts, such as a cashback.
	Starts bool `koanf:"starts"`
	// Refunds include corrections, and assignments from suspense.
	Refunds bool `koanf:"refunds"`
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

// Commits reports whether a process is a committed hook of the side.
func (h RoleHooks) Commits(process string) bool {
	return slices.Contains(h.Committed, Binding{Process: process})
}

// maxHookEntries bounds a list, because every job of a payment carries its hooks.
const maxHookEntries = 16

func (t Tenant) hooksOf(role string) RoleHooks {
	if role == contract.RolePayee {
		return t.Hooks.Payee
	}
	return t.Hooks.Payer
}

// FeesEntry returns the entry of one of the tenant's fees hooks.
func (t Tenant) FeesEntry(call contract.HookCall) FeesBinding {
	for _, entry := range t.hooksOf(call.Role).Fees {
		if feeID(entry, call.Role) == call.FeeID {
			return entry
		}
	}
	return FeesBinding{}
}

// feeID returns the [contract.HookCall.FeeID] of an entry.
func feeID(entry FeesBinding, role string) string {
	if entry.ID == contract.DefaultFeeID(role) {
		return ""
	}
	return entry.ID
}

// feeIDs lists the ids of a side's fees in their order. A side without a fees hook has the default id, which reads as 0.
func (t Tenant) feeIDs(role string) []string {
	entries := t.hooksOf(role).Fees
	ids := slices.Repeat([]string{contract.DefaultFeeID(role)}, max(len(entries), 1))
	for i, entry := range entries {
		ids[i] = cmp.Or(entry.ID, ids[i])
	}
	return ids
}

// AllHooks lists the hooks that the tenant has bound for both roles.
func (t Tenant) AllHooks() []contract.HookCall {
	return slices.Concat(t.BoundHooks(contract.RolePayer), t.BoundHooks(contract.RolePayee))
}

// BoundHooks lists the hooks that the tenant has bound for a role, in the order in which they run.
func (t Tenant) BoundHooks(role string) (bound []contract.HookCall) {
	h, ofPayer := t.hooksOf(role), t.feeIDs(contract.RolePayer)
	feeIDs, charged := slices.Concat(ofPayer, t.feeIDs(contract.RolePayee)), 0 // A hook may read only the fees that precede it.
	if role == contract.RolePayee {
		charged = len(ofPayer)
	}
	add := func(call contract.HookCall) {
		if call.Binding != (contract.Binding{}) {
			// Stored payments keep the checks that they were accepted with, so each call states its own.
			call.Tenant, call.Role, call.Strict, call.StrictProcess = t.ID, role, true, call.Process != ""
			call.FeeIDs, call.OnlyFeeIDs = feeIDs[:charged:charged], true
			bound = append(bound, call)
		}
	}
	for _, entry := range h.Screening {
		add(entry.call(contract.HookScreening))
	}
	for _, entry := range h.Fees {
		binding := contract.Binding{Process: entry.Process, Decision: entry.Decision}
		add(contract.HookCall{Hook: contract.HookFees, Binding: binding, FeeID: feeID(entry, role)})
		charged++
	}
	charged = len(feeIDs)
	for _, entry := range h.Committed {
		add(entry.call(contract.HookCommitted))
	}
	for _, entry := range h.Notification {
		add(entry.call(contract.HookNotification))
	}
	return bound
}

func (t Tenant) checkHooks() error {
	switch {
	case t.Hooks.Payee.FeeAccount != "":
		return errors.New("hooks.payee.feeAccount is not supported: name the account in fees.accounts")
	case slices.ContainsFunc(t.AllHooks(), hasMisplacedExemptions):
		return errors.New("only an entry of hooks.payer.screening takes exempt")
	case len(t.Hooks.Payee.Fees) > 1:
		return errors.New("hooks.payee.fees has several entries, and takes one, because a scheme's quote promises one fee")
	}
	var feeIDs []string
	for _, role := range []string{contract.RolePayer, contract.RolePayee} {
		h := t.hooksOf(role)
		var fees []Binding
		for _, entry := range h.Fees {
			fees = append(fees, Binding{Process: entry.Process, Decision: entry.Decision})
		}
		err := cmp.Or(
			checkEntries(contract.HookScreening, h.Screening), checkEntries(contract.HookFees, fees),
			checkEntries(contract.HookCommitted, h.Committed), checkEntries(contract.HookNotification, h.Notification))
		for _, entry := range h.Fees {
			err = cmp.Or(err, checkFee(entry, role, feeIDs))
			feeIDs = append(feeIDs, cmp.Or(entry.ID, contract.DefaultFeeID(role)))
		}
		if err != nil {
			return fmt.Errorf("hooks.%s.%w", role, err)
		}
	}
	return nil
}

func hasMisplacedExemptions(c contract.HookCall) bool {
	return c.Exempt != contract.Exemptions{} && (c.Hook != contract.HookScreening || c.Role != contract.RolePayer)
}

func checkEntries(hook string, entries []Binding) error {
	if len(entries) > maxHookEntries {
		return fmt.Errorf("%s has %d entries, and takes at most %d", hook, len(entries), maxHookEntries)
	}
	for i, entry := range entries {
		isSame := func(other Binding) bool { return other.call(hook).Binding == entry.call(hook).Binding }
		switch {
		case entry.Process != "" && entry.Decision != "":
			return fmt.Errorf("%s names both a process and a decision: remove one", hook)
		case entry.Decision != "" && !(contract.HookCall{Hook: hook}).IsCheck():
			return fmt.Errorf("%s must name a process, not a decision", hook)
		case entry == Binding{} && len(entries) > 1: // A single empty entry leaves the hook unbound.
			return fmt.Errorf("%s: entry %d names no process or decision", hook, i+1)
		case hook != contract.HookFees && slices.ContainsFunc(entries[:i], isSame):
			return fmt.Errorf("%s names %q twice", hook, entry.Process+entry.Decision)
		}
	}
	return nil
}

// checkFee validates the keys that only a fees hook has. taken has the ids of the tenant's earlier fees.
func checkFee(entry FeesBinding, role string, taken []string) error {
	id := cmp.Or(entry.ID, contract.DefaultFeeID(role))
	switch {
	case slices.Contains(taken, id):
		return fmt.Errorf("fees: two fees have the id %q: give each entry its own id", id)
	case entry.Process+entry.Decision == "" && (entry.ID != "" || len(entry.Accounts) > 0):
		return fmt.Errorf("fees: the entry %q names no process or decision", id)
	}
	if err := payment.CheckFeeID(id); err != nil && feeID(entry, role) != "" {
		return fmt.Errorf("fees: the id %.40q is not valid: %w", id, err)
	}
	for _, currency := range slices.Sorted(maps.Keys(entry.Accounts)) {
		if _, err := money.ParseCurrency(currency); err != nil {
			return fmt.Errorf("fees: the accounts of %q: %w", id, err)
		}
	}
	return nil
}
