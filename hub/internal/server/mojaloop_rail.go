package server

import (
	"context"

	"github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/flows/contract"
	v1 "github.com/payhub/payhub/hub/internal/clients/v1"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/internal/payment"
)

// schemeRail returns a tenant's Mojaloop scheme as a rail; nil if it has none. The role hub reports settings that cannot be used.
func schemeRail(h *Host, t tenant.Tenant) *places.Configured {
	if t.Scheme != tenant.SchemeMojaloop || t.UsesPheeFlows() {
		return nil
	}
	if h.Client == nil { // a check of the configuration must not write the participant's secret
		return nil
	}
	log := h.log.With("tenant", t.ID, "rail", tenant.SchemeMojaloop)
	c := &places.Configured{
		Place: payment.Place{Tenant: t.ID, Rail: tenant.SchemeMojaloop}, Kind: tenant.SchemeMojaloop, Engine: h.Client, Now: h.now, Log: log,
	}
	if h.isMocked() {
		c.Rail = h.options.mocks.Rail
		return c
	}
	p, err := h.participants[t.ID]()
	if err != nil {
		log.Warn("this node cannot make payments over the tenant's Mojaloop scheme", "error", err)
		return nil
	}
	alone := !h.Clustered() && h.Hub.Gateway == "" && h.HasRole("hub")
	c.Rail = mojaloop.NewRail(p, h.Client, alone)
	return c
}

// serveSchemeRail gives the rail the switch's messages about payments with legs. Such payments may be in flight whatever the default is.
func serveSchemeRail(h *Host, t tenant.Tenant, server *mojaloop.Server) error {
	all, err := h.rails()
	if on := all.Find(t.ID, tenant.SchemeMojaloop); on != nil {
		if scheme, ok := on.Rail.(*mojaloop.Rail); ok {
			scheme.Serve(server, h.starter)
			scheme.Paused = on.KnownToBePaused
		}
	}
	return err
}

func confirmHolder(h *Host) v1.ConfirmHolder {
	return func(ctx context.Context, tenantID string, found contract.Party, query int64) (contract.SchemeAnswer, error) {
		participant, err := h.participants[tenantID]()
		if err != nil {
			return contract.SchemeAnswer{}, err
		}
		return participant.ConfirmHolder(ctx, h.Client, found, query)
	}
}
