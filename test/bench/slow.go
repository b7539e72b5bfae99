package main

import (
	"context"
	"time"
)

const (
	// slowCall is how long the slow account systems take for a call.
	slowCall = 200 * time.Millisecond
	// slowPayers are enough callers to saturate two cores, although each payment waits for several slow calls in sequence.
	// Many more would overload the hub, and measure its load shedding.
	slowPayers = 640
)

// measureSlowSystems compares payments on slow account systems with those on instant ones.
func measureSlowSystems(ctx context.Context, b *bench) error {
	r, err := b.inTurns(
		func() (result, error) { return b.payOnFineract(ctx, "slow", slowPayers, slowCall) },
		func() (result, error) { return b.payOnFineract(ctx, "instant", payers, 0) },
	)
	if err == nil {
		b.table.add(keptFigures("Fineract payment, 200 ms a call", r[0], r[1], "instant", 0.8)...)
	}
	return err
}
