package periodic

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestAJobThatHangsOrFailsIsOverdueAndHoldsUpNoOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clock := func() time.Time { return time.Now().AddDate(10, 0, 0) }
		r, start := NewRunner(clock, slog.New(slog.DiscardHandler)), clock()
		repairedAt := start.Add(2 * time.Hour)
		for name, untilRepair := range map[string]func(context.Context) error{
			"fails":     func(context.Context) error { return errors.New("full") },
			"hangs":     func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() },
			"stands by": func(context.Context) error { return ErrStandby },
			"works":     func(context.Context) error { return nil },
		} {
			go r.Run(t.Context(), Job{Name: name, Interval: time.Hour, Deadline: 5 * time.Minute}, func(ctx context.Context, now time.Time) error {
				if now.Before(repairedAt) {
					return untilRepair(ctx)
				}
				return nil
			})
		}
		expectAfter := func(pause time.Duration, want ...string) {
			t.Helper()
			time.Sleep(pause)
			synctest.Wait()
			var got []string
			for _, s := range r.Statuses() {
				got = append(got, fmt.Sprintf("%s %t %s", max(s.LastSuccess.Sub(start), 0), s.IsOverdue, s.Failure))
			}
			if !slices.Equal(got, want) {
				t.Errorf("last success, overdue and failure are %q, want %q", got, want)
			}
		}
		expectAfter(time.Hour, "0s false full", "0s false context deadline exceeded", "0s false ", "1m0s false ")
		expectAfter(30*time.Minute, "0s true full", "0s true context deadline exceeded", "0s false ", "1h1m0s false ")
		expectAfter(time.Hour, "2h0m0s false ", "2h1m0s false ", "2h0m0s false ", "2h1m0s false ")
	})
}
