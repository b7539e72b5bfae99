package ops

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/internal/platform/retry"
)

// mostUpkeepSteps ends each backfill well before the deadline of a run. The next run continues.
const mostUpkeepSteps = 2_000

// upkeep is the periodic job that does not depend on the retention.
func (s *Store) upkeep(ctx context.Context, now time.Time) error {
	// Without its index, each step of a backfill would read a whole table.
	if err := errors.Join(s.forgetTenantRates(ctx), s.forgetRejections(ctx, now)); err != nil || s.lacksIndexes.Load() {
		return err
	}
	var err error
	// The owners of evaluations and tasks are those of their instances, which therefore come first.
	for _, step := range []upkeepStep{ownedInstances.backfill(), ownedEvaluations.backfill(), ownedTasks.backfill()} {
		err = errors.Join(err, step.repeat(ctx, s))
	}
	return err
}

// upkeepStep works on at most retentionStep rows, and counts them.
type upkeepStep func(context.Context, *Store) (int, error)

func (step upkeepStep) repeat(ctx context.Context, s *Store) error {
	for range mostUpkeepSteps {
		if n, err := step(ctx, s); err != nil || n < retentionStep {
			return err
		}
		if !retry.Sleep(ctx, retentionPause) {
			return ctx.Err()
		}
	}
	return nil
}
