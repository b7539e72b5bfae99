package main

import (
	"context"
	"fmt"
	"time"
)

// measureProduction measures what a bank runs: three nodes that pay on Fineract and export to Kafka. Both builds run at their
// capacity, and then at half of the capacity that the release had in its first turn.
func measureProduction(ctx context.Context, b *bench) error {
	release, err := b.release(ctx)
	if err != nil {
		return err
	}
	broker, err := b.startWarmKafka(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = broker.Stop() }() // a folder that stays is a temporary one
	p := production{broker: broker.Address, paced: map[*bench][]result{}}
	r, err := b.inTurns(func() (result, error) { return p.run(ctx, release) }, func() (result, error) { return p.run(ctx, b) })
	if err != nil {
		return err
	}
	const name, against = "production at capacity", "release"
	released, now := r[0], r[1]
	b.table.add(
		figure{name: name + ": rate", unit: "/s", value: now.perSecond, baseline: released.perSecond, against: against, target: ratioAtLeast(4)},
		figure{name: name + ": CPU of all nodes", unit: "ms", value: now.cpu, baseline: released.cpu, against: against},
		legsFigure(name, now),
	)
	b.table.add(latencies(name, now, released, against, target{})...)
	paced := fmt.Sprintf("production at %d/s", p.rate)
	released, now = mean(p.paced[release]), mean(p.paced[b])
	b.table.add(figure{name: paced + ": CPU of all nodes", unit: "ms", value: now.cpu, baseline: released.cpu, against: against})
	b.table.add(latencies(paced, now, released, against, ratioAtMost(0.4))...)
	return nil
}

// production holds what the turns of the group share.
type production struct {
	broker string
	turns  int
	rate   int // of the paced load; set by the first turn
	paced  map[*bench][]result
}

// run returns the capacity of a new cluster, and keeps its result under the paced load.
func (p *production) run(ctx context.Context, b *bench) (result, error) {
	core, err := startFineract(payers, 0)
	if err != nil {
		return result{}, err
	}
	defer core.Close()
	p.turns++
	n, err := b.startProduction(ctx, p.broker, fmt.Sprint("production-", p.turns), "--roles", allRoles, "--hub.tenants", core.tenants())
	if err != nil {
		return result{}, err
	}
	defer n.end()
	w := work{servers: n.processes(), inFlight: payers, warm: b.window(5 * time.Second), window: b.window(15 * time.Second)}
	capacity, err := n.pay(ctx, "production", w, core.ownAccounts)
	if err != nil {
		return result{}, err
	}
	if p.rate == 0 {
		p.rate = max(int(capacity.perSecond/2), 1)
	}
	w.rate, w.warm = p.rate, time.Second
	paced, err := callAtARate(ctx, w, n.newPayer(core.ownAccounts).next(ctx))
	p.paced[b] = append(p.paced[b], paced)
	return capacity, err
}

// startProduction starts three nodes with three replicas of three partitions, which export records and payment events to a broker.
func (b *bench) startProduction(ctx context.Context, broker, topic string, settings ...string) (nodes, error) {
	return b.startCluster(ctx, 3, 3, 3, append(settings, "--exporters", kafkaExporter(broker, topic, "payments: true"))...)
}

// capacity returns the rate of payments that the nodes sustain. The warm-up is long enough for a new broker's JVM.
func (b *bench) capacity(ctx context.Context, n nodes, c *payer) (result, error) {
	w := work{servers: n.processes(), inFlight: payers, warm: b.window(20 * time.Second), window: b.window(20 * time.Second)}
	return n.exported(ctx, func() (result, error) { return callInALoop(ctx, w, c.next(ctx)) })
}
