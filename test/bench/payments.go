package main

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/payhub/payhub/internal/sim/chaos/bank"
)

// steadyRate is the rate of payments at which latency is measured.
const steadyRate = 50

// measurePayments compares payments between two tenants of one hub with those of the last release, and with a bare process.
func measurePayments(ctx context.Context, b *bench) error {
	release, err := b.release(ctx)
	if err != nil {
		return err
	}
	r, err := b.inTurns(
		func() (result, error) { return b.payOnDev(ctx, "payments", to(bank.PayeePhone)) },
		func() (result, error) { return release.payOnDev(ctx, "payments", to(bank.PayeePhone)) },
		func() (result, error) { return b.runFourTasks(ctx) },
	)
	if err != nil {
		return err
	}
	b.table.add(paymentFigures("local payment", r[0], r[1], ratioAtMost(maxCPURatio), atMost(12))...)
	b.table.add(figure{
		name: "local payment: CPU", unit: "ms", value: r[0].cpu, baseline: r[2].cpu, against: "four tasks", target: ratioAtMost(3),
	})
	s, err := b.startPayhub(ctx, "dev")
	if err != nil {
		return err
	}
	defer s.end()
	steady, err := callAtARate(ctx, work{rate: steadyRate, warm: 2 * time.Second, window: b.window(10 * time.Second)}, nodes{s}.newPayer(to(bank.PayeePhone)).next(ctx))
	if err == nil {
		b.table.add(latencies(fmt.Sprintf("local payment at %d/s", steadyRate), steady, result{}, "", target{})...)
	}
	return err
}

// measureGuard does the same with both tenants on a simulated Fineract, which runs in this process.
func measureGuard(ctx context.Context, b *bench) error {
	now, released, err := b.againstRelease(ctx, func(b *bench) (result, error) { return b.payOnFineract(ctx, "guard", payers, 0) })
	if err == nil {
		b.table.add(paymentFigures("Fineract payment", now, released, ratioAtMost(maxCPURatio), target{})...)
	}
	return err
}

func paymentFigures(name string, now, released result, cpu, log target) []figure {
	return []figure{
		{name: name + ": rate", unit: "/s", value: now.perSecond, baseline: released.perSecond, against: "release"},
		{name: name + ": CPU", unit: "ms", value: now.cpu, baseline: released.cpu, against: "release", target: cpu},
		{name: name + ": log", unit: "KB", value: now.logKB, baseline: released.logKB, against: "release", target: log},
		{name: name + ": commands", value: now.commands, baseline: released.commands, against: "release"},
		legsFigure(name, now),
	}
}

// legsFigure shows that the measured payments ran today's default flow, and not the fallback of older data formats.
func legsFigure(name string, r result) figure {
	return figure{name: name + ": payments with legs", unit: "%", value: 100 * r.withLegs, target: atLeast(99)}
}

// payOnFineract makes payments on a new `payhub dev` whose account systems take some time for each call.
func (b *bench) payOnFineract(ctx context.Context, name string, callers int, latency time.Duration) (result, error) {
	core, err := startFineract(callers, latency)
	if err != nil {
		return result{}, err
	}
	defer core.Close()
	settings := []string{"dev", "--hub.tenants", core.tenants()}
	if latency > 0 {
		settings = append(settings, "--hub.maxJobs", strconv.Itoa(callers))
	}
	s, err := b.startPayhub(ctx, settings...)
	if err != nil {
		return result{}, err
	}
	defer s.end()
	w := b.paymentLoop(nodes{s})
	w.inFlight = callers
	w.warm += 30 * latency // until several payments of each caller have ended
	return nodes{s}.pay(ctx, name, w, core.ownAccounts)
}

// payOnDev makes local payments on a new `payhub dev`, which has an operations store.
func (b *bench) payOnDev(ctx context.Context, name string, between parties, settings ...string) (result, error) {
	s, err := b.startPayhub(ctx, append([]string{"dev"}, settings...)...)
	if err != nil {
		return result{}, err
	}
	defer s.end()
	return b.payInALoop(ctx, nodes{s}, name, between)
}

// payInALoop makes payments in the usual closed loop.
func (b *bench) payInALoop(ctx context.Context, servers nodes, name string, between parties) (result, error) {
	return servers.pay(ctx, name, b.paymentLoop(servers), between)
}

func (b *bench) paymentLoop(servers nodes) work {
	return work{servers: servers.processes(), inFlight: payers, warm: b.window(5 * time.Second), window: b.window(10 * time.Second)}
}

// pay makes payments in a closed loop: a POST, then a GET that waits until both sides have booked it.
func (n nodes) pay(ctx context.Context, name string, w work, between parties) (result, error) {
	return n.payAs(ctx, name, w, n.newPayer(between))
}

// payAs is pay with a new client that the caller has set up.
func (n nodes) payAs(ctx context.Context, name string, w work, c *payer) (result, error) {
	before, err := n.spent(ctx) // on the flows that are deployed at the start
	if err != nil {
		return result{}, err
	}
	r, err := n.exported(ctx, func() (result, error) {
		defer n[0].profile(ctx, name, w)()
		return callInALoop(ctx, w, c.next(ctx))
	})
	if err != nil {
		return r, err
	}
	after, err := n.spent(ctx)
	made := float64(c.made.Load())
	r.logKB, r.commands = (after.logged-before.logged)/1024/made, (after.commands-before.commands)/made
	r.made, r.withLegs = made, (after.prepared-before.prepared)/made
	n[0].bench.say("%s: %.0f payments, %.0f/s, %.2f ms CPU each; %s", name, made, r.perSecond, r.cpu, machine())
	return r, err
}
