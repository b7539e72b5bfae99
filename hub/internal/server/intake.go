package server

import (
	"cmp"
	"context"
	"log/slog"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/records/deployed"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/hub/internal/rules/lookup"
	"github.com/payhub/payhub/internal/payment"
)

// openIntake opens the entrance of all payments, and serves the jobs of their hooks.
func openIntake(h *Host, tenants *tenant.Directory, models *deployed.Models) error {
	h.starter = intake.NewStarter(h.Client, tenants, models)
	if err := connectStarter(h); err != nil {
		return err
	}
	customers := lookup.Customers{Engine: h.Client, SchemeNames: schemeNames(h.Hub.Tenants), System: func(tenant string) (ams.System, bool) {
		systems, err := readableSystems(h)
		if err != nil { // it has failed the node's start
			return nil, false
		}
		return systems(tenant)
	}}
	h.starter.OwnCustomer, h.starter.SchemeNames = customers.IsOwn, customers.SchemeNames
	h.starter.RequireBinding = requireBinding(h, tenants)
	h.starter.Outdated = h.Outdated
	rails, err := h.rails()
	if err != nil {
		return err
	}
	directories, err := h.outbound().Directories(h.isMocked())
	if err != nil {
		return err
	}
	h.intake = &intake.Service{
		Engine: h.starter, Tenants: tenants, Rails: rails, Directories: directories, Archive: h.archive, Now: h.now,
		Log: slog.New(sdk.Masking(h.log.Handler(), "transactionId")),
	}
	h.intake.FindHolder = func(ctx context.Context, tenant string, party contract.Party) (payment.Holder, error) {
		return intake.FindHolder(ctx, h.Client, tenant, party)
	}
	h.starter.Payee = func(ctx context.Context, tenant string, account ams.Party) (hooks.Customer, error) {
		system, err := reachableSystem(h, tenant)
		if system == nil {
			return hooks.Customer{}, cmp.Or(err, places.ErrNoSystems)
		}
		return h.intake.CustomerAt(ctx, tenant, system, account), nil
	}
	wrapIntake(h)
	h.workers.serve("hooks", hooks.Handlers(h.Client, h.now, listedAttributes(h)))
	return nil
}

func schemeNames(tenants []tenant.Tenant) map[string]string {
	names := map[string]string{}
	for _, t := range tenants {
		names[t.ID] = t.FSPID()
	}
	return names
}
