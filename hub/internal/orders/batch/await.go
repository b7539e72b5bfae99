package batch

import (
	"context"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/platform/retry"
)

// promptEnd is how long a row waits at the engine before it starts to poll.
const promptEnd = 500 * time.Millisecond

// freesSlot reports whether the next row need not wait for this one.
func (p rowPayment) freesSlot() bool { return p.ended || p.stuck || p.pending }

// await reads a payment until it frees its slot, for some five seconds. The next steps read it after that.
func (p payer) await(ctx context.Context, key sdk.OnceKey, expectsPending bool) (seen rowPayment, err error) {
	seen, err = p.awaitPromptly(ctx, key, expectsPending)
	if err != nil || seen.freesSlot() {
		return seen, err
	}
	// A payment may be final or stuck before its flow ends.
	for range (retry.Backoff{Min: 20 * time.Millisecond, StopAt: 3 * time.Second}).Polls(ctx) {
		if seen, err = look(ctx, p.engine, key); err != nil || seen.freesSlot() {
			return seen, err
		}
	}
	return seen, ctx.Err()
}

// awaitPromptly waits for the end of a flow, which costs one read. A flow whose payout is pending does not end, so with expectsPending
// it reads each change of the journal instead.
func (p payer) awaitPromptly(ctx context.Context, key sdk.OnceKey, expectsPending bool) (rowPayment, error) {
	length := 0
	if expectsPending {
		length = 1
	}
	for deadline := p.now().Add(promptEnd); ; {
		view, err := p.engine.AwaitJournal(ctx, key, length, deadline.Sub(p.now()))
		if err != nil {
			return rowPayment{}, err
		}
		seen, err := rowOf(key, view)
		timedOut := length == 0 || length == len(view.Journal) || !p.now().Before(deadline)
		if err != nil || seen.freesSlot() || timedOut {
			return seen, err
		}
		length = len(view.Journal)
	}
}
