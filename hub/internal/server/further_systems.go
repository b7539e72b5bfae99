package server

import (
	"context"
	"fmt"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/connect"
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/hub/internal/execution/gate"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/admitted"
	"github.com/payhub/payhub/internal/payment/amscall"
)

// openFurtherSystems opens the accountSystems of all tenants.
func openFurtherSystems(h *Host) (map[payment.Place]ams.System, error) {
	all := map[payment.Place]ams.System{}
	for _, t := range h.Hub.Tenants {
		for _, s := range t.AccountSystems {
			system, err := openFurtherSystem(h.node, t, s)
			if err != nil {
				return nil, connect.TenantFailure(t.ID, fmt.Errorf("accountSystems: %s: %w", s.ID, err))
			}
			all[payment.Place{Tenant: t.ID, System: s.ID}] = system
		}
	}
	return all, nil
}

func openFurtherSystem(n *node, t tenant.Tenant, s tenant.FurtherSystem) (ams.System, error) {
	settings, err := accountSystemSettings(n, t.With(s))
	if err != nil {
		return nil, err
	}
	notes := admitted.Routed{Otherwise: guard.NewMemory()} // Only payments with legs write here, and they bring their own.
	return accountSystemKinds[s.Kind](Tenant{ID: t.ID, Notes: notes, node: n, system: s.ID}, settings)
}

// readableSystems returns each tenant's default account system, with its lookups and other reads sent to the system that they concern.
func readableSystems(h *Host) (systemsByTenant, error) {
	defaults, err := h.accountSystems()
	if err != nil {
		return nil, err
	}
	further, err := h.furtherSystems()
	if err != nil {
		return nil, err
	}
	return connect.PerTenant(h.Hub.Tenants, func(t tenant.Tenant) (ams.System, error) {
		system, _ := defaults(t.ID)
		books, isLedger := system.(*ledger.Ledger)
		if len(t.AccountSystems) == 0 || isLedger && books == nil {
			return system, nil
		}
		return amscall.Reads{System: system, Further: furtherOf(t, further), SystemOf: t.SystemOf}, nil
	})
}

func furtherForExecutor(tenants []tenant.Tenant, all map[payment.Place]ams.System) executor.FurtherSystems {
	further := executor.FurtherSystems{
		At: func(at payment.Place) (ams.System, bool) { return all[at], all[at] != nil }, ByTenant: map[string]executor.SystemChooser{},
	}
	for _, t := range tenants {
		further.ByTenant[t.ID] = t
	}
	return further
}

// furtherOf selects a tenant's further systems, by id.
func furtherOf(t tenant.Tenant, all map[payment.Place]ams.System) map[string]ams.System {
	byID := map[string]ams.System{}
	for _, s := range t.AccountSystems {
		byID[s.ID] = all[payment.Place{Tenant: t.ID, System: s.ID}]
	}
	return byID
}

func furtherPlace(h *Host, tenantID string, s tenant.FurtherSystem) *places.Place {
	at, identity := payment.Place{Tenant: tenantID, System: s.ID}, identityOf(s.AccountSystem)
	return &places.Place{
		Place: at, Kind: s.Kind, CreditOnly: s.CreditOnly, Host: places.HostOf(s.URL), Gate: newGate(h, at),
		Identify: func(context.Context) (string, error) { return identity, nil },
		Probe: func(ctx context.Context) gate.Response {
			systems, _ := h.furtherSystems() // the executor has opened them
			if system, known := systems[at]; known && system.Health(ctx) == nil {
				return gate.Responded
			}
			return gate.Unavailable
		},
	}
}
