package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/chaos/bank"
)

// measureReplicatedPayments makes payments on three nodes that keep three copies of one partition, and on one node. Both have the
// ledgers outside, in this process: the copies are what differs.
func measureReplicatedPayments(ctx context.Context, b *bench) error {
	if err := b.compareSizes(ctx, "local", b.payLocally); err != nil {
		return err
	}
	return b.compareSizes(ctx, "Mojaloop", b.payThroughScheme)
}

// compareSizes compares payments on three nodes with those on one.
func (b *bench) compareSizes(ctx context.Context, kind string, pay func(ctx context.Context, size int) (result, error)) error {
	r, err := b.inTurns(func() (result, error) { return pay(ctx, 3) }, func() (result, error) { return pay(ctx, 1) })
	if err != nil {
		return fmt.Errorf("%s payments: %w", kind, err)
	}
	b.table.add(
		figure{name: "RF=3, " + kind + " payment: rate", unit: "/s", value: r[0].perSecond, baseline: r[1].perSecond, against: "1 node", target: ratioAtLeast(0.75)},
		figure{name: "RF=3, " + kind + " payment: CPU of all nodes, without ledgers", unit: "ms", value: r[0].cpu, baseline: r[1].cpu, against: "1 node"},
	)
	return nil
}

// startHubs starts a cluster of hubs with one partition and as many copies of it as nodes.
func (b *bench) startHubs(ctx context.Context, size int, settings ...string) (nodes, error) {
	return b.startCluster(ctx, size, 1, size, append(settings, "--roles", "[engine, gateway, hub]")...)
}

const bothTenants = "[" + bank.PayerTenant + ", " + bank.PayeeTenant + "]"

// payLocally makes payments between two tenants of a cluster.
func (b *bench) payLocally(ctx context.Context, size int) (result, error) {
	n, err := b.startHubs(ctx, size, "--hub.tenants", bothTenants)
	if err != nil {
		return result{}, err
	}
	defer n.end()
	return b.withLedgers(ctx, n, func() (result, error) {
		return b.payInALoop(ctx, n, fmt.Sprintf("replicated-%d", size), to(bank.PayeePhone))
	})
}

// payThroughScheme makes signed payments from a cluster through a simulated scheme, which calls its first node back.
func (b *bench) payThroughScheme(ctx context.Context, size int) (result, error) {
	hub, err := b.startScheme(ctx)
	if err != nil {
		return result{}, err
	}
	defer hub.end()
	n, err := b.startHubs(ctx, size, hub.settings()...)
	if err != nil {
		return result{}, err
	}
	defer n.end()
	if err := hub.admit(ctx, n[0]); err != nil {
		return result{}, err
	}
	return b.withLedgers(ctx, n, func() (result, error) {
		return b.payInALoop(ctx, n, fmt.Sprintf("replicated-scheme-%d", size), to(payeeOfScheme))
	})
}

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
