package server

import (
	"context"

	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/hub/ops"
)

// startParts starts what the node's roles ask for, each part after those it needs, and registers
// with onStop and onReady how each ends and when it is ready.
func startParts(ctx context.Context, n *node) error {
	if err := n.simulateScheme(ctx); err != nil {
		return err
	}
	var store *ops.Store
	if n.HasRole("engine") {
		outside, err := n.readExporters(ctx)
		if err != nil {
			return err
		}
		n.starts("the engine opens its log, and waits for the others if its cluster is new (start the nodes of engine.initialContactPoints)")
		engine, err := n.startEngine(ctx, func() (exporters []enginenode.Exporter, err error) {
			if store, exporters, err = n.openOperations(ctx); err != nil {
				return nil, err
			}
			sinks, err := n.makeExporters(outside)
			return append(exporters, sinks...), err
		})
		if err != nil {
			return err
		}
		if n.HasRole("gateway") {
			err = n.startGateway(engine.Router(), store)
		} else {
			err = n.publishAccessRecordsAtEngine(engine.Router())
		}
		if err != nil {
			return err
		}
	} else if n.HasRole("gateway") {
		n.starts("the gateway looks for its cluster (engine.initialContactPoints names nodes of it)")
		router, err := n.joinAsGateway(ctx)
		if err != nil {
			return err
		}
		if err := n.startGateway(router, nil); err != nil {
			return err
		}
	}
	if store == nil && n.HasRole("hub") {
		var err error
		if store, _, err = n.openOperations(ctx); err != nil {
			return err
		}
	}
	n.starts("connectors and the payment API start")
	ledgers, err := n.openLedgers(ctx)
	if err != nil {
		return err
	}
	client, err := n.dialGateway()
	if err != nil || client == nil {
		return err
	}
	wallets, err := n.providers(ctx, ledgers.faults)
	if err != nil {
		return err
	}
	if err := n.startConnectors(ctx, client, ledgers, wallets); err != nil {
		return err
	}
	return n.startHub(ctx, client, store, ledgers, wallets)
}
