package executor

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/internal/payment"
)

// announceReopening tells those whom it concerns that a payment has left a final state. It waits for the recovery after a restore,
// because the retries and refunds that the first outcome has led to may be lost until then.
func (d *delivery) announceReopening(ctx context.Context) error {
	p := d.payment
	accepted := time.UnixMilli(p.History.AcceptedAt)
	if p.History.RecordedAborted { // The recovery may have accepted it anew.
		accepted = time.Time{}
	}
	if err := d.safeguards.Recovered(ctx, accepted); err != nil {
		return err
	}
	return errors.Join(d.safeguards.Reopened(ctx, p), d.announceContradiction(ctx), d.announceExcess(ctx))
}

// announceContradiction opens an exception for a payment that a place has denied after others drew on it.
func (d *delivery) announceContradiction(ctx context.Context) error {
	o := d.payment.Contradiction()
	if o == nil {
		return nil
	}
	return d.safeguards.OpenException(ctx, d.payment, messageContradicted, o.Reason)
}

// announceExcess opens an exception for a refund that a restored hub has completed, although it had failed and made room for others.
// Any other late refund is counted before it debits.
func (d *delivery) announceExcess(ctx context.Context) error {
	p := d.payment
	if !payment.IsRestoredLateRefund(p) || p.ExcessAccepted {
		return nil
	}
	excess, err := d.safeguards.Recount(ctx, p.Terms)
	if excess == "" || err != nil {
		return err
	}
	return d.safeguards.OpenException(ctx, p, messageRefundExcess, payment.DebitedExcessReason(excess))
}
