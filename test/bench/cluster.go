package main

import (
	"context"
	"fmt"
	"slices"
	"syscall"
	"time"
)

// clusterZeebeRate is what three Zeebe brokers that share two cores can do, so that their latency means something.
const clusterZeebeRate = 50

var clusterLoops = []int{64, 128, 256}

// measureCluster drives three nodes with replication factor 3 and 3 partitions through the gateways of all of them, then three
// Zeebe brokers in the same shape, with the same generator.
func measureCluster(ctx context.Context, b *bench) error {
	m, err := b.oneTask("benchmark")
	if err != nil {
		return err
	}
	ours, paced, err := b.clusterOurs(ctx, m)
	if err != nil {
		return err
	}
	theirs, theirsPaced := make([]result, len(clusterLoops)), result{}
	var failed error // what Zeebe could not do on a busy machine is missing as a baseline alone
	if b.oracle != "" {
		var found []result
		found, theirsPaced, failed = b.clusterZeebe(ctx, m)
		copy(theirs, found)
	}
	for i, c := range clusterLoops {
		b.table.add(
			figure{
				name: fmt.Sprintf("RF=3, 3 partitions: instances/s, %d in flight", c), unit: "/s", value: ours[i].perSecond, higher: true,
				baseline: theirs[i].perSecond, against: "3 Zeebe", byRatio: true, now: 12, aim: 25,
			},
			figure{
				name: fmt.Sprintf("RF=3, 3 partitions: CPU per instance over all nodes, %d in flight", c), unit: "ms", value: ours[i].cpu,
				now: 0.8, aim: 0.2, baseline: theirs[i].cpu, against: "3 Zeebe",
			},
		)
	}
	against := fmt.Sprintf("3 Zeebe at %d/s", clusterZeebeRate)
	b.table.add(
		figure{name: "RF=3: create to completed at 500/s, p50", unit: "ms", value: paced.p50, now: 5, aim: 1, baseline: theirsPaced.p50, against: against},
		figure{name: "RF=3: create to completed at 500/s, p99", unit: "ms", value: paced.p99, now: 25, aim: 3, baseline: theirsPaced.p99, against: against},
		figure{name: "RF=3: CPU per instance over all nodes at 500/s", unit: "ms", value: paced.cpu, baseline: theirsPaced.cpu, against: against},
	)
	return failed
}

// clusterOurs runs the open loop, then the closed ones, whose bytes it takes. A closed loop ends with jobs leased to a generator that is
// gone: in an open loop after it they would count as instances that took a minute.
func (b *bench) clusterOurs(ctx context.Context, m model) (closed []result, paced result, err error) {
	n, err := b.startCluster(ctx, 3, 3, 3)
	if err != nil {
		return nil, result{}, err
	}
	defer n.end()
	w := work{address: n.gateways(), servers: n.processes(), model: m, warm: 5 * time.Second, window: b.window(20 * time.Second)}
	w.rate = 500
	if paced, err = n.best(ctx, "cluster-500", w); err != nil {
		return nil, result{}, err
	}
	w.rate = 0
	before, err := n.volume(ctx)
	if err != nil {
		return nil, result{}, err
	}
	for _, w.inFlight = range clusterLoops {
		r, err := n.best(ctx, fmt.Sprintf("cluster-c%d", w.inFlight), w)
		if err != nil {
			return nil, result{}, err
		}
		closed = append(closed, r)
	}
	after, err := n.volume(ctx)
	if err != nil {
		return nil, result{}, err
	}
	b.tableVolume(before, after)
	return closed, paced, b.idle(ctx, n)
}

// best repeats a window and keeps the one with the highest rate or, at a given rate, the lowest p50; runs that fail are told of: what disturbs a run on a
// machine that others use too can only make it worse.
func (n nodes) best(ctx context.Context, name string, w work) (best result, err error) {
	return n[0].bench.best(ctx, func() (result, error) { return n[0].measured(ctx, name, w) }, w.rate > 0)
}

func (b *bench) best(ctx context.Context, run func() (result, error), paced bool) (best result, err error) {
	var failed error
	for range max(b.runs, 1) {
		r, err := run()
		if err != nil {
			failed = err
			b.say("a run failed: %v", err)
			continue
		}
		if best.perSecond == 0 || paced && r.p50 < best.p50 || !paced && r.perSecond > best.perSecond {
			best = r
		}
	}
	if best.perSecond == 0 {
		return best, failed
	}
	return best, ctx.Err()
}

