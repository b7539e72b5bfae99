package main

import (
	"context"
	"slices"
	"time"
)

// result is what a load generator saw in its window. A unit of work is an instance or a payment.
type result struct {
	perSecond       float64
	cpu             float64 // of the servers, ms per unit
	p50, p99        float64 // ms from start to end
	logKB, commands float64 // per unit
	withLegs        float64 // share of the payments
	refused, failed int
	made            float64 // payments, including those of the warm-up
	databaseCPU     float64 // ms per payment
}

// resultOf summarizes the durations of the units that ended in a window. There must be at least one.
func resultOf(took []time.Duration, cpu, window time.Duration) result {
	slices.Sort(took)
	n := float64(len(took))
	return result{
		perSecond: n / window.Seconds(), cpu: milliseconds(cpu) / n,
		p50: milliseconds(took[len(took)/2]), p99: milliseconds(took[len(took)*99/100]),
	}
}

// mean averages results, and sums their errors.
func mean(results []result) (m result) {
	n := float64(len(results))
	for _, r := range results {
		m = result{
			perSecond: m.perSecond + r.perSecond/n, cpu: m.cpu + r.cpu/n, p50: m.p50 + r.p50/n, p99: m.p99 + r.p99/n,
			logKB: m.logKB + r.logKB/n, commands: m.commands + r.commands/n, withLegs: m.withLegs + r.withLegs/n,
			refused: m.refused + r.refused, failed: m.failed + r.failed, databaseCPU: m.databaseCPU + r.databaseCPU/n,
		}
	}
	return m
}

// variant measures one side of a comparison, on servers of its own.
type variant func() (result, error)

// inTurns runs the variants forwards and then backwards (A B B A), so that a host whose speed drifts favours none. It returns the
// mean of each.
func (b *bench) inTurns(variants ...variant) ([]result, error) {
	runs := make([][]result, len(variants))
	for round := range max(2*b.runs, 1) {
		for i := range variants {
			if round%2 == 1 {
				i = len(variants) - 1 - i
			}
			r, err := variants[i]()
			if err != nil {
				return nil, err
			}
			runs[i] = append(runs[i], r)
		}
	}
	means := make([]result, len(variants))
	for i := range means {
		means[i] = mean(runs[i])
	}
	return means, nil
}

// caughtUp is the lag in seconds below which an exporter only waits for its next flush. The store and the archive wait for 0.8 s.
const caughtUp = 1

// exported runs a load and waits for the exporters. The time and CPU of their backlog count as part of the load, so the rate is
// one that the nodes can sustain.
func (n nodes) exported(ctx context.Context, load variant) (result, error) {
	began := time.Now()
	r, err := load()
	if err != nil {
		return r, err
	}
	units, cpu := r.perSecond*time.Since(began).Seconds(), cpuOf(n.processes())
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	for {
		lag, err := n.sum(ctx, "payhub_exporter_lag_seconds")
		if err != nil {
			return r, err
		}
		if lag < caughtUp {
			r.perSecond = units / time.Since(began).Seconds()
			r.cpu += milliseconds(cpuOf(n.processes())-cpu) / units
			return r, nil
		}
		if err := pause(ctx, 100*time.Millisecond); err != nil {
			return r, err
		}
	}
}
