package main

import (
	"context"
	"fmt"
	"time"

	"github.com/payhub/payhub/internal/chaos/bank"
)

// steadyRate is the rate of payments at which latency is measured.
const steadyRate = 50

// measurePayments compares payments between two tenants of one hub with those of the first release.
func measurePayments(ctx context.Context, b *bench) error {
	now, released, err := b.againstRelease(ctx, func(b *bench) (result, error) { return b.payOnDev(ctx, "payments", to(bank.PayeePhone)) })
	if err != nil {
		return err
	}
	b.table.add(paymentFigures("local payment", now, released, ratioAtMost(0.5), atMost(12))...)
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
	now, released, err := b.againstRelease(ctx, func(b *bench) (result, error) { return b.payOnFineract(ctx) })
	if err == nil {
		b.table.add(paymentFigures("Fineract payment", now, released, target{}, target{})...)
	}
	return err
}

func paymentFigures(name string, now, released result, cpu, log target) []figure {
	return []figure{
		{name: name + ": rate", unit: "/s", value: now.perSecond, baseline: released.perSecond, against: "release"},
		{name: name + ": CPU", unit: "ms", value: now.cpu, baseline: released.cpu, against: "release", target: cpu},
		{name: name + ": log", unit: "KB", value: now.logKB, baseline: released.logKB, against: "release", target: log},
		{name: name + ": commands", value: now.commands, baseline: released.commands, against: "release"},
	}
}

func (b *bench) payOnFineract(ctx context.Context) (result, error) {
	core, err := startFineract()
	if err != nil {
		return result{}, err
	}
	defer core.Close()
	return b.payOnDev(ctx, "guard", ownAccounts, "--hub.tenants", core.tenants())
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

// payInALoop makes payments in a closed loop: a POST, then a GET that waits until both sides have booked it.
func (b *bench) payInALoop(ctx context.Context, servers nodes, name string, between parties) (result, error) {
	before, err := servers.spent(ctx) // on the flows that are deployed at the start
	if err != nil {
		return result{}, err
	}
	c := servers.newPayer(between)
	w := work{servers: servers.processes(), inFlight: payers, warm: 2 * time.Second, window: b.window(10 * time.Second)}
	r, err := servers.exported(ctx, func() (result, error) {
		defer servers[0].profile(ctx, name, w)()
		return callInALoop(ctx, w, c.next(ctx))
	})
	if err != nil {
		return r, err
	}
	after, err := servers.spent(ctx)
	made := float64(c.made.Load())
	r.logKB, r.commands = (after.logged-before.logged)/1024/made, (after.commands-before.commands)/made
	b.say("%s: %.0f payments, %.0f/s, %.2f ms CPU each; %s", name, made, r.perSecond, r.cpu, machine())
	return r, err
}
