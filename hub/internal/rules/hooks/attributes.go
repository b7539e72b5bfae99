package hooks

import "github.com/payhub/payhub/flows/contract"

// fieldAccountAttributes is the field of a hook's variable payment that has the attributes of its own side's account.
const fieldAccountAttributes = "accountAttributes"

// Attributes returns the names of the attributes that the hub reads from the accounts of a tenant.
type Attributes func(tenant string) []string

// declare sets the field accountAttributes of a strict hook's input. A listed attribute that the account lacks is a known fact, and so
// null. Any other is missing, because the hub has not read it: a hook that depends on it must stop.
func (listed Attributes) declare(fields map[string]any, call contract.HookCall, r contract.HookRequest) {
	if listed == nil || fields == nil || !call.Strict {
		return
	}
	declared := map[string]any{}
	if read := r.AccountAttributes[call.Role]; read != nil {
		for _, name := range listed(call.Tenant) {
			declared[name] = nil
		}
		for name, value := range read {
			declared[name] = value
		}
	} else if fields[fieldAccountAttributes] != nil { // a changed flow passes its own
		return
	}
	fields[fieldAccountAttributes] = declared
}
