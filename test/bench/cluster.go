package main

import (
	"context"
	"fmt"
	"slices"
	"time"
)

// pacedRate is the rate of instances at which latency is measured.
const pacedRate = 500

// measureCluster drives three nodes through the gateways of all of them.
func measureCluster(ctx context.Context, b *bench) error {
	m, err := b.oneTask("benchmark")
	if err != nil {
		return err
	}
	r, err := b.inTurns(
		func() (result, error) { return b.onCluster(ctx, "cluster", 3, 3, b.closedLoop(m)) },
		func() (result, error) { return b.onCluster(ctx, "one-node", 1, 1, b.closedLoop(m)) },
	)
	if err != nil {
		return err
	}
	b.table.add(
		figure{name: "RF=3, one task: instances", unit: "/s", value: r[0].perSecond, baseline: r[1].perSecond, against: "1 node"},
		figure{name: "RF=3, one task: CPU of all nodes per instance", unit: "ms", value: r[0].cpu, baseline: r[1].cpu, against: "1 node", target: ratioAtMost(1.8)},
	)
	now, released, err := b.againstRelease(ctx, func(b *bench) (result, error) {
		return b.onCluster(ctx, "cluster-paced", 3, 3, b.openLoop(m, pacedRate))
	})
	if err != nil {
		return err
	}
	b.table.add(latencies(fmt.Sprintf("RF=3, one task at %d/s", pacedRate), now, released, "release", ratioAtMost(1))...)
	n, err := b.startCluster(ctx, 3, 3, 3)
	if err != nil {
		return err
	}
	defer n.end()
	return b.idle(ctx, n)
}

// idle takes what a cluster uses while nothing happens: heartbeats of its partitions.
func (b *bench) idle(ctx context.Context, n nodes) error {
	if err := pause(ctx, 2*time.Second); err != nil {
		return err
	}
	cpu, began := cpuOf(n.processes()), time.Now()
	before, err := n.wire(ctx)
	if err != nil {
		return err
	}
	if err := pause(ctx, 10*time.Second); err != nil {
		return err
	}
	after, err := n.wire(ctx)
	if err != nil {
		return err
	}
	took := time.Since(began)
	b.table.add(
		figure{name: "RF=3, idle: CPU of all nodes", unit: "% of a core", value: 100 * float64(cpuOf(n.processes())-cpu) / float64(took), target: atMost(3)},
		figure{name: "RF=3, idle: traffic between nodes", unit: "KB/s", value: (after - before) / 1024 / took.Seconds()},
	)
	return nil
}

// measureFollowers drives the leader of the only partition of three nodes, so that the others do nothing but follow.
func measureFollowers(ctx context.Context, b *bench) error {
	m, err := b.oneTask("benchmark")
	if err != nil {
		return err
	}
	n, err := b.startCluster(ctx, 3, 1, 3)
	if err != nil {
		return err
	}
	defer n.end()
	leader, err := n.leader(ctx)
	if err != nil {
		return err
	}
	used := func() (leads, follow time.Duration) {
		for _, s := range n {
			if s == leader {
				leads += s.cpu()
			} else {
				follow += s.cpu()
			}
		}
		return leads, follow
	}
	leads, follow := used()
	r, err := leader.measured(ctx, "followers", work{
		address: leader.addresses["grpc"], servers: n.processes(), model: m, inFlight: 128, warm: 5 * time.Second, window: b.window(20 * time.Second),
	})
	if err != nil {
		return err
	}
	leadsNow, followNow := used()
	switch still, err := n.leader(ctx); {
	case err != nil:
		return fmt.Errorf("nobody says who leads after the load, so that the shares say nothing: %w", err)
	case still != leader:
		return fmt.Errorf("the leader changed meanwhile from node %d to node %d: the shares say nothing (give the machine rest and run it again)",
			slices.Index(n, leader), slices.Index(n, still))
	}
	share := float64(followNow-follow) / 2 / float64(leadsNow-leads)
	b.table.add(
		figure{name: "RF=3, 1 partition: instances/s at the leader, 128 in flight", unit: "/s", value: r.perSecond},
		figure{name: "RF=3, 1 partition: CPU per instance over all nodes", unit: "ms", value: r.cpu},
		figure{name: "RF=3, 1 partition: CPU of a follower as a share of the leader's", unit: "%", value: 100 * share, target: atMost(50)},
	)
	return nil
}

// measurePartitions compares one node with 8 partitions with one with 1, in turns, at a rate both can do and as fast as they can.
func measurePartitions(ctx context.Context, b *bench) error {
	m, err := b.oneTask("benchmark")
	if err != nil {
		return err
	}
	for name, w := range map[string]work{"at 1000/s": b.openLoop(m, 1000), "at saturation": b.closedLoop(m)} {
		r, err := b.inTurns(
			func() (result, error) { return b.onCluster(ctx, "partitions-8", 1, 8, w) },
			func() (result, error) { return b.onCluster(ctx, "partitions-1", 1, 1, w) },
		)
		if err != nil {
			return err
		}
		b.table.add(figure{
			name: "8 partitions " + name + ": CPU per instance", unit: "ms", value: r[0].cpu, baseline: r[1].cpu, against: "1 partition", target: ratioAtMost(1.2),
		})
	}
	return nil
}
