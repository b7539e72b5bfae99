package executor

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/internal/payment"
)

// runDue waits for the date of a scheduled payment, and then reports the settings that it takes.
func runDue(ctx context.Context, d *delivery) (Verdict, error) {
	p := d.payment
	if d.Now < p.Terms.ExecuteAt && payment.AwaitsPayer(p) {
		return findPayer(ctx, d), nil
	}
	if d.Now < p.Terms.ExecuteAt {
		return d.wait(nil, payment.Age(d.Now, p.Terms.ExecuteAt), "the payment is scheduled"), nil
	}
	if d.Due == nil {
		return Verdict{}, errors.New("this executor cannot run scheduled payments")
	}
	retry := func(err error) (Verdict, error) {
		return d.wait(nil, payment.PollBackoff(payment.DueAt(p), d.Now), "the payment is due, and waits for its settings: "+err.Error()), nil
	}
	if p.Restore != nil { // the backup may lack the latest settings
		if err := d.safeguards.Recovered(ctx, time.UnixMilli(p.History.AcceptedAt)); err != nil {
			return retry(err)
		}
	}
	due, err := d.Due(ctx, p)
	if err != nil {
		return retry(err)
	}
	return d.again(payment.Report{Due: &due}), nil
}

// findPayer reports the account that the payer of a scheduled payment has now. An account that is frozen today may work on the date, so
// only a party without any fails the payment.
func findPayer(ctx context.Context, d *delivery) Verdict {
	p := d.payment
	leg := *p.Leg(payment.PayerLeg)
	at := d.placeAt(leg.Place)
	found := at.find(ctx, at.read(laneLookup, lookupTicket(p, leg.ID)), place.recheck, &leg)
	payer := &payment.Payer{Account: found.Account, Name: found.Name}
	switch {
	case found.Account != "":
		payer.Identities = identities(ctx, d, &payment.Lookup{Legs: map[string]payment.LookedUpLeg{leg.ID: found.LookedUpLeg}})
	case found.State == rail.Rejected:
		payer.Rejection = *lookupRejection(leg, found)
	default:
		pause := min(payment.PollBackoff(p.History.AcceptedAt, d.Now), payment.Age(d.Now, p.Terms.ExecuteAt))
		return d.wait(nil, pause, "the payment is scheduled, and waits for the lookup of its payer")
	}
	return d.again(payment.Report{Payer: payer})
}
