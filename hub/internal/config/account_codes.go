package config

import (
	"maps"
	"slices"
	"strings"
)

// validateAccountCodes rejects a code for an account that the tenant's journal cannot have.
func validateAccountCodes(t Tenant, refuse func(key, format string, args ...any)) {
	rails := []string{"mpesa", "mojaloop", "scheme"} // those of flows without legs
	for _, r := range t.Rails {
		rails = append(rails, r.ID)
	}
	for _, name := range slices.Sorted(maps.Keys(t.Reconciliation.AccountCodes)) {
		account, place, qualified := strings.Cut(name, ":")
		known := false
		switch account {
		case "customers", "suspense", "fee-income", "receivables":
			known = !qualified
		case "provider-charges", "provider-transfers", "write-offs", "opening-balances":
			known = !qualified || slices.Contains(rails, place)
		case "rail":
			known = slices.Contains(rails, place)
		case "tenant":
			known = place != ""
		}
		if !known {
			refuse("hub.tenants", "has a tenant %q whose reconciliation.accountCodes has %q, which is no account of its journal: "+
				"see docs/guides/operate/close-the-day.md", t.ID, name)
		}
	}
}
