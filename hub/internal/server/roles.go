package server

import (
	"context"
	"time"

	"github.com/payhub/payhub/hub/internal/dev/processtest"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/failure"
)

// startRoles starts the parts of the node's roles, each after those that it needs.
func startRoles(ctx context.Context, p process) error {
	addDevRail(p.node, p.Hub.Tenants)
	if err := simulateScheme(p.node, p.listeners); err != nil {
		return err
	}
	gateway, store, err := startCluster(ctx, p)
	if err != nil {
		return err
	}
	p.starting("connectors and the payment API start")
	if !p.HasRole("hub") && !p.HasRole("connectors") {
		return followAtGateway(ctx, p, store)
	}
	if store == nil {
		if store, err = openStore(ctx, p.node); err != nil {
			return err
		}
	}
	client, err := dialGateway(p)
	if err == nil && p.HasRole("hub") {
		err = flowDeployer{p, client, store}.start(ctx)
	}
	if err != nil {
		return err
	}
	return startGenerations(ctx, p, store, func(ctx context.Context, h *Host) (err error) {
		h.archive = archiveOf(h, store)
		h.refunds = refund.New(h.Client, nil, h.archive, time.Now)
		h.ledgers, err = openLedgers(ctx, h.node)
		if err == nil && h.HasRole("connectors") {
			err = startConnectors(ctx, h, store)
		}
		if err == nil && h.HasRole("hub") {
			err = startHub(h, gateway, store)
		}
		return err
	})
}

// followAtGateway keeps the checks of a gateway without a hub in step with the tenants' settings.
func followAtGateway(ctx context.Context, p process, store *ops.Store) error {
	if !p.HasRole("gateway") {
		return nil
	}
	return startGenerations(ctx, p, store, func(context.Context, *Host) error { return nil })
}

// startCluster starts the roles engine and gateway. It returns nil for a gateway or an operations store that the node does not have.
func startCluster(ctx context.Context, p process) (g *ownGateway, store *ops.Store, err error) {
	var clock *processtest.Clock
	if p.dev {
		clock = &processtest.Clock{}
	}
	switch {
	case p.HasRole("engine"):
		store, err = startEngine(ctx, p, clock)
	case p.HasRole("gateway"):
		err = joinAsGateway(ctx, p)
	default:
		return nil, nil, nil
	}
	if err != nil {
		return nil, nil, err
	}
	router := p.cluster.member().Router()
	if !p.HasRole("gateway") {
		return nil, store, publishAccessRecordsAtEngine(p.node, p.listeners.access, router)
	}
	g, err = startGateway(p, router, store, clock)
	return g, store, err
}

// startConnectors serves the jobs of the general connectors, the account systems and the hold reaper.
func startConnectors(ctx context.Context, h *Host, store *ops.Store) error {
	general, err := generalHandlers(h)
	if err != nil {
		return failure.AtStart(err)
	}
	h.workers.serve("connectors", general)
	if len(h.Hub.Tenants) == 0 {
		return nil
	}
	handlers, err := accountSystemHandlers(h)
	if err != nil {
		return err
	}
	if err := auditLedgers(h, store); err != nil {
		return err
	}
	h.workers.serve("ams", handlers)
	return startReaper(ctx, h)
}
