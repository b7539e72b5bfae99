package main

import (
	"context"
	"time"

	"github.com/payhub/payhub/test/kafka"
)

// measureProduction measures what a bank runs: three nodes that export to Kafka and pay through the guard. Below capacity, fewer
// commands share a log entry and an fsync, so a payment costs more there. Sizing starts from that figure.
func measureProduction(ctx context.Context, b *bench) error {
	broker, err := kafka.Start(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = broker.Stop() }() // a folder that stays is a temporary one
	core, err := startFineract()
	if err != nil {
		return err
	}
	defer core.Close()
	n, err := b.startProduction(ctx, broker.Address, "--roles", "[engine, gateway, hub, connectors]", "--hub.tenants", core.tenants())
	if err != nil {
		return err
	}
	defer n.end()
	c := n.newPayer(ownAccounts)
	capacity, err := b.capacity(ctx, n, c)
	if err != nil {
		return err
	}
	w := work{servers: n.processes(), rate: int(capacity.perSecond / 2), warm: 2 * time.Second, window: b.window(20 * time.Second)}
	defer n[0].profile(ctx, "production", w)()
	half, err := callAtARate(ctx, w, c.next(ctx))
	if err != nil {
		return err
	}
	const name, against = "production at half capacity", "capacity"
	b.table.add(
		figure{name: name + ": payments", unit: "/s", value: half.perSecond, baseline: capacity.perSecond, against: against},
		figure{name: name + ": CPU of all nodes", unit: "ms", value: half.cpu, baseline: capacity.cpu, against: against},
	)
	b.table.add(latencies(name, half, capacity, against, target{})...)
	return nil
}

// startProduction starts three nodes with three replicas of three partitions, which export records and payment events to a broker.
func (b *bench) startProduction(ctx context.Context, broker string, settings ...string) (nodes, error) {
	return b.startCluster(ctx, 3, 3, 3, append(settings, "--exporters", kafkaExporter(broker, "production", "payments: true"))...)
}

// capacity returns the rate of payments that the nodes sustain. The warm-up is long enough for a new broker's JVM.
func (b *bench) capacity(ctx context.Context, n nodes, c *payer) (result, error) {
	w := work{servers: n.processes(), inFlight: payers, warm: b.window(20 * time.Second), window: b.window(20 * time.Second)}
	return n.exported(ctx, func() (result, error) { return callInALoop(ctx, w, c.next(ctx)) })
}
