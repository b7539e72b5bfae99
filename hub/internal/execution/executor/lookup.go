package executor

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

// lookedUp is what a place has said about a leg.
type lookedUp struct {
	payment.LookedUpLeg
	rail.Result
	// quoting is true if the party was found and the quote failed.
	quoting bool
	// pending is how long to wait for a quote that is on its way.
	pending time.Duration
	// details may be nil.
	details *ams.PartyDetails
	// attributes are nil unless the tenant reads any of the account.
	attributes map[string]string
}

// runLookup looks up and quotes the legs that have changed, in parallel.
func (d *delivery) runLookup(ctx context.Context) (Verdict, error) {
	p, systems := d.payment, d.placeSplits()
	legs := slices.DeleteFunc(slices.Clone(p.Legs), func(l payment.Leg) bool { return l.Checked })
	answers := lookUpAll(ctx, d, legs)

	lookup := &payment.Lookup{Version: p.Draft.Version, Legs: map[string]payment.LookedUpLeg{}, Atomic: d.atomic()}
	lookup.Systems, lookup.Attributes = systems, attributesOf(p, legs, answers)
	lookup.AccountAttributes = accountAttributesOf(legs, answers)
	silent := -1
	for i, answer := range answers {
		if answer.State != rail.Done && answer.State != rail.Rejected {
			if !needsOnlyAccounts(p) || !legs[i].OnRail() {
				silent = i
			} else {
				lookup.Rejection = cmp.Or(lookup.Rejection, stoppedLookup(legs[i]))
			}
			continue
		}
		answer.Rejected = answer.State == rail.Rejected
		lookup.Legs[legs[i].ID] = answer.LookedUpLeg
		if answer.Rejected && lookup.Rejection == nil {
			lookup.Rejection = lookupRejection(legs[i], answer)
		}
	}
	lookup.Atomic = lookup.Atomic && !hasDisbursement(p, lookup) && !concernsRepayment(p)
	if err := roundDisbursement(ctx, d, lookup); err != nil {
		return d.wait(nil, payment.PollBackoff(p.Draft.Since, d.Now), "the loan's payout cannot be rounded: "+err.Error()), nil
	}
	lookup.Identities = identities(ctx, d, lookup)
	if silent >= 0 && (lookup.Rejection == nil || p.Restore != nil) {
		if v, waits := awaitLookup(ctx, d, lookup, legs[silent], answers[silent]); waits {
			return v, nil
		}
	}
	payee, quoted := lookup.Legs[payment.PayeeLeg]
	changes := payee.Cost.IsPositive() || payee.Markup != p.Leg(payment.PayeeLeg).Markup
	if quoted && lookup.Rejection == nil && changes { // the legs that change are looked up again
		lookup.Partial = true
		return d.again(payment.Report{Lookup: lookup}), nil
	}
	lookup.Rejection = cmp.Or(lookup.Rejection, payment.CheckPromise(p, lookup))
	if err := d.applyLimits(ctx, lookup); err != nil {
		return d.wait(nil, payment.PollBackoff(p.Draft.Since, d.Now), "the payer's limits cannot be checked: "+err.Error()), nil
	}

	report := payment.Report{Lookup: lookup}
	if err := d.assume(report); err != nil {
		return Verdict{}, err
	}
	next := p.Plan(d.step)
	if next.Empty() || next.Lookup {
		return d.end(report, lookup.Rejection), nil
	}
	return d.again(report), nil
}

// attributesOf returns what the account systems have shown of the payer and the payee, for the variable prepared.
func attributesOf(p *payment.Payment, legs []payment.Leg, answers []lookedUp) map[string]map[string]string {
	byLeg := map[string]map[string]string{}
	for i, l := range legs {
		principal := l.ID == payment.PayerLeg || l.ID == payment.PayeeLeg
		if details := answers[i].details; principal && details != nil && len(details.Attributes) > 0 && p.Terms.Ruleset().OpenSplits {
			byLeg[l.ID] = details.Attributes
		}
	}
	return byLeg
}

// needsOnlyAccounts reports whether a lookup serves only the audit of a payment that was stopped. If the payer's account system has no
// debit of it, no rail can have paid it, so the audit does not wait for a rail that is down.
func needsOnlyAccounts(p *payment.Payment) bool {
	return p.Restore != nil && p.Terms.Ruleset().StopsAfterRestore && payment.WasStopped(p) && !p.MustComplete()
}

func stoppedLookup(l payment.Leg) *payment.Rejection {
	return &payment.Rejection{Code: payment.CodeCancelled, Reason: "the payment was stopped, and no money moved", Step: lookupStep(l, false)}
}

