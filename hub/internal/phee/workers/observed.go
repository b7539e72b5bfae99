package workers

import (
	"context"
	"slices"
	"time"

	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/clients/api"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/phee/jobs"
	"github.com/payhub/payhub/internal/phee/notes"
	"github.com/payhub/payhub/internal/phee/observer"
	"github.com/payhub/payhub/internal/phee/watch"
	"github.com/payhub/payhub/internal/platform/periodic"
)

// observedNotes returns where each tenant's adapter records its intents for the payments without legs.
func observedNotes(h *Host) func(tenantID string) guard.Notes {
	var tenants []notes.Tenant
	for _, t := range h.Hub.Tenants {
		tenants = append(tenants, notes.Tenant{ID: t.ID, OverScheme: t.Scheme == tenant.SchemeMojaloop})
	}
	return func(tenantID string) guard.Notes {
		return notes.InJournals(h.Client, tenantID, tenants, api.TransferAPIs())
	}
}

// sweepObservedPayments watches for payments without legs that have stalled.
func sweepObservedPayments(h *Host, store *ops.Store) {
	hasStalled := func(ctx context.Context, p *payment.Payment, instance int64, since time.Time) (bool, error) {
		wait, err := store.WaitOf(ctx, p, instance)
		return wait.HasStalled(since.UnixMilli()), err
	}
	h.startJob(periodic.ObservedSweep, watch.Sweep(h.Client, store, h.Hub.StallTimeout, hasStalled))
}

// awaitRecovery keeps a restored flow without legs from paying through a connector, because it may have been cancelled after the backup.
func awaitRecovery(h *Host, barrier *restored.Barrier, handlers []sdk.Handler) []sdk.Handler {
	check := func(ctx context.Context, instance int64) error {
		if barrier.Check(ctx, time.Time{}) == nil {
			return nil
		}
		view, err := h.Client.LookupInstance(ctx, instance)
		if err == nil { // Only an instance with an idempotency key has an age, so all others wait.
			err = barrier.Check(ctx, view.CreatedAt)
		}
		if err != nil && !sdk.IsBusy(err) {
			return &sdk.Busy{Cause: err}
		}
		return err
	}
	guarded := slices.Clone(handlers)
	for i, handler := range guarded {
		if observer.BeginsMovement(handler.Type()) {
			guarded[i] = handler.Guard(check)
		}
	}
	return guarded
}

// amsJobHandlers serves the ams.* jobs, with a health check for each tenant.
func amsJobHandlers(systems jobs.Systems, tenants ...string) []sdk.Handler {
	handlers := jobs.Handlers(systems)
	for i, handler := range handlers {
		handlers[i] = handler.With(jobs.Reads(systems, tenants...)...)
	}
	return handlers
}
