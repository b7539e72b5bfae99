package tenant

import (
	"errors"
	"fmt"

	"github.com/payhub/payhub/flows/contract"
)

func (t Tenant) hooksOf(role string) contract.RoleHooks {
	if role == contract.RolePayee {
		return t.Hooks.Payee
	}
	return t.Hooks.Payer
}

// ChargesRefunds reports whether the tenant's fees hook for a role may charge a refund.
func (t Tenant) ChargesRefunds(role string) bool { return t.hooksOf(role).Fees.Refunds }

// BoundHooks lists the hooks that the tenant has bound for a role, in the order in which they run.
func (t Tenant) BoundHooks(role string) (bound []contract.HookCall) {
	h := t.hooksOf(role)
	for _, call := range []contract.HookCall{
		{Hook: contract.HookScreening, Binding: h.Screening},
		{Hook: contract.HookFees, Binding: contract.Binding{Process: h.Fees.Process, Decision: h.Fees.Decision}, FeeAccount: h.FeeAccount},
		{Hook: contract.HookNotification, Binding: h.Notification},
	} {
		if call.Binding != (contract.Binding{}) {
			// Stored payments keep the checks that they were accepted with, so each call states its own.
			call.Tenant, call.Role, call.Strict, call.StrictProcess = t.ID, role, true, call.Process != ""
			bound = append(bound, call)
		}
	}
	return bound
}

func (t Tenant) checkHooks() error {
	for _, call := range append(t.BoundHooks(contract.RolePayer), t.BoundHooks(contract.RolePayee)...) {
		switch {
		case call.Process != "" && call.Decision != "":
			return fmt.Errorf("hooks.%s.%s names both a process and a decision: remove one", call.Role, call.Hook)
		case call.Hook == contract.HookNotification && call.Decision != "":
			return fmt.Errorf("hooks.%s.%s must name a process, not a decision", call.Role, call.Hook)
		}
	}
	if t.Hooks.Payee.FeeAccount != "" {
		return errors.New("hooks.payee.feeAccount is not supported: name the account in fees.accounts")
	}
	return nil
}
