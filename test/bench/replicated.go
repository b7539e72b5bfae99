package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/sim/chaos/bank"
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

const (
	allRoles    = "[engine, gateway, hub, connectors]"
	bothTenants = "[" + bank.PayerTenant + ", " + bank.PayeeTenant + "]"
)

// withLedgers runs a load while this process serves the jobs of the nodes' account systems.
func (b *bench) withLedgers(ctx context.Context, n nodes, load variant) (p result, err error) {
	folder, err := os.MkdirTemp(b.folder, "bank-")
	if err != nil {
		return p, err
	}
	defer os.RemoveAll(folder)
	var gateways []*sdk.Client
	for _, s := range n {
		gateway, err := sdk.Dial(s.addresses["grpc"])
		if err != nil {
			return p, err
		}
		defer gateway.Close()
		gateways = append(gateways, gateway)
	}
	ledgers, err := bank.Open(ctx, folder)
	if err != nil {
		return p, err
	}
	defer func() { err = errors.Join(err, ledgers.Close()) }()
	ledgers.Serve(gateways, slog.New(slog.DiscardHandler))
	return load()
}
