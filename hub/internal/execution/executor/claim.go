package executor

import (
	"context"
	"fmt"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/claim"
)

// The names of the messages that this package puts into the exception queue.
const (
	messageCreditedTwice = "rail.credited-twice"
	messageContradicted  = "payment.contradicted"
	messageSucceededLate = "payment.succeeded-late"
)

const waitsForClaim = "the receipt cannot be claimed yet: "

// claimReceipt claims the receipt of the payer's money, if that is due. The result goes into the delivery's report, so a claim costs
// no delivery of its own.
func (d *delivery) claimReceipt(ctx context.Context) error {
	if d.payment.Unclaimed() == nil {
		return nil
	}
	return makeClaim(ctx, d)
}

func makeClaim(ctx context.Context, d *delivery) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	result, err := d.acquire(ctx)
	if err != nil {
		return err
	}
	if result.State != payment.ClaimWon && d.payment.CreditBegun() {
		reason := "the money was credited before its receipt was known, and " + result.Reason +
			". If it is the same money, take one credit back with payhub payment correct --to position. A refund would pay the payer"
		if err := d.safeguards.OpenException(ctx, d.payment, messageCreditedTwice, reason); err != nil {
			return err
		}
	}
	d.claims = append(d.claims, result)
	return d.assume(payment.Report{Claims: d.claims})
}

func awaitClaim(d *delivery, err error) Verdict {
	return d.wait(nil, payment.PollBackoff(d.payment.Collection().Since, d.Now), waitsForClaim+err.Error())
}

func (d *delivery) acquire(ctx context.Context) (payment.Claim, error) {
	p := d.payment
	collection := p.Collection()
	at := p.PlaceOf(collection)
	can, known := capabilitiesOf(ctx, d, at)
	if !known {
		return d.withoutIssuer(at)
	}
	if can.Issuer != "" {
		// A restore has lost the latest claims, and the recovery brings them back.
		if err := d.safeguards.Recovered(ctx, time.Time{}); err != nil {
			return payment.Claim{}, err
		}
	}
	claimant := claim.Claimant{Payment: p, Instance: d.Owner, Issuer: can.Issuer, Retention: d.Retention}
	if evidence := p.Terms.Evidence; evidence.HoldIfLikeRow && !evidence.Row && can.Issuer != "" {
		payee := p.Leg(payment.PayeeLeg)
		at := d.placeAt(payee.Place)
		found := at.find(ctx, at.read(laneRecheck, lookupTicket(p, payee.ID)), place.recheck, payee)
		if found.State != rail.Done && found.State != rail.Rejected {
			return payment.Claim{}, fmt.Errorf("the payee cannot be looked up at %s", payee.Place)
		}
		claimant.PayeeUnknown = found.State == rail.Rejected
	}
	return d.safeguards.Claim(ctx, claimant)
}

// withoutIssuer waits for a rail that does not respond. One that is no longer configured never will, so an operator takes its place.
func (d *delivery) withoutIssuer(at payment.Place) (payment.Claim, error) {
	collection := d.payment.Collection()
	if _, configured := d.Rails(at); configured || !d.expired(collection.Since) {
		return payment.Claim{}, fmt.Errorf("the capabilities of %s cannot be read", at)
	}
	reason := "another payment may have the receipt: that cannot be checked, because the rail " + at.String() + " is not configured"
	return payment.Claim{Receipt: collection.ProviderReference, State: payment.ClaimDoubtful, Reason: reason}, nil
}

// awaitDecision is the work on a contradicted operation. It is never sent, and only a late success ends the doubt without an operator.
func awaitDecision(o *payment.Operation, answer rail.Result) *payment.Result {
	if answer.State == rail.Done {
		return result(o, payment.FoundDone, answer)
	}
	if o.Decision == nil {
		return nil
	}
	return new(payment.DecisionResult(o))
}
