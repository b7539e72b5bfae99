package server

import (
	"cmp"
	"context"

	"github.com/payhub/payhub/adapters/ams/amssim"
	"github.com/payhub/payhub/adapters/mojaloop/simhub"
	"github.com/payhub/payhub/hub/tenant"
	"github.com/payhub/payhub/internal/config"
)

// listenMojaloop is where the switch of dev's Mojaloop scheme is.
const listenMojaloop = "mojaloop"

// simulateScheme runs a Mojaloop scheme for the tenants that name no hub, which only dev allows, and makes it their hub. That changes
// their configuration, so that it comes before any part that reads it.
func (n *node) simulateScheme(ctx context.Context) error {
	var joining []*config.Tenant
	for i, t := range n.Hub.Tenants {
		if t.Scheme == tenant.SchemeMojaloop && t.Mojaloop.Hub == "" {
			joining = append(joining, &n.Hub.Tenants[i])
		}
	}
	if len(joining) == 0 {
		return nil
	}
	address, err := n.schemeAddress()
	if err != nil {
		return err
	}
	hub, err := n.devScheme.Scheme(takingPart(joining, address))
	if err != nil {
		return err
	}
	if err := n.listeners.bind(listenMojaloop, n.devScheme.SchemeListen); err != nil {
		return err
	}
	for _, t := range joining {
		t.Mojaloop.Hub = "http://" + n.listeners[listenMojaloop].Addr().String()
	}
	running, stop := context.WithCancel(context.WithoutCancel(ctx))
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		hub.Run(running)
	}()
	n.onStop("simulated scheme", func(context.Context) error {
		stop()
		<-ended
		return nil
	})
	n.simulatedScheme = hub.Handler()
	n.serveSecured(listenMojaloop, n.simulatedScheme, nil)
	return nil
}

// takingPart are tenants as participants that are reached at an address, with the parties of the accounts that they begin with.
func takingPart(tenants []*config.Tenant, address string) (setup simhub.Setup) {
	for _, t := range tenants {
		fsp := cmp.Or(t.Mojaloop.FSPID, t.ID)
		setup.Participants = append(setup.Participants, simhub.Participant{FSPID: fsp, URL: "http://" + address + "/fspiop/" + t.ID})
		for _, p := range amssim.Parties(t.ID) {
			setup.Parties = append(setup.Parties, simhub.Party{PartyIDType: p.Type, PartyIdentifier: p.Identifier, PartySubIDOrType: p.SubID, FSPID: fsp})
		}
	}
	return setup
}
