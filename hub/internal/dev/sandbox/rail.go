// Package sandbox has what payhub dev adds to its tenants: accounts, simulated rails, a place in the simulated scheme, and an API key.
package sandbox

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/dev/devrail"
	"github.com/payhub/payhub/internal/sim/amssim"
)

// What payhub dev gives its paying tenant, so that payouts, collections and incoming payments work at once.
const (
	devRailTenant = "greenbank"
	devRail       = "simrail"

	devSuspenseAccount = "green-suspense"
	devFeeAccount      = "green-fees"
	devShopAccount     = "green-shop" // a collection finds its account by an alias of the type ACCOUNT_ID
)

// hasDevRail reports whether a tenant gets the simulated rail. Books outside the data folder may be real, so they get none.
func hasDevRail(t tenant.Tenant) bool {
	isLedger := t.AccountSystem.Kind == "" || t.AccountSystem.Kind == "ledger"
	return t.ID == devRailTenant && isLedger && t.AccountSystem.URL == ""
}

// AddRail adds the simulated rail and its accounts to the tenants. What the configuration sets stays as it is.
func AddRail(c *config.Loaded, tenants []tenant.Tenant) {
	i := slices.IndexFunc(tenants, hasDevRail)
	if i < 0 {
		return
	}
	t := &tenants[i]
	if !slices.Contains(t.RailIDs(), devRail) && !slices.Contains(tenant.IDs(tenants), devRail) {
		r := tenant.Rail{ID: devRail, Kind: devrail.Kind}
		if c.Gateway.Security.Mode == "none" { // the key is in the docs
			r.IncomingKeys = []string{"dev"}
		}
		t.Rails = append(t.Rails, r)
	}
	if t.SuspenseAccounts == nil {
		t.SuspenseAccounts = map[string]string{"USD": devSuspenseAccount}
	}
	if t.Fees.Accounts == nil && t.Hooks.Payer.FeeAccount == "" {
		t.Fees.Accounts = map[string]string{"USD": devFeeAccount}
	}
}

// Seed opens a tenant's sample accounts.
func Seed(ctx context.Context, t tenant.Tenant, books *ledger.Ledger) error {
	return errors.Join(amssim.Seed(ctx, books, t.ID), seedDevRail(ctx, t, books))
}

// seedDevRail opens the accounts that go with the simulated rail.
func seedDevRail(ctx context.Context, t tenant.Tenant, books *ledger.Ledger) error {
	if !hasDevRail(t) {
		return nil
	}
	empty := money.Amount{Currency: "USD"}
	shop := ams.PartyID{Type: "ACCOUNT_ID", Identifier: devShopAccount}
	for _, spec := range []ledger.AccountSpec{
		{Account: devSuspenseAccount, Holder: "Suspense", Opening: empty},
		{Account: devFeeAccount, Holder: "Fee income", Opening: empty},
		{Account: devShopAccount, Holder: "Green Shop", Opening: empty, Aliases: []ams.PartyID{shop}},
	} {
		if err := books.OpenAccount(ctx, spec); err != nil {
			return fmt.Errorf("open the account %s: %w", spec.Account, err)
		}
	}
	return nil
}
