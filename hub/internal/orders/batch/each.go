package batch

import (
	"context"

	"golang.org/x/sync/errgroup"
)

// each calls f for 0 to n-1, so many at the same time, and returns when all calls have. The first error ends the context of the
// others and keeps the rest from being called.
func each(ctx context.Context, atOnce, n int, f func(context.Context, int) error) error {
	calls, running := errgroup.WithContext(ctx)
	calls.SetLimit(atOnce)
	for i := 0; i < n && running.Err() == nil; i++ {
		calls.Go(func() error {
			if err := running.Err(); err != nil { // an error came while this call waited for its place
				return err
			}
			return f(running, i)
		})
	}
	if err := calls.Wait(); err != nil {
		return err
	}
	return context.Cause(ctx)
}
