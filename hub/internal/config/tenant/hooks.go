package tenant

import (
	"errors"
	"fmt"

	"github.com/payhub/payhub/flows/contract"
)

// BoundHooks lists the hooks that the tenant has bound for a role, in the order in which they run.
func (t Tenant) BoundHooks(role string) (bound []contract.HookCall) {
	h := t.Hooks.Payer
	if role == contract.RolePayee {
		h = t.Hooks.Payee
	}
	for _, call := range []contract.HookCall{
		{Hook: contract.HookScreening, Binding: h.Screening},
		{Hook: contract.HookFees, Binding: h.Fees, FeeAccount: h.FeeAccount},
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
