package main

import (
	"context"
	"fmt"

	"github.com/payhub/payhub/internal/chaos/bank"
)

// historyBatch is the size of the batches that make the finished payments.
const historyBatch = 50_000

// measureHistory compares a hub that has made many payments with a new one. They stay in its engine, its store and its ledgers.
func measureHistory(ctx context.Context, b *bench) error {
	s, err := b.startPayhub(ctx, "dev")
	if err != nil {
		return err
	}
	defer s.end()
	finished := b.size(b.finished)
	for made := 0; made < finished; made += historyBatch {
		if _, err := b.payBatch(ctx, s, fmt.Sprint("history-", made), min(historyBatch, finished-made)); err != nil {
			return err
		}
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
