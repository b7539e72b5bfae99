package ops

import (
	"context"
	"time"

	"github.com/payhub/payhub/internal/platform/retry"
)

// mostUpkeepSteps ends a run well before its deadline. The next one continues.
const mostUpkeepSteps = 5_000

// upkeep is the periodic job that does not depend on the retention.
func (s *Store) upkeep(ctx context.Context, _ time.Time) error {
	if err := forgetTenantRates(ctx, s); err != nil {
		return err
	}
	for range mostUpkeepSteps {
		if n, err := backfillNames(ctx, s); err != nil || n < retentionStep {
			return err
		}
		if !retry.Sleep(ctx, retentionPause) {
			return ctx.Err()
		}
	}
	return nil
}
