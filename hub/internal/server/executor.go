package server

import (
	"context"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/hub/internal/execution/pace"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/orders/returns"
	"github.com/payhub/payhub/hub/internal/orders/safeguards"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/hub/internal/rules/velocity"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/platform/failure"
)

// executorHandlers serve the money tasks of all tenants.
func executorHandlers(h *Host) ([]sdk.Handler, error) {
	systems, err := h.accountSystems()
	if err != nil {
		return nil, err
	}
	further, err := h.furtherSystems()
	if err != nil {
		return nil, err
	}
	grants, err := readGrants(h)
	if err != nil {
		return nil, failure.New("start", "hub.tenants: "+err.Error(), "")
	}
	directory, err := h.places()
	if err != nil {
		return nil, err
	}
	limits, err := payerLimits(h)
	if err != nil {
		return nil, err
	}
	rules := h.safeguards()
	e := executor.New(systems, h.Client, rules)
	e.Retention, e.Log, e.Clock, e.Engine = h.Engine.Idempotency.Retention, h.log, h.now, h.Client
	e.Further, e.OwnAccounts = furtherForExecutor(h.Hub.Tenants, further), safeguards.AccountsOf(h.Hub.Tenants).ForExecutor()
	e.Screen, e.AccountAttributes, e.AccountAt = rules.Screener.Screen, listedAttributes(h), grants.AccountAt
	tallies := velocity.Tallies{Engine: h.Client, Heads: &velocity.Heads{}, Retention: e.Retention}
	e.Tally = func(r contract.TallyRequest) (executor.Tally, error) { return tallies.Parse(r) }
	debtors := &returns.Debtors{Read: h.archive.Debts, Now: h.now, Log: h.log}
	e.Receivables = returns.Collector{Engine: h.Client, Refunds: h.refunds, Debtors: debtors}
	e.Due, e.Submissions = dueSettings(h), h.submissions()
	e.Pace = &executor.Pace{Pacer: pace.New(h.now), Engine: h.Client}
	rules.Limit(e, limits)
	safeguards.RequireLease(e, &h.lease)
	e.Rails = func(at payment.Place) (rail.Rail, bool) {
		if r := rules.Rails.Find(at.Tenant, at.Rail); r != nil {
			return r, true
		}
		return nil, false
	}
	if hub := publicAddress(h); hub != "" {
		e.CallbackURL = func(owner int64, p *payment.Payment, o *payment.Operation) string {
			return places.CallbackURL(hub, owner, p, o)
		}
	}
	return gatedHandlers(h, e, directory), nil
}

// openSafeguards must follow a successful h.places.
func openSafeguards(h *Host) safeguards.Service {
	rails, _ := h.rails()
	directory, _ := h.places()
	return safeguards.Service{
		Engine: h.Client, Refunds: h.refunds, Archive: h.archive, Rails: rails, Places: directory, Screener: newScreener(h),
		Barrier: restored.NewRestoreBarrier(h.Client),
	}
}

func payerLimits(h *Host) (velocity.TenantLimits, error) {
	limits, err := velocity.ReadLimits(h.Client, h.Hub.Tenants, h.Engine.Idempotency.Retention)
	if err != nil {
		return nil, failure.New("start", "hub.tenants: "+err.Error(), "")
	}
	return limits, nil
}

// maxSharedPlaces bounds the worker slots of a hub with very many places.
const maxSharedPlaces = 64

// gatedHandlers puts an executor behind the gates of the places, and returns its handlers.
func gatedHandlers(h *Host, e *executor.Executor, directory *places.Directory) []sdk.Handler {
	e.Gates, e.Identities, e.CheckLedger = directory.Gate, directory, directory.CheckLedger
	h.telemetry.WatchPlaces(directory)
	for _, p := range directory.All {
		h.background(func(ctx context.Context) { p.Gate.Watch(ctx, p.Probe) })
	}
	// Even if every place hangs with all of its slots in use, workers are left to hand the other jobs back.
	workers := h.Hub.MaxJobs * (min(len(directory.All), maxSharedPlaces) + 1)
	handlers := e.Handlers()
	for i, handler := range handlers {
		handlers[i] = handler.With(sdk.MaxJobs(workers))
	}
	return handlers
}

// listedAttributes returns the lookup of [tenant.Tenant.ReadAttributes] by a tenant's id.
func listedAttributes(h *Host) func(tenant string) []string {
	names := map[string][]string{}
	for _, t := range h.Hub.Tenants {
		names[t.ID] = t.ReadAttributes()
	}
	return func(tenant string) []string { return names[tenant] }
}
