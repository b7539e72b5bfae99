package server

import (
	"cmp"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/execution/gate"
	"github.com/payhub/payhub/hub/internal/execution/ledgers"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/execution/systemplace"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/payment"
)

// newGate returns the queue and the health of a place.
func newGate(h *Host, at payment.Place) *gate.Gate {
	if h.isMocked() { // A gate's queue and probes run in real time.
		return nil
	}
	kept, _ := keep(h.node, at, func(process) (*gate.Gate, error) {
		return gate.New(h.Hub.MaxJobs, time.Now, h.log.With("place", at.String())), nil
	})
	return kept
}

// openPlaces lists the account systems and the rails of all tenants.
func openPlaces(h *Host) (*places.Directory, error) {
	// Like the settings, the barrier is read once in an interval, whatever the number of payments is.
	directory := &places.Directory{Engine: h.Client, Now: h.now, Stop: restored.NewBarrier(cmp.Or(h.workers.polling, h.Client))}
	for _, t := range h.Hub.Tenants {
		directory.All = append(directory.All, systemPlace(h, t))
		for _, s := range t.AccountSystems {
			at := payment.Place{Tenant: t.ID, System: s.ID}
			directory.All = append(directory.All, systemplace.New(at, s.AccountSystem, newGate(h, at), func() ams.System {
				further, _ := h.furtherSystems() // the executor has opened them
				return further[at]
			}))
		}
	}
	rails, err := h.rails()
	for _, r := range rails {
		directory.All = append(directory.All, places.OfRail(r, publicAddress(h)))
	}
	return directory, err
}

func systemPlace(h *Host, t tenant.Tenant) *places.Place {
	at := payment.Place{Tenant: t.ID}
	p := systemplace.New(at, t.AccountSystem, newGate(h, at), func() ams.System {
		all, _ := h.accountSystems() // the executor has opened them
		system, _ := all(t.ID)
		return system
	})
	if p.Kind == "ledger" && !h.isMocked() {
		p.Identify, p.Witness = ledgers.Identify(h.ledgers[t.ID]), ledgerWitness(h, t)
	}
	return p
}

// connectStarter has new payments refused while their places are down, and their callback addresses signed.
func connectStarter(h *Host) error {
	directory, err := h.places()
	if err != nil {
		return err
	}
	h.starter.Available, h.starter.AwaitSettings, h.starter.Recovery = directory.Available, h.lease.Await, directory.Stop
	if h.isMocked() { // The key is a secret, and a mock calls no address.
		return nil
	}
	addresses, err := callbackAddresses(h)
	h.starter.CallbackToken = addresses.Token
	return err
}
