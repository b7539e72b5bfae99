package railtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/payhub/payhub/connectors/rail"
)

var cancelRule = rule{
	"a cancellation leaves the outcome to the provider",
	"accept a repeated or late cancellation, and then report rejected only if the provider has stopped the payout, and never none", cancels,
}

func cancels(ctx context.Context, t trial) error {
	if !t.can.Cancels {
		return skip("the rail does not declare cancellations")
	}
	if t.envelopes != nil {
		return skip("payhub cancels no member of a sealed submission")
	}
	canceller, isCanceller := t.Rail.(rail.Canceller)
	if !isCanceller {
		return errors.New("the rail declares cancellations, and is no rail.Canceller")
	}
	if t.Pending.ID == "" {
		return noParty("--pending-party")
	}
	op := t.operation(t.Pending)
	sent := t.send(ctx, op)
	if err := expect("the operation", sent, rail.Pending); err != nil {
		return err
	}
	op.ProviderReference = sent.ProviderReference
	for range 2 {
		if err := canceller.Cancel(ctx, op); err != nil {
			return fmt.Errorf("the cancellation has failed: %w", err)
		}
	}
	if _, err := t.settle(ctx, op, sent); err != nil {
		return err
	}
	return cancelsTooLate(ctx, t, canceller)
}

func cancelsTooLate(ctx context.Context, t trial, canceller rail.Canceller) error {
	op, paid, err := t.pay(ctx)
	if err != nil {
		return err
	}
	op.ProviderReference = cmp.Or(paid.ProviderReference, op.ProviderReference)
	if err := canceller.Cancel(ctx, op); err != nil {
		return fmt.Errorf("the cancellation of a payout that is done has failed: %w", err)
	}
	if t.can.NoQuery {
		return nil
	}
	return expect("a payout that was cancelled too late", t.query(ctx, op), rail.Done)
}
