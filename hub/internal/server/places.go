package server

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/execution/gate"
	"github.com/payhub/payhub/hub/internal/execution/places"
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
			directory.All = append(directory.All, furtherPlace(h, t.ID, s))
		}
	}
	rails, err := h.rails()
	for _, r := range rails {
		directory.All = append(directory.All, places.OfRail(r, publicAddress(h)))
	}
	return directory, err
}

// identityOf changes with creditOnly, so that a credit in doubt is not queried and repeated because that setting was removed.
func identityOf(a tenant.AccountSystem) string {
	kind := cmp.Or(a.Kind, "ledger")
	if a.CreditOnly {
		kind += " credit-only"
	}
	return places.Identity(kind, a.URL, a.Tenant)
}

func systemPlace(h *Host, t tenant.Tenant) *places.Place {
	at, kind := payment.Place{Tenant: t.ID}, cmp.Or(t.AccountSystem.Kind, "ledger")
	identity := identityOf(t.AccountSystem)
	return &places.Place{
		Place: at, Kind: kind, Host: places.HostOf(t.AccountSystem.URL), Gate: newGate(h, at), Witness: ledgerWitness(h, t),
		CreditOnly: t.AccountSystem.CreditOnly,
		Identify: func(ctx context.Context) (string, error) {
			if kind != "ledger" || h.isMocked() {
				return identity, nil
			}
			if h.ledgers[t.ID] == nil {
				return "", errors.New("only a node with the role connectors has the ledger")
			}
			id, err := h.ledgers[t.ID].Identity(ctx) // a database keeps it through a failover to another address
			return places.Identity(kind, "", id), err
		},
		Probe: func(ctx context.Context) gate.Response {
			systems, _ := h.accountSystems() // the executor has opened them
			if system, known := systems(t.ID); known && system.Health(ctx) == nil {
				return gate.Responded
			}
			return gate.Unavailable
		},
	}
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
