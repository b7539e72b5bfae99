package main

import (
	"context"

	"github.com/payhub/payhub/internal/sim/chaos/bank"
)

// measureOneNode compares the usual units of work on one node with those of the last release.
func measureOneNode(ctx context.Context, b *bench) error {
	m, err := b.oneTask("benchmark")
	if err != nil {
		return err
	}
	for _, load := range []struct {
		name string
		cpu  target
		run  func(*bench) (result, error)
	}{
		{"local payment", ratioAtMost(maxCPURatio), func(b *bench) (result, error) { return b.payOnDev(ctx, "payments", to(bank.PayeePhone)) }},
		{"one task", ratioAtMost(maxCPURatio), func(b *bench) (result, error) { return b.onCluster(ctx, "one-node", 1, 1, b.closedLoop(m)) }},
		{"Mojaloop payment", target{}, func(b *bench) (result, error) { return b.payThroughSimulator(ctx) }},
	} {
		now, released, err := b.againstRelease(ctx, load.run)
		if err != nil {
			return err
		}
		b.table.add(
			figure{name: load.name + ": rate", unit: "/s", value: now.perSecond, baseline: released.perSecond, against: "release"},
			figure{name: load.name + ": CPU", unit: "ms", value: now.cpu, baseline: released.cpu, against: "release", target: load.cpu},
			figure{name: load.name + ": log", unit: "KB", value: now.logKB, baseline: released.logKB, against: "release"},
		)
	}
	return nil
}
