package safeguards

import (
	"testing"

	"github.com/payhub/payhub/hub/internal/config/tenant"
)

func TestATenantsOwnAccountsHaveTheirRoles(t *testing.T) {
	green := tenant.Tenant{
		ID: "green", EscrowAccounts: []string{"escrow"},
		SuspenseAccounts: map[string]string{"USD": "suspense"}, LoanCentsAccounts: map[string]string{"USD": "cents"},
	}
	green.Fees.Accounts = map[string]string{"USD": "fees"}
	accounts := AccountsOf([]tenant.Tenant{green, {ID: "blue"}})
	own := accounts.ForExecutor()
	type roles struct{ reserved, escrow, income, internal bool }
	rolesAt := func(tenant, account string) roles {
		return roles{
			own.Reserved(tenant, account), own.Escrow(tenant, account), own.Income(tenant, account), accounts.IsInternal(tenant, account),
		}
	}
	for account, want := range map[string]roles{
		"suspense": {reserved: true, internal: true},
		"escrow":   {escrow: true},
		"fees":     {income: true, internal: true},
		"cents":    {income: true, internal: true},
		"customer": {},
		"":         {}, // A tenant without hooks.payer.feeAccount lists this one among its fee accounts.
	} {
		if got := rolesAt("green", account); got != want {
			t.Errorf("%q is %+v, want %+v", account, got, want)
		}
		if got := rolesAt("blue", account); got != (roles{}) {
			t.Errorf("%q is %+v at another tenant", account, got)
		}
	}
	cents, err := own.LoanCents(t.Context(), "green", "USD")
	usd, kes := own.Suspense("green", "USD"), own.Suspense("green", "KES")
	if usd != "suspense" || kes != "" || cents != "cents" || err != nil {
		t.Errorf("suspense is %q and %q, and the cents go to %q, %v", usd, kes, cents, err)
	}
}