// lookUpAll shares the payer's lookup with a rail whose quote names the payer.
func lookUpAll(ctx context.Context, d *delivery, legs []payment.Leg) []lookedUp {
	lookups := make([]func() lookedUp, len(legs))
	for i, l := range legs {
		if payment.Unpriced(d.payment) {
			l.Amount = money.Amount{Currency: d.payment.Terms.Conversion.From}
		}
		lookups[i] = sync.OnceValue(func() lookedUp { return checkHolder(ctx, d, l, d.lookUp(ctx, l)) })
		if l.ID == payment.PayerLeg && !l.OnRail() {
			d.payer = lookups[i]
		}
	}
	answers := make([]lookedUp, len(legs))
	each(len(legs), func(i int) { answers[i] = lookups[i]() })
	return answers
}

// awaitLookup waits for the place of a leg, or rejects the lookup once the payment has expired.
func awaitLookup(ctx context.Context, d *delivery, lookup *payment.Lookup, l payment.Leg, answer lookedUp) (v Verdict, waits bool) {
	p := d.payment
	subject := "leg " + l.ID + " at " + l.Place.String()
	if answer.pending > 0 {
		return d.wait(partial(lookup), answer.pending, "waiting for the quote of "+subject), true
	}
	failure, cause := "the lookup of "+subject+" got no response", ""
	if l.OnRail() && answer.Result.Reason != "" { // An account system's reason is not written for callers.
		failure, cause = "the lookup of "+subject+" got no usable response", ": "+answer.Result.Reason
	}
	waitsFor := failure + cause
	// The journal has no start of a lookup that has followed a claim in the same delivery. The next delivery records one.
	since := cmp.Or(p.Draft.Since, d.Now)
	expiresAt := expiresAt(ctx, d, since, answer.Busy)
	if answer.Scope == rail.ScopeOperation { // the place works, so a longer wait would not help
		expiresAt = min(expiresAt, d.deadline(since).UnixMilli())
	}
	// Money that has arrived, or that may have moved before a restore, is not given up because a lookup is slow.
	if p.MustComplete() || p.Restore != nil {
		expiresAt = never
	}
	if d.Now >= expiresAt {
		lookup.Rejection = &payment.Rejection{Code: contract.CodeTimeout, Reason: failure + " in time" + cause, Step: lookupStep(l, false)}
		return Verdict{}, false
	}
	pause := pollPause(d, since, expiresAt)
	if held, isHeld := d.delays.of(lookupTicket(p, l.ID)); isHeld {
		pause, waitsFor = cmp.Or(held.For, pause), "the lookup of "+subject+" waits: "+held.Reason
	}
	return d.wait(partial(lookup), pause, waitsFor), true
}

// partial returns the report that keeps what some places have accepted, so that they are not queried again; nil if there is none.
func partial(lookup *payment.Lookup) *payment.Report {
	for _, l := range lookup.Legs {
		if !l.Rejected && !l.Deferred {
			lookup.Partial = true
			return &payment.Report{Lookup: lookup}
		}
	}
	return nil
}

func lookupRejection(l payment.Leg, answer lookedUp) *payment.Rejection {
	r := &payment.Rejection{Code: answer.Code, Reason: shorten(answer.Reason), Step: lookupStep(l, answer.quoting)}
	if r.Code == contract.CodePartyNotFound && !l.OnRail() { // a request that names no tenant goes to the default one
		r.Reason += " at " + l.Tenant
	}
	if !isOrdered(l) { // the caller must not take it for an error of its own parties
		r.Code, r.Reason = contract.CodeInvalidLeg, "leg "+l.ID+": "+r.Reason
	}
	return r
}

// isOrdered reports whether the party of a leg is one that the caller has named.
func isOrdered(l payment.Leg) bool {
	return l.ID == payment.PayerLeg || l.ID == payment.PayeeLeg && !l.ReplacesPayee()
}

// lookupStep names the step of a status that a rejected lookup gives.
func lookupStep(l payment.Leg, quoting bool) string {
	switch {
	case l.ID == payment.PayerLeg:
		return contract.VarPayerLookup
	case !isOrdered(l):
		return payment.StepFlow
	case quoting:
		return contract.VarQuote
	}
	return contract.VarPayeeLookup
}

// atomic reports whether all legs are at one account system that can transfer.
func (d *delivery) atomic() bool {
	at := d.payment.Legs[0].Place
	elsewhere := func(l payment.Leg) bool { return l.Place != at }
	return !slices.ContainsFunc(d.payment.Legs, elsewhere) && transfers(d, at)
}

// transfers reports whether a place is an account system that can transfer.
func transfers(d *delivery, at payment.Place) bool {
	system, known := d.systemAt(at)
	_, transfers := system.(ams.Transferer)
	return known && transfers && system.Capabilities().Transfers
}
