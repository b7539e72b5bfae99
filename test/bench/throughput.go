package main

import (
	"context"
	"fmt"
	"syscall"
	"time"
)

// inFlight is the concurrency of closed loops of instances.
const inFlight = 128

// closedLoop and openLoop are loads of the one-task process that still lack their servers.
func (b *bench) closedLoop(m model) work {
	return work{model: m, inFlight: inFlight, warm: b.window(3 * time.Second), window: b.window(10 * time.Second)}
}

func (b *bench) openLoop(m model, rate int) work {
	return work{model: m, rate: rate, warm: 3 * time.Second, window: b.window(10 * time.Second)}
}

// onCluster runs a load on a new cluster in which every node has a replica of every partition.
func (b *bench) onCluster(ctx context.Context, name string, size, partitions int, w work, settings ...string) (result, error) {
	n, err := b.startCluster(ctx, size, partitions, size, settings...)
	if err != nil {
		return result{}, err
	}
	defer n.end()
	w.address, w.servers = n.gateways(), n.processes()
	r, err := n.exported(ctx, func() (result, error) { return n[0].measured(ctx, name, w) })
	if err != nil {
		return r, err
	}
	total, err := n.spent(ctx)
	r.logKB = total.logged / 1024 / float64(size) / (total.commands / 2) // an instance is created and completed
	return r, err
}

// measureThroughput compares one node without exporters with the spike.
func measureThroughput(ctx context.Context, b *bench) error {
	m, err := b.oneTask("benchmark")
	if err != nil {
		return err
	}
	variants := []variant{func() (result, error) { return b.onCluster(ctx, "one-node", 1, 1, b.closedLoop(m)) }}
	if b.shared != "" {
		spike, err := b.spike(ctx, b.closedLoop(m))
		if err != nil {
			return err
		}
		variants = append(variants, spike)
	}
	r, err := b.inTurns(variants...)
	if err != nil {
		return err
	}
	r = append(r, result{}) // in place of a spike that is absent
	b.table.add(
		figure{name: "one task: instances", unit: "/s", value: r[0].perSecond, baseline: r[1].perSecond, against: "spike"},
		figure{name: "one task: CPU per instance", unit: "ms", value: r[0].cpu, baseline: r[1].cpu, against: "spike", target: ratioAtMost(1.4)},
		figure{name: "one task: log per instance", unit: "KB", value: r[0].logKB},
	)
	return nil
}

// zeebeRate is far enough below Zeebe's capacity for its latency to mean something.
const zeebeRate = 100

// measureZeebe compares one node with one warm Zeebe broker. Each load runs on payhub right after Zeebe's last window of it.
func measureZeebe(ctx context.Context, b *bench) error {
	m, err := b.oneTask("benchmark")
	if err != nil {
		return err
	}
	s, err := b.startPayhub(ctx, "server")
	if err != nil {
		return err
	}
	defer s.end()
	var zeebe *process
	var address string
	if b.shared != "" && !b.noZeebe {
		if zeebe, address, err = b.startZeebe(ctx, m); err != nil {
			return err
		}
		defer zeebe.stop(syscall.SIGTERM)
	}
	compare := func(w work, run func(context.Context, work) (result, error), repeat func(variant) (result, error)) (ours, theirs result, err error) {
		if zeebe != nil {
			z := w
			z.address, z.servers, z.poll, z.window = address, []*process{zeebe}, true, 2*w.window
			if theirs, err = repeat(func() (result, error) { return run(ctx, z) }); err != nil {
				return ours, theirs, fmt.Errorf("zeebe: %w", err)
			}
		}
		w.address, w.servers = s.addresses["grpc"], []*process{s.process}
		ours, err = run(ctx, w)
		return ours, theirs, err
	}
	for _, load := range []struct {
		name string
		run  func(context.Context, work) (result, error)
	}{{"one task", b.load.run}, {"ten tasks", runTenTasks}} {
		ours, theirs, err := compare(b.closedLoop(m), load.run, warmed)
		if err != nil {
			return err
		}
		b.table.add(
			figure{name: load.name + ": instances", unit: "/s", value: ours.perSecond, baseline: theirs.perSecond, against: "Zeebe", target: ratioAtLeast(10)},
			figure{name: load.name + ": CPU per instance", unit: "ms", value: ours.cpu, baseline: theirs.cpu, against: "Zeebe"},
		)
	}
	// A process of its own, because the jobs that closed loops left leased would count as slow instances.
	if m, err = b.oneTask("paced"); err != nil {
		return err
	}
	ours, theirs, err := compare(b.openLoop(m, zeebeRate), b.load.run, func(once variant) (result, error) { return once() })
	if err == nil {
		b.table.add(latencies(fmt.Sprintf("one task at %d/s", zeebeRate), ours, theirs, "Zeebe", target{})...)
	}
	return err
}

// latencies are the figures for p50 and p99.
func latencies(name string, r, baseline result, against string, t target) []figure {
	return []figure{
		{name: name + ": p50", unit: "ms", value: r.p50, baseline: baseline.p50, against: against, target: t},
		{name: name + ": p99", unit: "ms", value: r.p99, baseline: baseline.p99, against: against, target: t},
	}
}
