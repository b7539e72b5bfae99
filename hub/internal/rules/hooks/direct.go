package hooks

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
)

// CheckDirectStart reports whether an instance that a client starts at the engine is a payment. Only the intake attaches hooks, so
// such a start is an error if it names a tenant that has a screening or fees hook. processID is empty if it is unknown.
func CheckDirectStart(tenants *tenant.Directory, processID, variables string) (isPayment bool, err error) {
	if processID != "" && !isPaymentFlow(tenants, processID) {
		return false, nil
	}
	isPayment = processID != ""
	var named map[string]json.RawMessage          // a struct would also match other spellings, which the flow does not read
	_ = json.Unmarshal([]byte(variables), &named) // the gateway rejects invalid variables
	for _, name := range []string{contract.VarTenant, contract.VarPayeeTenant} {
		var id string
		_ = json.Unmarshal(named[name], &id) // any other value names no tenant
		t, known := tenants.Get(id)
		isPayment = isPayment || known
		for _, call := range t.AllHooks() {
			if call.IsCheck() {
				return true, fmt.Errorf("a payment that is started at the engine would skip the %s hook of tenant %q: "+
					"use the payment API, or name a process that is no payment flow by its id", call.Hook, id)
			}
		}
	}
	return isPayment, nil
}

func isPaymentFlow(tenants *tenant.Directory, processID string) bool {
	flow, _ := flows.Find(processID)
	all := tenants.All()
	bound := slices.ContainsFunc(all, func(t tenant.Tenant) bool { return t.Flow() == processID })
	return flow.Payment || bound || RunsHooks(processID, all...)
}
