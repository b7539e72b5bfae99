package server

import (
	"fmt"
	"slices"

	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/dev/sandbox"
	"github.com/payhub/payhub/hub/internal/dev/simulator"
	"github.com/payhub/payhub/internal/platform/failure"
)

// simulateScheme runs a Mojaloop scheme for the tenants without mojaloop.hub, which only dev allows. It sets that key, so it must run
// before any part that reads it.
func simulateScheme(n *node, l *listeners) error {
	var joining []*tenant.Tenant
	for i, t := range n.Hub.Tenants {
		if t.Scheme == tenant.SchemeMojaloop && t.Mojaloop.Hub == "" {
			joining = append(joining, &n.Hub.Tenants[i])
		}
	}
	if len(joining) == 0 {
		return nil
	}
	if err := bindScheme(n, l); err != nil {
		return err
	}
	hub, err := n.options.Dev.Scheme(sandbox.SchemeSetup(joining, l.address(listenScheme)))
	if err != nil {
		return err
	}
	if err := l.bind(listenMojaloop, n.options.Dev.SchemeListen); err != nil {
		return err
	}
	for _, t := range joining {
		t.Mojaloop.Hub = "http://" + l.address(listenMojaloop)
	}
	n.background(hub.Run)
	handler := hub.Handler()
	l.handleCommon("/sim/mojaloop", handler)
	l.handleCommon("/sim/mojaloop/", handler)
	l.serveTLS(listenMojaloop, handler, nil)
	return nil
}

// rejoinScheme gives applied tenants the address of the simulated scheme, whose participants are fixed at the start.
func rejoinScheme(p process, tenants []tenant.Tenant) error {
	address := "http://" + p.listeners.address(listenMojaloop)
	for i, t := range tenants {
		if t.Scheme != tenant.SchemeMojaloop || t.Mojaloop.Hub != "" {
			continue
		}
		if !slices.ContainsFunc(p.Hub.Tenants, func(first tenant.Tenant) bool { return first.ID == t.ID && first.Mojaloop.Hub == address }) {
			return fmt.Errorf("tenant %q can join the simulated scheme only through the configuration that payhub dev starts with", t.ID)
		}
		tenants[i].Mojaloop.Hub = address
	}
	return nil
}

// simulateProvider serves the simulator of the provider gsma or mpesa. It returns its address, and the one that it calls back.
func simulateProvider(h *Host, provider string) (url, callbackURL string, err error) {
	listener, s := listenGSMA, simulator.GSMA()
	if provider == "mpesa" {
		listener, s = listenMPESA, simulator.MPESA()
	}
	url, err = keep(h.node, listener, func(p process) (string, error) {
		if err := p.listeners.bind(listener, "127.0.0.1:0"); err != nil {
			return "", err
		}
		handler, stop, err := s.Simulate(h.faults, s.Accounts)
		if err != nil {
			return "", failure.New("start", "simulated "+s.Name+": "+err.Error(), "")
		}
		p.listeners.serve(listener, handler)
		p.onClose(stop)
		return "http://" + p.listeners.address(listener), nil
	})
	return url, "http://" + h.listeners.address(listenHTTP), err
}

// addDevRail gives the paying tenant of payhub dev its simulated rail.
func addDevRail(n *node, tenants []tenant.Tenant) {
	if n.dev {
		sandbox.AddRail(n.Loaded, tenants)
	}
}
