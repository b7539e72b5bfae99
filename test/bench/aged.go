package main

import (
	"context"
	"time"
)

// firstAge is a number of payments at which the log's first segments are being freed, and the audit stream has rotated.
const firstAge = 20_000

// agedWindow includes the work that comes in lumps: a memtable is written every 30 s, and an audit file rotates about as often.
const agedWindow = time.Minute

// agingCallers make the payments that are not measured. More callers share more work, so that takes less time.
const agingCallers = 4 * payers

// measureAged shows whether a payment's cost grows with the number of earlier payments, and what each one leaves behind.
func measureAged(ctx context.Context, b *bench) error {
	now, released, err := installBoth(ctx, b, setup{})
	if err != nil {
		return err
	}
	defer now.end()
	err = compareWithAgedRelease(ctx, b, now, released)
	released.end()
	if err != nil || b.aged <= firstAge {
		return err
	}
	if err := now.age(ctx, b.aged, agingCallers); err != nil {
		return err
	}
	return compareWithNew(ctx, b, now, b.aged)
}

func compareWithAgedRelease(ctx context.Context, b *bench, now, released *installation) error {
	used, err := now.usageWhileAging(ctx)
	if err != nil {
		return err
	}
	usedByRelease, err := released.usageWhileAging(ctx)
	if err != nil {
		return err
	}
	b.table.add(usageFigures(used, usedByRelease)...)
	return compareWithNew(ctx, b, now, firstAge, released)
}

// compareWithNew compares an aged installation with a new one, and with the release's if that is given.
func compareWithNew(ctx context.Context, b *bench, aged *installation, age int, released ...*installation) error {
	young, err := install(ctx, b, setup{})
	if err != nil {
		return err
	}
	defer young.end()
	for _, through := range entrances {
		r, err := b.compareRounds(ctx, through, agedWindow, append([]*installation{aged, young}, released...)...)
		if err != nil {
			return err
		}
		name := "after " + thousands(age) + ", " + through.name
		b.table.add(nodesCPU(name, r[0], r[1], "new cluster", 1.1))
		if len(released) > 0 {
			b.table.add(nodesCPU(name, r[0], r[2], "release", maxCPURatio), postgresCPU(name, r[0], r[2]))
		}
	}
	return nil
}

// age makes payments until the installation has a number of them.
func (s *installation) age(ctx context.Context, payments, callers int) error {
	const shortest, longest = 2 * time.Second, time.Minute
	for window := shortest; s.made < float64(payments); {
		r, err := s.round(ctx, throughV1, callers, window)
		if err != nil {
			return err
		}
		remaining := time.Duration((float64(payments) - s.made) / r.perSecond * float64(time.Second))
		window = min(max(remaining, shortest), longest)
	}
	return nil
}

// usageWhileAging brings the installation to firstAge, and returns what each of those payments has used.
func (s *installation) usageWhileAging(ctx context.Context) (usage, error) {
	before, err := s.usage(ctx)
	if err != nil {
		return usage{}, err
	}
	earlier := s.made
	if err := s.age(ctx, firstAge, payers); err != nil {
		return usage{}, err
	}
	used, err := s.usageSince(ctx, before)
	for r := range used {
		used[r] /= s.made - earlier
	}
	return used, err
}

func usageFigures(now, released usage) []figure {
	sum := func(name, unit string, t target, parts ...resource) figure {
		f := figure{name: "first " + thousands(firstAge) + ": " + name, unit: unit, against: "release", target: t}
		for _, part := range parts {
			f.value += now[part]
			f.baseline += released[part]
		}
		return f
	}
	return []figure{
		sum("CPU of PostgreSQL, with its vacuum", "ms", ratioAtMost(maxCPURatio), databaseCPU),
		sum("written in all", "KB", ratioAtMost(1), databaseWAL, auditWritten, archiveSize, logWritten),
		sum("written, PostgreSQL's WAL", "KB", target{}, databaseWAL),
		sum("written, audit stream", "KB", target{}, auditWritten),
		sum("written, log of a node", "KB", target{}, logWritten),
		sum("stored in all", "KB", ratioAtMost(1), storeSize, ledgerSize, auditSize, archiveSize, backupSize),
		sum("stored, operations store", "KB", target{}, storeSize),
		sum("stored, both ledgers", "KB", target{}, ledgerSize),
		sum("stored, audit stream", "KB", target{}, auditSize),
		sum("stored, archive", "KB", target{}, archiveSize),
		sum("stored, one backup", "KB", target{}, backupSize),
		sum("data folder of a node", "KB", target{}, dataSize),
	}
}
