package main

import (
	"context"
	"time"
)

// measureProduction compares what `payhub init` sets up in this tree and in the last release: three nodes with TLS, the operations
// store and two ledgers in PostgreSQL, the audit stream in files, and the log's archive.
func measureProduction(ctx context.Context, b *bench) error {
	results, err := payOnInstallations(ctx, b)
	if err != nil {
		return err
	}
	now, released := results[0], results[1]
	compare := func(name, unit string, value, baseline float64, t target) figure {
		return figure{name: "production: " + name, unit: unit, value: value, baseline: baseline, against: "release", target: t}
	}
	sum := func(name, unit string, t target, parts ...resource) figure {
		f := compare(name, unit, 0, 0, t)
		for _, part := range parts {
			f.value += now.used[part]
			f.baseline += released.used[part]
		}
		return f
	}
	b.table.add(compare("payments", "/s", now.perSecond, released.perSecond, ratioAtLeast(1.15)))
	b.table.add(latencies("production", now, released, "release", target{})...)
	b.table.add(
		compare("CPU of all nodes", "ms", now.cpu, released.cpu, ratioAtMost(0.8)),
		sum("CPU of PostgreSQL", "ms", target{}, databaseCPU),
		sum("PostgreSQL", "KB", target{}, storeSize, ledgerSize),
		sum("PostgreSQL, operations store", "KB", target{}, storeSize),
		sum("PostgreSQL, both ledgers", "KB", target{}, ledgerSize),
		sum("PostgreSQL's WAL, written", "KB", target{}, databaseWAL),
		sum("streams and archive, written", "KB", ratioAtMost(0.6), streamsWritten, archiveSize),
		sum("streams and archive, kept", "KB", target{}, auditSize, recoverySize, archiveSize),
		sum("streams, audit", "KB", target{}, auditSize),
		sum("archive, or the stream recovery", "KB", target{}, recoverySize, archiveSize),
		sum("data folder of a node", "KB", target{}, dataSize),
		compare("log of a node, written", "KB", now.logKB/installedNodes, released.logKB/installedNodes, target{}),
		sum("one backup", "KB", target{}, backupSize),
		legsFigure("production", now),
	)
	return nil
}

// payOnInstallations runs an installation of this tree and one of the last release at their capacity, in turns. Both stay up between
// their rounds, because an installation takes longer to start than a round lasts.
func payOnInstallations(ctx context.Context, b *bench) ([]result, error) {
	release, err := b.release(ctx)
	if err != nil {
		return nil, err
	}
	var sides [2]*installation
	var before [2]usage
	var rounds []variant
	for i, side := range []*bench{b, release} {
		s, err := install(ctx, side, setup{})
		if err != nil {
			return nil, err
		}
		defer s.end()
		if before[i], err = s.usage(ctx); err != nil {
			return nil, err
		}
		if _, err := s.round(ctx); err != nil { // The first round only warms up.
			return nil, err
		}
		sides[i] = s
		rounds = append(rounds, func() (result, error) { return s.round(ctx) })
	}
	results, err := b.inTurns(rounds...)
	if err != nil {
		return nil, err
	}
	for i, s := range sides {
		used, err := s.usageSince(ctx, before[i])
		if err != nil {
			return nil, err
		}
		for r, amount := range used {
			results[i].used[r] = amount / s.made
		}
	}
	return results, nil
}

// round makes payments for one window.
func (s *installation) round(ctx context.Context) (result, error) {
	w := work{servers: s.processes(), inFlight: payers, warm: time.Second, window: s.bench.window(18 * time.Second)}
	r, err := s.pay(ctx, "production", w, func(caller int) (string, string) { return phone(0, caller), phone(1, caller) })
	s.made += r.made
	return r, err
}
