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

// Notes returns where each tenant's adapter records its intents for the payments without legs.
func (w *Workers) Notes() func(tenantID string) guard.Notes {
	var tenants []notes.Tenant
	for _, t := range w.tenants() {
		tenants = append(tenants, notes.Tenant{ID: t.ID, OverScheme: t.Scheme == tenant.SchemeMojaloop})
	}
	return func(tenantID string) guard.Notes {
		return notes.InJournals(w.Engine, tenantID, tenants, api.TransferAPIs())
	}
}

// Sweep returns a job that watches for payments without legs that have stalled.
func (w *Workers) Sweep(store *ops.Store) periodic.Func {
	hasStalled := func(ctx context.Context, p *payment.Payment, instance int64, since time.Time) (bool, error) {
		wait, err := store.WaitOf(ctx, p, instance)
		return wait.HasStalled(since.UnixMilli()), err
	}
	return watch.Sweep(w.Engine, store, w.Settings.Hub.StallTimeout, hasStalled)
}

// AwaitRecovery keeps a restored flow without legs from paying through a connector, because it may have been cancelled after the backup.
func (w *Workers) AwaitRecovery(barrier *restored.Barrier, handlers []sdk.Handler) []sdk.Handler {
	check := func(ctx context.Context, instance int64) error {
		if barrier.Check(ctx, time.Time{}) == nil {
			return nil
		}
		view, err := w.Engine.LookupInstance(ctx, instance)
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

// AccountSystemHandlers serve the ams.* jobs, with a health check for each tenant.
func (w *Workers) AccountSystemHandlers(systems jobs.Systems) []sdk.Handler {
	systems, tenants := w.fenced(systems), w.Settings.TenantIDs()
	handlers := jobs.Handlers(systems)
	for i, handler := range handlers {
		handlers[i] = handler.With(jobs.Reads(systems, tenants...)...)
	}
	return handlers
}
