package main

import (
	"context"
	"fmt"
	"net/http"
	"os/exec"
	"sync"
	"sync/atomic"
	"time"
)

const (
	formedPartitions, scaledPartitions = 3, 6
	// retryEvery is after how many new payments a caller sends one of its old keys again.
	retryEvery = 5
)

// measureScaling adds partitions to three nodes while they pay. Its windows are before, during and after the change.
func measureScaling(ctx context.Context, b *bench) error {
	core, err := startFineract(payers, 0)
	if err != nil {
		return err
	}
	defer core.Close()
	n, err := b.startCluster(ctx, 3, formedPartitions, 3, "--roles", allRoles, "--hub.tenants", core.tenants())
	if err != nil {
		return err
	}
	defer n.end()
	load := &retryingLoad{nodes: n, payer: n.newPayer(core.ownAccounts)}
	before, err := load.measure(ctx, b.paymentLoop(n))
	if err != nil {
		return err
	}
	took, err := load.whileScaling(ctx, b.paymentLoop(n))
	if err != nil {
		return err
	}
	after, err := load.measure(ctx, b.paymentLoop(n))
	if err != nil {
		return err
	}
	b.table.add(
		figure{name: "scaling: duration of the change", unit: "s", value: took.Seconds()},
		figure{name: "scaling: retries of old keys", value: float64(load.retries.Load())},
	)
	b.table.add(scalingFigures(after, before)...)
	b.say("scaling: %s", machine())
	return nil
}

func scalingFigures(after, before scalingWindow) []figure {
	compare := func(name, unit string, value, baseline float64) figure {
		return figure{name: "scaling: " + name, unit: unit, value: value, baseline: baseline, against: "3 partitions"}
	}
	figures := []figure{
		compare("payments", "/s", after.perSecond, before.perSecond),
		compare("CPU of all nodes", "ms", after.cpu, before.cpu),
		compare("p50", "ms", after.p50, before.p50),
		compare("commands", "", after.commands, before.commands),
		compare("log of all nodes", "KB", after.logKB, before.logKB),
	}
	for p := range scaledPartitions {
		name := fmt.Sprintf("partition %d, share of ", p+1)
		jobs := compare(name+"jobs", "%", after.jobs.percent(p), before.jobs.percent(p))
		jobs.target = atLeast(0.75 * 100 / scaledPartitions)
		figures = append(figures, jobs, compare(name+"log bytes", "%", after.bytes.percent(p), before.bytes.percent(p)))
	}
	return figures
}

// retryingLoad makes payments, and repeats old keys among them. A repeat that gets another payment fails the run.
type retryingLoad struct {
	nodes   nodes
	payer   *payer
	paid    [payers][]paidKey // by caller
	retries atomic.Int64
}

type paidKey struct{ key, id string }

func (l *retryingLoad) next(ctx context.Context) func(caller, n int) error {
	return func(caller, _ int) error {
		key := fmt.Sprint("bench-", l.payer.run, "-", l.payer.made.Add(1))
		id, err := l.payer.pay(ctx, caller, key)
		l.paid[caller] = append(l.paid[caller], paidKey{key, id})
		count := len(l.paid[caller])
		if err != nil || count%retryEvery != 0 {
			return err
		}
		old := l.paid[caller][count/2]
		l.retries.Add(1)
		var again struct{ ID string }
		base := l.payer.bases[(caller+count)%len(l.payer.bases)]
		err = l.payer.call(ctx, http.MethodPost, base+"/v1/payments", old.key, l.payer.body(caller), &again)
		if err == nil && again.ID != old.id {
			err = fmt.Errorf("key %s has made payment %s, and then %s", old.key, old.id, again.ID)
		}
		return err
	}
}

// scalingWindow is a result with the work of each partition.
type scalingWindow struct {
	result
	jobs, bytes byPartition
}

// measure runs the load for one window. It also counts the payments that ran, because an id derives from its key, and so a repeat that
// paid again could have the first one's.
func (l *retryingLoad) measure(ctx context.Context, w work) (s scalingWindow, err error) {
	const jobs, bytes = "payhub_partition_jobs_pushed_total", "payhub_partition_batch_bytes_total"
	before, err := l.nodes.figures(ctx)
	if err != nil {
		return s, err
	}
	madeBefore := l.payer.made.Load()
	if s.result, err = callInALoop(ctx, w, l.next(ctx)); err != nil {
		return s, err
	}
	after, err := l.nodes.figures(ctx)
	if err != nil {
		return s, err
	}
	if started, keys := after["payhub_payments_accepted_total"], l.payer.made.Load(); started != float64(keys) {
		return s, fmt.Errorf("%d keys have started %.0f payments", keys, started)
	}
	grown := func(name string) float64 { return after[name] - before[name] }
	made := float64(l.payer.made.Load() - madeBefore)
	s.commands, s.logKB = grown("payhub_partition_commands_total")/made, grown("payhub_log_bytes_total")/1024/made
	for p := range scaledPartitions {
		label := fmt.Sprintf(`{partition="%d"}`, p+1)
		s.jobs[p], s.bytes[p] = grown(jobs+label), grown(bytes+label)
	}
	return s, nil
}

// whileScaling adds the partitions, and keeps the load up until that is done and the leaders are spread.
func (l *retryingLoad) whileScaling(ctx context.Context, w work) (took time.Duration, err error) {
	ctx, cancel := context.WithCancel(ctx)
	var scaling sync.WaitGroup
	defer scaling.Wait()
	defer cancel()
	scaled := make(chan error, 1)
	scaling.Go(func() {
		began, first := time.Now(), l.nodes[0]
		out, err := exec.CommandContext(ctx, first.bench.binary, "cluster", "scale", "--partitions", fmt.Sprint(scaledPartitions),
			"--management-address", first.addresses["management"]).CombinedOutput()
		if err != nil {
			scaled <- fmt.Errorf("cluster scale: %w: %s", err, out)
			return
		}
		took = time.Since(began)
		scaled <- l.nodes.settle(ctx, scaledPartitions)
	})
	for w.warm = 0; len(scaled) == 0; {
		if _, err := callInALoop(ctx, w, l.next(ctx)); err != nil {
			cancel()
			<-scaled
			return 0, err
		}
	}
	err = <-scaled
	return took, err
}

// byPartition is an amount for each partition, from partition 1 on.
type byPartition [scaledPartitions]float64

func (b byPartition) percent(index int) float64 {
	var sum float64
	for _, amount := range b {
		sum += amount
	}
	return 100 * b[index] / sum
}

// figures adds up the metrics of all nodes.
func (n nodes) figures(ctx context.Context) (map[string]float64, error) {
	sums := map[string]float64{}
	for _, s := range n {
		figures, err := s.metrics(ctx)
		if err != nil {
			return nil, err
		}
		for name, value := range figures {
			sums[name] += value
		}
	}
	return sums, nil
}
