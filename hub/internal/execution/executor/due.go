package executor

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/pace"
	"github.com/payhub/payhub/hub/internal/rules/payers"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
)

// Pace is a node's pacer, with the engine that shows when a payment has ended.
type Pace struct {
	*pace.Pacer
	Engine *sdk.Client
}

// begin takes a slot until a payment ends, or returns how long the payment must wait for one.
func (pc *Pace) begin(ctx context.Context, p *payment.Payment) (wait time.Duration) {
	if pc == nil {
		return 0
	}
	leave, wait := pc.Enter(p.Terms.Owner())
	if leave != nil {
		key := entry.KeyOf(p.Terms)
		go func() { // The payment's later jobs may go to other nodes.
			defer leave()
			ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*pace.Hold)
			defer cancel()
			_, _ = pc.Engine.Await(ctx, key, pace.Hold) // An error only frees the slot early.
		}()
	}
	return wait
}

// runDue waits for the date of a scheduled payment, and then reports the settings that it takes.
func runDue(ctx context.Context, d *delivery) (Verdict, error) {
	p := d.payment
	if payment.AwaitsPayer(p) && p.Failure == nil {
		if v, ends := bindPayer(ctx, d); ends {
			return v, nil
		}
	}
	if d.Now < p.Terms.ExecuteAt {
		return awaitDue(ctx, d), nil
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
	if wait := d.Pace.begin(ctx, p); wait > 0 {
		return d.wait(nil, wait, "the payment is due, and waits for its turn"), nil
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
	bound, err := d.safeguards.BindParty(ctx, p, payment.PayerLeg, func() (payers.Binding, error) {
		if isDue { // Only a stored binding counts now.
			return payers.Binding{}, payers.ErrNoResponse
		}
		return lookUpHolder(ctx, d, *p.Leg(payment.PayerLeg))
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

// awaitDue binds the payee of a payment that is not due yet, and waits.
func awaitDue(ctx context.Context, d *delivery) Verdict {
	p := d.payment
	pause := payment.Age(d.Now, p.Terms.ExecuteAt)
	if d.Pace != nil {
		pause += d.Pace.Stagger(p.Terms.ExecuteAt)
	}
	if payee := *p.Leg(payment.PayeeLeg); mayChangeHands(p, payee) && p.Failure == nil {
		_, err := d.safeguards.BindParty(ctx, p, payee.ID, func() (payers.Binding, error) { return lookUpHolder(ctx, d, payee) })
		if err != nil {
			pause = min(pause, payment.PollBackoff(p.History.AcceptedAt, d.Now))
		}
	}
	return d.wait(nil, pause, "the payment is scheduled")
}

// mayChangeHands reports whether a leg pays an alias that may have another holder when its payment is due.
func mayChangeHands(p *payment.Payment, l payment.Leg) bool {
	return p.Terms.ExecuteAt != 0 && l.ID == payment.PayeeLeg && isOrdered(l) && l.Account == "" && payers.IsAlias(l.Party)
}

// checkHolder rejects the lookup of a payee whose alias had another account, or on a rail another name, when the order was accepted.
func checkHolder(ctx context.Context, d *delivery, l payment.Leg, now lookedUp) lookedUp {
	if now.State != rail.Done || l.ID != payment.PayeeLeg || !isOrdered(l) {
		return now
	}
	before, err := holderAtAcceptance(ctx, d, l)
	byAccount := before.Account != "" && !l.OnRail() // The payee may have moved between the tenant and its scheme.
	switch {
	case err != nil:
		return lookedUp{Result: rail.Result{Reason: "the payee's earlier lookup cannot be read"}}
	case byAccount && before.Account != now.Account, !byAccount && !sameName(shorten(before.Name), shorten(now.Name)):
		const reason = "the payee's identifier has another holder than when the payment was accepted"
		now.Result = rail.Result{State: rail.Rejected, Code: contract.CodePartyChanged, Reason: reason}
	}
	return now
}

// holderAtAcceptance returns the zero value if the order has not waited, or if the payee's place has reported no holder by the due date.
func holderAtAcceptance(ctx context.Context, d *delivery, payee payment.Leg) (payment.Holder, error) {
	if !mayChangeHands(d.payment, payee) {
		return d.payment.Terms.PayeeAtAcceptance, nil
	}
	stored := func() (payers.Binding, error) { return payers.Binding{}, payers.ErrNoResponse }
	bound, err := d.safeguards.BindParty(ctx, d.payment, payee.ID, stored)
	switch {
	case errors.Is(err, payers.ErrNoResponse):
		return payment.Holder{}, nil
	case err != nil || bound == nil:
		return payment.Holder{}, err
	}
	return payment.Holder(*bound), nil
}

// lookUpHolder is a [payers.Lookup] through the queue of a leg's place.
func lookUpHolder(ctx context.Context, d *delivery, leg payment.Leg) (payers.Binding, error) {
	at := d.placeAt(leg.Place)
	found := at.find(ctx, at.read(laneLookup, lookupTicket(d.payment, leg.ID)), place.recheck, &leg)
	if found.Account == "" && found.State != rail.Rejected && found.State != rail.Done {
		return payers.Binding{}, payers.ErrNoResponse
	}
	return payers.Binding{Account: found.Account, Name: found.Name}, nil
}
