package chores

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/internal/platform/retry"
)

const (
	pollInterval = time.Second
	noLimit      = time.Duration(1<<63 - 1)
)

// step is one line of a plan.
type step struct {
	text string
	do   func(context.Context) error
}

// runner prints plans, and carries them out.
type runner struct {
	out    io.Writer
	dryRun bool
	// timeout bounds each wait for the nodes.
	timeout time.Duration
}

func (r runner) printf(format string, args ...any) { fmt.Fprintf(r.out, format+"\n", args...) }

// carryOut stops at the first step that fails.
func (r runner) carryOut(ctx context.Context, plan []step) error {
	r.printf("Plan:")
	for i, s := range plan {
		r.printf("%4d  %s", i+1, s.text)
	}
	if r.dryRun {
		r.printf("This was a dry run, and nothing was changed.")
		return nil
	}
	for i, s := range plan {
		r.printf("[%d/%d] %s", i+1, len(plan), s.text)
		err := ctx.Err()
		if err == nil {
			err = s.do(ctx)
		}
		if err != nil {
			return fmt.Errorf("stopped at step %d of %d: %w", i+1, len(plan), err)
		}
	}
	return nil
}

// await polls until a check passes, and prints each new reason why it does not. Missing rights end the wait at once.
func (r runner) await(ctx context.Context, limit time.Duration, check func() error) error {
	began, printed := time.Now(), ""
	for {
		err := check()
		switch {
		case err == nil:
			return nil
		case ctx.Err() != nil:
			return ctx.Err()
		case kit.HasStatus(err, http.StatusUnauthorized), kit.HasStatus(err, http.StatusForbidden):
			return err
		case time.Since(began) >= limit:
			return fmt.Errorf("after %s, %s", limit, reason(err))
		case reason(err) != printed:
			printed = reason(err)
			r.printf("      waiting: %s", printed)
		}
		if !retry.Sleep(ctx, pollInterval) {
			return ctx.Err()
		}
	}
}

// reason leaves out the hint of a failed call, which is about the flags of other commands.
func reason(err error) string {
	if failure, ok := errors.AsType[*kit.Failure](err); ok && err.Error() == failure.Error() {
		return failure.Why
	}
	return err.Error()
}
