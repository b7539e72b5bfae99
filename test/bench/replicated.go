package main

import (
	"context"
	"fmt"
)

// measureReplicatedPayments makes Fineract payments on three nodes with three replicas of three partitions, and on one node with three
// partitions.
func measureReplicatedPayments(ctx context.Context, b *bench) error {
	r, err := b.inTurns(func() (result, error) { return b.payOnCluster(ctx, 3) }, func() (result, error) { return b.payOnCluster(ctx, 1) })
	if err != nil {
		return err
	}
	const name, against = "RF=3, Fineract payment", "1 node"
	b.table.add(
		figure{name: name + ": rate", unit: "/s", value: r[0].perSecond, baseline: r[1].perSecond, against: against, target: ratioAtLeast(0.75)},
		figure{name: name + ": CPU of all nodes", unit: "ms", value: r[0].cpu, baseline: r[1].cpu, against: against},
	)
	return nil
}

func (b *bench) payOnCluster(ctx context.Context, size int) (result, error) {
	core, err := startFineract(payers, 0)
	if err != nil {
		return result{}, err
	}
	defer core.Close()
	n, err := b.startCluster(ctx, size, 3, size, "--roles", allRoles, "--hub.tenants", core.tenants())
	if err != nil {
		return result{}, err
	}
	defer n.end()
	return b.payInALoop(ctx, n, fmt.Sprintf("replicated-%d", size), core.ownAccounts)
}

const allRoles = "[engine, gateway, hub, connectors]"
