package main

import (
	"context"
	"fmt"
	"time"

	"github.com/payhub/payhub/test/kafka"
)

// soakWindows is the number of samples of a soak.
const soakWindows = 12

// sample is one window of a soak, with the memory and disk of all nodes at its end, in MB.
type sample struct {
	result
	memory, disk float64
}

// measureSoak runs Fineract payments at half the capacity of three nodes that export to Kafka. Idempotency keys and snapshots expire
// within one window, so that the state can reach its plateau. It compares the last third of the run with the middle third.
func measureSoak(ctx context.Context, b *bench) error {
	broker, err := kafka.Start(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = broker.Stop() }() // a folder that stays is a temporary one
	window := max(b.window(b.soak)/soakWindows, time.Second).Round(time.Second)
	core, err := startFineract(payers, 0)
	if err != nil {
		return err
	}
	defer core.Close()
	n, err := b.startExporting(ctx, broker.Address, "soak", "--roles", allRoles, "--hub.tenants", core.tenants(),
		"--engine.idempotency.retention", window.String(), "--engine.snapshot.interval", window.String())
	if err != nil {
		return err
	}
	defer n.end()
	c := n.newPayer(core.ownAccounts)
	capacity, err := b.capacity(ctx, n, c)
	if err != nil {
		return err
	}
	samples, err := b.sampleSoak(ctx, n, c, work{servers: n.processes(), rate: int(capacity.perSecond / 2), window: window})
	if err != nil {
		return err
	}
	const against = "middle third"
	middle, last := meanSample(samples[soakWindows/3:2*soakWindows/3]), meanSample(samples[2*soakWindows/3:])
	b.table.add(
		figure{name: fmt.Sprintf("soak of %v: payments", soakWindows*window), unit: "/s", value: last.perSecond, baseline: capacity.perSecond, against: "capacity"},
		figure{name: "soak: dropped requests", value: float64(c.dropped.Load()), baseline: float64(c.made.Load()), against: "payments"},
		figure{name: "soak, last third: CPU of all nodes", unit: "ms", value: last.cpu, baseline: middle.cpu, against: against},
		figure{name: "soak, last third: memory of all nodes", unit: "MB", value: last.memory, baseline: middle.memory, against: against, target: ratioAtMost(1.1)},
		figure{name: "soak, last third: disk of all nodes", unit: "MB", value: last.disk, baseline: middle.disk, against: against, target: ratioAtMost(1.1)},
	)
	b.table.add(latencies("soak, last third", last.result, middle.result, against, ratioAtMost(1.25))...)
	return nil
}

func (b *bench) sampleSoak(ctx context.Context, n nodes, c *payer, w work) (samples []sample, err error) {
	for i := range soakWindows {
		var s sample
		if s.result, err = callAtARate(ctx, w, c.next(ctx)); err != nil {
			return nil, err
		}
		for _, node := range n {
			s.memory += node.status("VmRSS")
			s.disk += folderSize(node.data)
		}
		b.say("soak %d/%d: %d/s, p50 %.0f ms, p99 %.0f ms, CPU %.1f ms, memory %.0f MB, disk %.0f MB; %s",
			i+1, soakWindows, w.rate, s.p50, s.p99, s.cpu, s.memory, s.disk, machine())
		samples = append(samples, s)
	}
	return samples, nil
}

func meanSample(samples []sample) (m sample) {
	var results []result
	for _, s := range samples {
		results = append(results, s.result)
		m.memory += s.memory / float64(len(samples))
		m.disk += s.disk / float64(len(samples))
	}
	m.result = mean(results)
	return m
}

// startExporting starts three nodes with three replicas of three partitions, which export records and payment events to a broker.
func (b *bench) startExporting(ctx context.Context, broker, topic string, settings ...string) (nodes, error) {
	return b.startCluster(ctx, 3, 3, 3, append(settings, "--exporters", kafkaExporter(broker, topic, "payments: true"))...)
}

// capacity returns the rate of payments that the nodes sustain. The warm-up is long enough for a new broker's JVM.
func (b *bench) capacity(ctx context.Context, n nodes, c *payer) (result, error) {
	w := work{servers: n.processes(), inFlight: payers, warm: b.window(20 * time.Second), window: b.window(20 * time.Second)}
	return n.exported(ctx, func() (result, error) { return callInALoop(ctx, w, c.next(ctx)) })
}
