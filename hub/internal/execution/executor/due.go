package executor

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/rules/payers"
	"github.com/payhub/payhub/internal/payment"
)

// runDue waits for the date of a scheduled payment, and then reports the settings that it takes.
func runDue(ctx context.Context, d *delivery) (Verdict, error) {
	p := d.payment
	if payment.AwaitsPayer(p) && p.Failure == nil {
		if v, ends := bindPayer(ctx, d); ends {
			return v, nil
		}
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

// bindPayer reports the binding of a scheduled payment's payer, or waits for it. The delivery continues if the payer is left to the
// lookup on the due date.
func bindPayer(ctx context.Context, d *delivery) (v Verdict, ends bool) {
	p := d.payment
	isDue := d.Now >= p.Terms.ExecuteAt
	bound, err := d.safeguards.BindPayer(ctx, p, func() (payers.Binding, error) {
		if isDue { // Only a stored binding counts now.
			return payers.Binding{}, payers.ErrNoResponse
		}
		return lookUpPayer(ctx, d)
	})
	switch {
	case isDue && errors.Is(err, payers.ErrNoResponse):
		return Verdict{}, false
	case err != nil:
		pause := payment.PollBackoff(p.History.AcceptedAt, d.Now)
		if !isDue {
			pause = min(pause, payment.Age(d.Now, p.Terms.ExecuteAt))
		}
		return d.wait(nil, pause, "the payment is scheduled, and waits for the lookup of its payer: "+err.Error()), true
	case bound == nil:
		return Verdict{}, false
	}
	payer := &payment.Payer{Account: bound.Account, Name: bound.Name}
	if bound.Account == "" {
		reason := "the payer had no account at " + p.Terms.Tenant + " when the payment was accepted"
		payer.Rejection = payment.Rejection{Code: contract.CodePartyNotFound, Reason: reason, Step: contract.VarPayerLookup}
	} else {
		payer.Identities = identities(ctx, d, &payment.Lookup{Legs: map[string]payment.LookedUpLeg{payment.PayerLeg: {}}})
	}
	return d.again(payment.Report{Payer: payer}), true
}

// lookUpPayer is a [payers.Lookup] through the queue of the account system.
func lookUpPayer(ctx context.Context, d *delivery) (payers.Binding, error) {
	leg := *d.payment.Leg(payment.PayerLeg)
	at := d.placeAt(leg.Place)
	found := at.find(ctx, at.read(laneLookup, lookupTicket(d.payment, leg.ID)), place.recheck, &leg)
	if found.Account == "" && found.State != rail.Rejected {
		return payers.Binding{}, payers.ErrNoResponse
	}
	return payers.Binding{Account: found.Account, Name: found.Name}, nil
}
