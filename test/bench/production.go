package main

import (
	"context"
	"time"
)

// measureProduction compares what `payhub init` sets up in this tree and in the last release: three nodes with TLS, the operations
// store and two ledgers in PostgreSQL, the audit stream in files, and the log's archive.
func measureProduction(ctx context.Context, b *bench) error {
	now, released, err := b.againstRelease(ctx, func(b *bench) (result, error) { return payOnInstallation(ctx, b) })
	if err != nil {
		return err
	}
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
	b.table.add(compare("payments", "/s", now.perSecond, released.perSecond, ratioAtLeast(1.5)))
	b.table.add(latencies("production", now, released, "release", target{})...)
	b.table.add(
		compare("CPU of all nodes", "ms", now.cpu, released.cpu, ratioAtMost(1)),
		sum("CPU of PostgreSQL", "ms", ratioAtMost(1), databaseCPU),
		sum("PostgreSQL", "KB", ratioAtMost(0.5), storeSize, ledgerSize),
		sum("PostgreSQL, operations store", "KB", target{}, storeSize),
		sum("PostgreSQL, both ledgers", "KB", target{}, ledgerSize),
		sum("PostgreSQL's WAL, written", "KB", target{}, databaseWAL),
		sum("streams and archive", "KB", ratioAtMost(0.5), auditSize, recoverySize, archiveSize),
		sum("streams, audit", "KB", target{}, auditSize),
		sum("archive, or the stream recovery", "KB", target{}, recoverySize, archiveSize),
		sum("data folder of a node", "KB", target{}, dataSize),
		compare("log of a node, written", "KB", now.logKB/installedNodes, released.logKB/installedNodes, target{}),
		sum("one backup", "KB", target{}, backupSize),
		legsFigure("production", now),
	)
	return nil
}

// payOnInstallation runs a new installation at its capacity.
func payOnInstallation(ctx context.Context, b *bench) (result, error) {
	s, err := install(ctx, b)
	if err != nil {
		return result{}, err
	}
	defer s.end()
	before, err := s.usage(ctx)
	if err != nil {
		return result{}, err
	}
	w := work{servers: s.processes(), inFlight: payers, warm: b.window(5 * time.Second), window: b.window(25 * time.Second)}
	r, err := s.pay(ctx, "production", w, func(caller int) (string, string) { return phone(0, caller), phone(1, caller) })
	if err != nil {
		return r, err
	}
	r.used, err = s.usageSince(ctx, before)
	for i := range r.used {
		r.used[i] /= r.made
	}
	return r, err
}
