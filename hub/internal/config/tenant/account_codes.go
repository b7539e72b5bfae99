package tenant

import (
	"maps"
	"slices"
	"strings"

	"github.com/payhub/payhub/hub/internal/config/phee"
)

// AccountRule chooses the ledger account of a statement's row. The first one that fits counts.
type AccountRule struct {
	// Text is a part of the row's description in any case, or the row's type: charge, interest or sweep.
	Text string `koanf:"text"`
	// Account is its name or code in your general ledger.
	Account string `koanf:"account"`
}

// validateAccountCodes rejects a code for an account that the tenant's journal cannot have, and an incomplete rule.
func validateAccountCodes(t Tenant, reject rejecter) {
	for i, rule := range t.Reconciliation.AccountRules {
		if strings.TrimSpace(rule.Text) == "" || strings.TrimSpace(rule.Account) == "" {
			reject("reconciliation.accountRules[%d] lacks its text or its account", i)
		}
	}
	rails := slices.Concat(phee.ProviderRails, t.RailIDs())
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
			reject("reconciliation.accountCodes has %q, which is no account of its journal: "+
				"see docs/guides/operate/close-the-day.md", name)
		}
	}
}