// clusterZeebe runs the same loops against three brokers, their JVMs warmed for a minute.
func (b *bench) clusterZeebe(ctx context.Context, m model) (closed []result, paced result, err error) {
	brokers, addresses, err := b.startBrokers(ctx, 3, 3)
	if err != nil {
		return nil, result{}, err
	}
	defer stopAll(brokers, syscall.SIGTERM)
	w := work{address: addresses, servers: brokers, model: m, warm: 60 * time.Second, window: b.window(20 * time.Second), poll: true}
	run := func() (result, error) {
		r, err := b.load.run(ctx, w)
		w.warm = 5 * time.Second
		return r, err
	}
	for _, w.inFlight = range clusterLoops {
		r, err := b.best(ctx, run, false)
		if err != nil {
			return closed, result{}, err
		}
		closed = append(closed, r)
	}
	w.inFlight, w.rate = 0, clusterZeebeRate
	paced, err = b.best(ctx, run, true)
	return closed, paced, err
}

// volume is what a cluster has written and sent so far.
type volume struct{ instances, logged, sent, syncs, batches float64 }

func (n nodes) volume(ctx context.Context) (v volume, err error) {
	for name, into := range map[string]*float64{
		"payhub_partition_commands_total": &v.instances, "payhub_log_bytes_total": &v.logged,
		"payhub_log_syncs_total": &v.syncs, "payhub_partition_batches_total": &v.batches,
	} {
		if *into, err = n.sum(ctx, name); err != nil {
			return v, err
		}
	}
	v.instances /= 2 // each is created and completed
	v.sent, err = n.wire(ctx)
	return v, err
}

// tableVolume adds what an instance cost between two looks.
func (b *bench) tableVolume(before, after volume) {
	count := after.instances - before.instances
	per := func(a, b float64) float64 { return (a - b) / count }
	b.table.add(
		figure{name: "RF=3: log per instance, on each node", unit: "KB", value: per(after.logged, before.logged) / 3 / 1024},
		figure{name: "RF=3: between nodes per instance, both ways, all nodes", unit: "KB", value: per(after.sent, before.sent) / 1024},
		figure{name: "RF=3: fsyncs per instance, all nodes", value: per(after.syncs, before.syncs)},
		figure{name: "RF=3: entries per instance", value: per(after.batches, before.batches)},
	)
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
		figure{name: "RF=3, 3 partitions: CPU of all nodes at rest", unit: "% of a core", value: 100 * float64(cpuOf(n.processes())-cpu) / float64(took)},
		figure{name: "RF=3, 3 partitions: between nodes at rest", unit: "KB/s", value: (after - before) / 1024 / took.Seconds()},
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
	r, err := n.best(ctx, "followers", work{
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
		figure{name: "RF=3, 1 partition: instances/s at the leader, 128 in flight", unit: "/s", value: r.perSecond, higher: true},
		figure{name: "RF=3, 1 partition: CPU per instance over all nodes", unit: "ms", value: r.cpu},
		figure{name: "RF=3, 1 partition: CPU of a follower as a share of the leader's", unit: "%", value: 100 * share, now: 50, aim: 30},
	)
	return nil
}

// measurePartitions compares one node with 8 partitions with one with 1, in turns, at a rate both can do and as fast as they can.
func measurePartitions(ctx context.Context, b *bench) error {
	m, err := b.oneTask("benchmark")
	if err != nil {
		return err
	}
	var servers []nodes
	for _, partitions := range []int{1, 8} {
		n, err := b.startCluster(ctx, 1, partitions, 1)
		if err != nil {
			return err
		}
		defer n.end()
		servers = append(servers, n)
	}
	rounds := max(b.runs, 1) // of which means count: the best of each would compare different moments of the machine
	for _, load := range []struct {
		name           string
		rate, inFlight int
	}{{"at 1000/s", 1000, 0}, {"128 in flight", 0, 128}} {
		var mean [2]result
		for range rounds {
			for i, n := range servers {
				r, err := n[0].measured(ctx, fmt.Sprintf("partitions-%d", i), work{
					address: n.gateways(), servers: n.processes(), model: m, rate: load.rate, inFlight: load.inFlight,
					warm: 3 * time.Second, window: b.window(20 * time.Second),
				})
				if err != nil {
					return err
				}
				mean[i].cpu += r.cpu / float64(rounds)
				mean[i].perSecond += r.perSecond / float64(rounds)
			}
		}
		b.table.add(
			figure{name: "1 node: CPU per instance with 8 partitions, " + load.name, unit: "ms", value: mean[1].cpu, baseline: mean[0].cpu, against: "1 partition"},
			figure{name: "1 node: what 8 partitions cost more, " + load.name, unit: "%", value: max(0, 100*(mean[1].cpu/mean[0].cpu-1)), now: 20, aim: 5},
			figure{name: "1 node: instances/s with 8 partitions, " + load.name, unit: "/s", value: mean[1].perSecond, higher: true, baseline: mean[0].perSecond, against: "1 partition"},
		)
	}
	return nil
}
