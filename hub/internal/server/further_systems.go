package server

import (
	"fmt"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/connect"
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/amscall"
)

// openFurtherSystems opens the accountSystems of all tenants.
func openFurtherSystems(h *Host) (map[payment.Place]ams.System, error) {
	all := map[payment.Place]ams.System{}
	for _, t := range h.Hub.Tenants {
		for _, s := range t.AccountSystems {
			system, err := h.systems().OpenFurther(t, s)
			if err != nil {
				return nil, connect.TenantFailure(t.ID, fmt.Errorf("accountSystems: %s: %w", s.ID, err))
			}
			all[payment.Place{Tenant: t.ID, System: s.ID}] = system
		}
	}
	return all, nil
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
