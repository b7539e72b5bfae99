package server

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/hub/internal/authoring/scenario"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/connect"
	"github.com/payhub/payhub/hub/internal/connect/systems"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/payment"
)

// WireScenario is a [scenario.Wiring]. It calls the functions that wire a node, but starts no listener, worker or background task.
func WireScenario(settings *config.Loaded, mocks scenario.Mocks) (scenario.Hub, error) {
	p := newProcess(Options{Config: settings, Log: io.Discard, mocks: &mocks})
	p.dormant = true
	p.workers.beginGeneration()
	h := newHost(p, mocks.Client)
	mockAccountSystems(h, mocks)
	const caseYears = 200
	h.lease.Renew(h.now().AddDate(caseYears, 0, 0))
	h.refunds = refund.New(h.Client, nil, h.archive, h.now)
	tenants, err := tenantsOf(h.node, h.Hub.Tenants)
	if err != nil {
		return scenario.Hub{}, fmt.Errorf("hub.tenants: %w", err)
	}
	h.tenants.Store(tenants)
	handlers, err := executorHandlers(h)
	if err == nil {
		err = openIntake(h, tenants, mocks.Models)
	}
	if err == nil {
		err = serveStarts(h, mocks.Models)
	}
	for _, name := range h.workers.names {
		handlers = append(handlers, h.workers.handlers[name]...)
	}
	agreements, badGrants := newAgreements(h)
	return scenario.Hub{Orders: h.intake, Agreements: agreements, Handlers: handlers}, cmp.Or(err, badGrants)
}

func mockAccountSystems(h *Host, mocks scenario.Mocks) {
	h.accountSystems = func() (systemsByTenant, error) {
		return connect.PerTenant(h.Hub.Tenants, func(t tenant.Tenant) (ams.System, error) {
			return mocks.System(payment.Place{Tenant: t.ID}), nil
		})
	}
	further := map[payment.Place]ams.System{}
	for _, t := range h.Hub.Tenants {
		for _, s := range t.AccountSystems {
			at := payment.Place{Tenant: t.ID, System: s.ID}
			further[at] = mocks.System(at)
		}
	}
	h.furtherSystems = func() (map[payment.Place]ams.System, error) { return further, nil }
}

// WithMockSystems replaces every kind of account system, so that a test can run a scenario's case on a whole node.
func WithMockSystems(mock func(payment.Place) ams.System) Option {
	return func() (remove func()) {
		before := maps.Clone(accountSystemKinds)
		for kind := range before {
			accountSystemKinds[kind] = func(t systems.Tenant, _ map[string]any) (ams.System, error) {
				return mock(payment.Place{Tenant: t.ID, System: t.System}), nil
			}
		}
		return func() { accountSystemKinds = before }
	}
}

// isMocked reports whether the node's parts serve a scenario's case, in which they must read no secret and call no outside system.
func (n *node) isMocked() bool { return n.options.mocks != nil }

// now is the clock of the parts that also serve a scenario's case.
func (n *node) now() time.Time {
	if n.isMocked() {
		return n.options.mocks.Now()
	}
	return time.Now()
}
