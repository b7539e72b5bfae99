package executor

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// announceReopening tells those whom it concerns that a payment has left a final state. It waits for the recovery after a restore,
// because the retries and refunds that the first outcome has led to may be lost until then.
func (d *delivery) announceReopening(ctx context.Context) error {
	if err := d.safeguards.Recovered(ctx, time.Time{}); err != nil {
		return err
	}
	return errors.Join(
		d.safeguards.Reopened(ctx, d.payment), d.announceContradiction(ctx), announceLateSuccess(ctx, d), d.announceSecondCollection(ctx),
	)
}

// announceContradiction opens an exception for a payment that a place has denied after others drew on it.
func (d *delivery) announceContradiction(ctx context.Context) error {
	o := d.payment.Contradiction()
	if o == nil {
		return nil
	}
	return d.safeguards.OpenException(ctx, d.payment, messageContradicted, o.Reason)
}

// announceLateSuccess opens an exception for a payment that is paid after it has failed. The hub cannot see whether its caller has paid
// again under a new key.
func announceLateSuccess(ctx context.Context, d *delivery) error {
	if !payment.HasSucceededLate(d.payment) {
		return nil
	}
	const reason = "the payment has succeeded after it had failed. The hub books it. Its caller may have cancelled it or paid again, " +
		"so ask the caller whether the money must go back, and then dismiss this"
	return d.safeguards.OpenException(ctx, d.payment, messageSucceededLate, reason)
}

const messageCollectedTwice = "payment.collected-twice"

// announceSecondCollection opens an exception for an attempt that has succeeded late, after another attempt of its series was sent. One
// that is not sent yet finds this success, and is withdrawn.
func (d *delivery) announceSecondCollection(ctx context.Context) error {
	p := d.payment
	if !p.MustComplete() || !p.Terms.IsRepeat() && len(p.Flow.Repeats) == 0 {
		return nil
	}
	others, err := d.safeguards.OtherAttempts(ctx, p)
	i := slices.IndexFunc(others, func(other *payment.Payment) bool {
		return len(other.Operations) > 0 && other.Status().State != contract.Aborted
	})
	if i < 0 {
		return err
	}
	reason := "the rail has collected a payment that it had rejected, and the payer has been asked for that money again by the payment " +
		others[i].Terms.TransactionID + ". If both are COMMITTED, refund one"
	return d.safeguards.OpenException(ctx, p, messageCollectedTwice, reason)
}
