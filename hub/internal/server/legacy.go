package server

import (
	"context"

	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/hub/api"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/hub/tenant"
	"github.com/payhub/payhub/internal/legacy/notes"
	"github.com/payhub/payhub/internal/legacy/watch"
)

// legacyNotes is where a tenant's adapter records its intents for the payments without legs.
func legacyNotes(h *Host, tenantID string) guard.Notes {
	var tenants []notes.Tenant
	for _, t := range h.Hub.Tenants {
		tenants = append(tenants, notes.Tenant{ID: t.ID, OverScheme: t.Scheme == tenant.SchemeMojaloop})
	}
	return notes.InJournals(h.Client, tenantID, tenants, api.TransferAPIs())
}

// sweepLegacyPayments watches for payments without legs that have stalled.
func sweepLegacyPayments(h *Host, store *ops.Store) {
	h.background(func(ctx context.Context) { watch.Sweep(ctx, h.Client, store, h.Hub.StallTimeout, h.log) })
}
