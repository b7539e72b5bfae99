package executor

import (
	"context"
	"errors"
	"time"
)

// announceReopening tells those whom it concerns that a payment has left a final state. It waits for the recovery after a restore,
// because the retries and refunds that the first outcome has led to may be lost until then.
func (d *delivery) announceReopening(ctx context.Context) error {
	if err := d.safeguards.Recovered(ctx, time.Time{}); err != nil {
		return err
	}
	return errors.Join(d.safeguards.Reopened(ctx, d.payment), d.announceContradiction(ctx))
}

// announceContradiction opens an exception for a payment that a place has denied after others drew on it.
func (d *delivery) announceContradiction(ctx context.Context) error {
	o := d.payment.Contradiction()
	if o == nil {
		return nil
	}
	return d.safeguards.OpenException(ctx, d.payment, messageContradicted, o.Reason)
}
