// Package ledgers opens the tenants' built-in ledgers, and keeps a node from paying on the wrong books.
package ledgers

import (
	"cmp"
	"path/filepath"

	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
)

// File is where a tenant's built-in ledger is kept unless it has a URL.
func File(c *config.Loaded, tenant string) string {
	return filepath.Join(c.Engine.Data, "ledger-"+tenant+".db")
}

// Owner is the tenant whose name the books of a tenant must have.
func Owner(t tenant.Tenant) string { return cmp.Or(t.AccountSystem.LedgerOwner, t.ID) }
