package executor

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/internal/payment"
)

// runDue waits for the date of a scheduled payment, and then reports the settings that it takes.
func runDue(ctx context.Context, d *delivery) (Verdict, error) {
	p := d.payment
	if d.Now < p.Terms.ExecuteAt {
		return d.wait(nil, payment.Age(d.Now, p.Terms.ExecuteAt), "the payment is scheduled"), nil
	}
	if d.Due == nil {
		return Verdict{}, errors.New("this executor cannot run scheduled payments")
	}
	retry := func(err error) (Verdict, error) {
		return d.wait(nil, payment.PollBackoff(payment.DueAt(p), d.Now), "the payment is due, and waits for its settings: "+err.Error()), nil
	}
	if p.Restore != nil && d.Recovered != nil { // the backup may lack the latest settings
		if err := d.Recovered(ctx, time.UnixMilli(p.History.AcceptedAt)); err != nil {
			return retry(err)
		}
	}
	due, err := d.Due(ctx, p)
	if err != nil {
		return retry(err)
	}
	return d.again(payment.Report{Due: &due}), nil
}
