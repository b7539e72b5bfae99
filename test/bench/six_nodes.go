package main

import (
	"context"
	"time"
)

// sharedRate is the payments a second at which clusters of two sizes are compared. Two cores sustain it with six nodes.
const sharedRate = 80

// measureSixNodes compares what each node does for a payment in clusters of three and of six nodes from `payhub init`.
func measureSixNodes(ctx context.Context, b *bench) error {
	var rounds []variant
	for _, size := range []int{2 * installedNodes, installedNodes} {
		s, err := install(ctx, b, setup{size: size})
		if err != nil {
			return err
		}
		defer s.end()
		rounds = append(rounds, func() (result, error) { return s.workOfEachNode(ctx) })
	}
	r, err := b.inTurns(rounds...)
	if err != nil {
		return err
	}
	const against = "three nodes"
	b.table.add(
		figure{name: "six nodes: CPU of each node", unit: "ms", value: r[0].cpu, baseline: r[1].cpu, against: against},
		figure{name: "six nodes: log of each node", unit: "KB", value: r[0].logKB, baseline: r[1].logKB, against: against},
		figure{name: "six nodes: CPU of PostgreSQL", unit: "ms", value: r[0].databaseCPU, baseline: r[1].databaseCPU, against: against},
	)
	return nil
}

// workOfEachNode pays at a fixed rate for one window. The result's CPU and log are the means of the nodes.
func (s *installation) workOfEachNode(ctx context.Context) (result, error) {
	before, err := s.spent(ctx)
	if err != nil {
		return result{}, err
	}
	databaseCPU := cpuOfTree(s.database.PID())
	c := s.newPayer(func(caller int) (string, string) { return phone(0, caller%payers), phone(1, caller%payers) })
	w := work{servers: s.processes(), rate: sharedRate, warm: 2 * time.Second, window: s.bench.window(15 * time.Second)}
	r, err := s.exported(ctx, func() (result, error) { return callAtARate(ctx, w, c.next(ctx)) })
	if err != nil {
		return result{}, err
	}
	after, err := s.spent(ctx)
	made, size := float64(c.made.Load()), float64(s.setup.size)
	r.cpu /= size
	r.logKB = (after.logged - before.logged) / 1024 / made / size
	r.databaseCPU = milliseconds(cpuOfTree(s.database.PID())-databaseCPU) / made
	s.bench.say("%.0f nodes: %.2f ms CPU each, p50 %.0f ms; %s", size, r.cpu, r.p50, machine())
	return r, err
}
