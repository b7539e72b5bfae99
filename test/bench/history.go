package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"syscall"

	"github.com/payhub/payhub/internal/sim/chaos/bank"
)

// historyBatch is the size of the batches that make the finished payments.
const historyBatch = 50_000

// measureHistory compares a hub that has made many payments with a new one. They stay in its engine, its store and its ledgers.
func measureHistory(ctx context.Context, b *bench) error {
	s, err := b.newPayhub("dev")
	if err != nil {
		return err
	}
	s.data = cmp.Or(b.history, s.data)
	if err := os.MkdirAll(s.data, 0o700); err != nil {
		return err
	}
	if _, err := s.restart(ctx); err != nil {
		return err
	}
	defer s.stop(syscall.SIGTERM)
	// The demo payer has only 100,000 cents, so every other batch pays them back.
	forth := nodes{s}.newPayer(to(bank.PayeePhone))
	back := nodes{s}.newPayer(func(int) (string, string) { return bank.PayeePhone, bank.PayerPhone })
	back.tenant = bank.PayeeTenant
	finished := b.size(b.finished)
	for made := 0; made < finished; made += historyBatch {
		// A batch is idempotent, so a folder that an earlier run has filled pays only what is missing.
		rows := min(historyBatch, finished-made)
		if _, err := b.payBatch(ctx, s, forth, fmt.Sprint("history-", made, "-", rows), rows); err != nil {
			return err
		}
		forth, back = back, forth
	}
	r, err := b.inTurns(
		func() (result, error) { return b.payOnDev(ctx, "no-history", to(bank.PayeePhone)) },
		func() (result, error) { return b.payInALoop(ctx, nodes{s}, "history", to(bank.PayeePhone)) },
	)
	if err == nil {
		b.table.add(keptFigures("local payment after "+thousands(finished)+" others", r[1], r[0], "none", 0.9)...)
	}
	return err
}
