package server

import (
	"sync"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/connect/participant"
	"github.com/payhub/payhub/hub/internal/dev/simulator"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/execution/submission"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/orders/safeguards"
	"github.com/payhub/payhub/hub/internal/records/archive"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/hub/internal/records/settings"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/sim"
	"github.com/payhub/payhub/internal/sim/amssim"
)

// Host is what the parts behind the gateway client share: the hub and the connectors.
type Host struct {
	process
	Client *sdk.Client
	faults *sim.Faults // of the simulators in dev
	// lease reports whether the settings of these parts are still the latest.
	lease settings.Lease
	// ledgers are the built-in account systems that this node keeps, by tenant.
	ledgers map[string]*ledger.Ledger
	// refunds also reads those that have left the engine, if this node has the operations store.
	refunds *refund.Service
	// archive is nil without that store.
	archive *archive.Archive

	// Several parts call the same outside systems. Each client is opened on first use.
	accountSystems func() (systemsByTenant, error)
	furtherSystems func() (map[payment.Place]ams.System, error)
	rails          func() (places.Set, error)
	safeguards     func() safeguards.Service
	submissions    func() *submission.Service
	places         func() (*places.Directory, error)
	participants   participant.Set
	phee           pheeWorkers

	// Only a hub with tenants has these.
	intake  *intake.Service
	starter *intake.Starter       // every payment starts through it, so that it gets its hooks
	clients backoffice.AdminParts // has the webhooks and the orders of payment clients
	Inbox   Inbox
}

func newHost(p process, client *sdk.Client) *Host {
	h := &Host{
		process: p, Client: client, participants: participant.Set{},
	}
	h.faults, _ = keep(p.node, "faults", func(process) (*sim.Faults, error) {
		return sim.NewFaults(amssim.Kinds(), amssim.Operations(), simulator.GSMA().System, simulator.MPESA().System), nil
	})
	h.accountSystems = sync.OnceValues(func() (systemsByTenant, error) { return openAccountSystems(h) })
	h.furtherSystems = sync.OnceValues(func() (map[payment.Place]ams.System, error) { return openFurtherSystems(h) })
	h.rails = sync.OnceValues(func() (places.Set, error) { return openRails(h) })
	h.safeguards = sync.OnceValue(func() safeguards.Service { return openSafeguards(h) })
	h.submissions = sync.OnceValue(func() *submission.Service { return submission.New(h.safeguards().Rails, h.safeguards()) })
	h.places = sync.OnceValues(func() (*places.Directory, error) { return openPlaces(h) })
	for _, t := range p.Hub.Tenants {
		if t.Scheme == tenant.SchemeMojaloop {
			h.participants[t.ID] = sync.OnceValues(func() (*mojaloop.Participant, error) { return openParticipant(p.node, t, client) })
		}
	}
	h.phee = newPheeWorkers(h)
	return h
}
