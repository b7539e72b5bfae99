package main

import (
	"context"
	"time"
)

// measureProduction compares what `payhub init` sets up in this tree and in the last release, while both are new: three nodes with TLS,
// the operations store and two ledgers in PostgreSQL, the audit stream in files, and the log's archive.
func measureProduction(ctx context.Context, b *bench) error {
	now, released, err := installBoth(ctx, b, setup{})
	if err != nil {
		return err
	}
	defer now.end()
	defer released.end()
	for _, through := range entrances {
		r, err := b.compareRounds(ctx, through, defaultWindow, now, released)
		if err != nil {
			return err
		}
		name := "new cluster, " + through.name
		b.table.add(figure{
			name: name + ": payments", unit: "/s", value: r[0].perSecond, baseline: r[1].perSecond,
			against: "release",
		})
		b.table.add(latencies(name, r[0], r[1], "release", target{})...)
		b.table.add(nodesCPU(name, r[0], r[1], "release", maxCPURatio), postgresCPU(name, r[0], r[1]), legsFigure(name, r[0]))
	}
	return nil
}

func nodesCPU(name string, r, baseline result, against string, most float64) figure {
	return figure{
		name: name + ": CPU of all nodes", unit: "ms", value: r.cpu, baseline: baseline.cpu, against: against, target: ratioAtMost(most),
	}
}

func postgresCPU(name string, r, released result) figure {
	return figure{
		name: name + ": CPU of PostgreSQL", unit: "ms", value: r.databaseCPU, baseline: released.databaseCPU,
		against: "release", target: ratioAtMost(maxCPURatio),
	}
}

// installBoth starts an installation of this tree and one of the last release. Both stay up between their rounds, because an
// installation takes longer to start than a round lasts.
func installBoth(ctx context.Context, b *bench, with setup) (now, released *installation, err error) {
	release, err := b.release(ctx)
	if err != nil {
		return nil, nil, err
	}
	if now, err = install(ctx, b, with); err != nil {
		return nil, nil, err
	}
	if released, err = install(ctx, release, with); err != nil {
		now.end()
		return nil, nil, err
	}
	return now, released, nil
}

// compareRounds runs installations at their capacity, in turns.
func (b *bench) compareRounds(ctx context.Context, through entrance, window time.Duration, sides ...*installation) ([]result, error) {
	var rounds []variant
	for _, s := range sides {
		rounds = append(rounds, func() (result, error) { return s.round(ctx, through, payers, b.window(window)) })
	}
	return b.inTurns(rounds...)
}

// round makes payments between the two tenants for one window.
func (s *installation) round(ctx context.Context, through entrance, callers int, window time.Duration) (result, error) {
	w := work{servers: s.processes(), inFlight: callers, warm: time.Second, window: window}
	c := s.newPayer(func(caller int) (string, string) { return phone(0, caller%payers), phone(1, caller%payers) })
	c.entrance = through
	before := cpuOfTree(s.database.PID())
	r, err := s.payAs(ctx, "production-"+through.name[1:], w, c)
	s.made += r.made
	r.databaseCPU = milliseconds(cpuOfTree(s.database.PID())-before) / r.made
	return r, err
}
