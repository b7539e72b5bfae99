package server

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/connect"
	"github.com/payhub/payhub/hub/internal/connect/systems"
	"github.com/payhub/payhub/internal/sim/amssim"
)

// systemsByTenant finds the account system of a tenant.
type systemsByTenant = func(tenant string) (ams.System, bool)

// openAccountSystems opens the account systems of all tenants, in dev with fault injection.
func openAccountSystems(h *Host) (systemsByTenant, error) {
	open := openSharedSystem(h)
	return connect.PerTenant(h.Hub.Tenants, func(t tenant.Tenant) (ams.System, error) {
		system, err := open(t)
		if err != nil {
			return nil, fmt.Errorf("accountSystem: %w", err)
		}
		if h.dev {
			system = amssim.NewFaulty(system, t.ID, h.faults)
		}
		return system, nil
	})
}

// reachableSystem returns a tenant's account systems for reads, or nil for a built-in ledger that this node has not opened.
func reachableSystem(h *Host, tenant string) (ams.System, error) {
	systems, err := readableSystems(h)
	if err != nil {
		return nil, err
	}
	system, _ := systems(tenant)
	if books, isLedger := system.(*ledger.Ledger); isLedger && books == nil {
		return nil, nil
	}
	return system, nil
}

// accountSystemHandlers serve the money tasks and the ams.* jobs of all tenants.
func accountSystemHandlers(h *Host) ([]sdk.Handler, error) {
	readable, err := readableSystems(h)
	if err != nil {
		return nil, err
	}
	steps, err := executorHandlers(h)
	if err != nil {
		return nil, err
	}
	return append(h.phee.AccountSystemHandlers(readable), steps...), nil
}

func hasAccountSystems(h *Host) bool { return h.dev || h.HasRole("connectors") }

// CheckAccountSystem is [systems.Opener.Check] on a node that does not start.
func CheckAccountSystem(ctx context.Context, loaded *config.Loaded, id string) ([]systems.Finding, error) {
	p := newProcess(Options{Config: loaded, Log: io.Discard})
	defer func() { _ = p.stop(time.Second) }() // it only closes what the check opened
	return p.systems().Check(ctx, id)
}

func (n *node) systems() systems.Opener {
	return systems.Opener{Node: n.outbound(), Kinds: accountSystemKinds}
}
