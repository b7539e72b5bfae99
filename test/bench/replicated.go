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

// compareSizes runs one node, three, three and one, and takes means: a machine that gets faster or slower meanwhile favours neither.
func (b *bench) compareSizes(ctx context.Context, kind string, pay func(ctx context.Context, size int) (paid, error)) error {
	mean := map[int]*paid{1: {}, 3: {}}
	for _, size := range []int{1, 3, 3, 1} {
		p, err := pay(ctx, size)
		if err != nil {
			return fmt.Errorf("%s payments at %d nodes: %w", kind, size, err)
		}
		m := mean[size]
		m.rate, m.p50, m.cpu = m.rate+p.rate/2, m.p50+p.p50/2, m.cpu+p.cpu/2
	}
	one, three := mean[1], mean[3]
	b.table.add(
		figure{name: "RF=3, " + kind + ": payments/s", unit: "/s", value: three.rate, higher: true, baseline: one.rate, against: "1 node", byRatio: true, now: 0.6},
		figure{name: "RF=3, " + kind + ": until COMMITTED is seen, p50", unit: "ms", value: three.p50, baseline: one.p50, against: "1 node"},
		figure{name: "RF=3, " + kind + ": CPU of all nodes per payment, without ledgers", unit: "ms", value: three.cpu, baseline: one.cpu, against: "1 node"},
	)
	return nil
}

// startHubs starts a cluster of hubs with one partition and as many copies of it as nodes.
func (b *bench) startHubs(ctx context.Context, size int, settings ...string) (nodes, error) {
	return b.startCluster(ctx, size, 1, size, append(settings, "--roles", "[engine, gateway, hub]")...)
}

// payLocally makes payments between two tenants of a cluster.
func (b *bench) payLocally(ctx context.Context, size int) (paid, error) {
	n, err := b.startHubs(ctx, size, "--hub.tenants", fmt.Sprintf("[%s, %s]", bank.PayerTenant, bank.PayeeTenant))
	if err != nil {
		return paid{}, err
	}
	defer n.end()
	return b.payWithLedgers(ctx, n, fmt.Sprintf("replicated-%d", size), bank.PayeePhone)
}

// payThroughScheme makes signed payments from a cluster through a simulated scheme, which calls its first node back.
func (b *bench) payThroughScheme(ctx context.Context, size int) (paid, error) {
	hub, err := b.startScheme(ctx)
	if err != nil {
		return paid{}, err
	}
	defer hub.end()
	n, err := b.startHubs(ctx, size, hub.settings()...)
	if err != nil {
		return paid{}, err
	}
	defer n.end()
	if err := hub.admit(ctx, n[0]); err != nil {
		return paid{}, err
	}
	return b.payWithLedgers(ctx, n, fmt.Sprintf("replicated-scheme-%d", size), payeeOfScheme)
}

// payWithLedgers makes payments at nodes and serves the jobs of their account systems.
func (b *bench) payWithLedgers(ctx context.Context, n nodes, name, payee string) (p paid, err error) {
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
	return b.payInALoop(ctx, n, name, payee)
}
