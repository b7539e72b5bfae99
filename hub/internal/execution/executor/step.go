package executor

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

const recountBackoff = 15 * time.Second

// run does what the plan of the step asks for, and plans again with the outcome.
func (d *delivery) run(ctx context.Context) (Verdict, error) {
	p := d.payment
	if payment.IsLateRefund(p) && !p.ExcessAccepted {
		excess, err := d.safeguards.Recount(ctx, p.Terms)
		if err != nil {
			return d.wait(nil, recountBackoff, "the refunds of the original payment cannot be counted: "+err.Error()), nil
		}
		if excess != "" {
			return d.block(payment.Report{}, time.Hour, excess), nil
		}
	}
	version := p.Draft.Version
	if rejection := p.Edit(d.step, d.entry().Variables); rejection != nil {
		return d.end(payment.Report{}, rejection), nil
	}
	if p.Draft.Version != version { // the edit was not possible at this delivery's entry, and is now
		return d.again(payment.Report{}), nil
	}
	if err := d.claimReceipt(ctx); err != nil {
		return awaitClaim(d, err), nil
	}
	plan := p.Plan(d.step)
	if expiry := expiryDuringAudit(ctx, d, plan); expiry.Code != "" {
		return d.again(payment.Report{Expiry: expiry}), nil
	}
	switch {
	case plan.Claim: // The signal of the decision wakes the job.
		return d.wait(nil, time.Hour, "waiting for an operator's decision: "+p.Collection().Reason), nil
	case plan.Lookup && payment.AwaitsDue(p) && !p.Flow.Ended: // no operation is admitted before the lookup
		return runDue(ctx, d)
	case plan.Lookup:
		return d.runLookup(ctx)
	case plan.Audit:
		return d.runAudit(ctx)
	case len(plan.Screen) > 0:
		return runScreening(ctx, d, plan.Screen)
	case plan.Confirm:
		return d.awaitConfirmation(), nil
	case plan.Return != nil:
		return runReturn(ctx, d, *plan.Return)
	case plan.ReportRefund:
		return reportRefund(ctx, d), nil
	case plan.ReviewStarts:
		return d.reviewStarts(ctx)
	case plan.Collect:
		return d.runCollection(ctx, plan.Operations)
	case len(plan.Suspense) > 0:
		return d.runSuspense(plan.Suspense)
	case len(plan.Operations) > 0:
		return d.runCovered(ctx, plan.Operations)
	case d.hasUnbookedReturn():
		return runReturn(ctx, d, *payment.UnbookedReturn(p))
	}
	return d.end(payment.Report{}, plan.Rejection), nil
}

// entry returns the delivery's entry; the zero value if the journal lacks it.
func (d *delivery) entry() payment.Entry {
	i := slices.IndexFunc(d.Entries, func(e payment.Entry) bool { return e.Sequence == d.Step })
	if i < 0 {
		return payment.Entry{}
	}
	return d.Entries[i]
}

// assume applies a report to the delivery's own copy of the payment.
func (d *delivery) assume(r payment.Report) error {
	r.Step = d.Step
	return d.payment.Assume(r, d.Now)
}

// end completes the job, or throws the rejection. The report has been assumed.
func (d *delivery) end(r payment.Report, rejection *payment.Rejection) Verdict {
	if rejection == nil && d.hasUnbookedReturn() {
		return d.again(r)
	}
	r.Step, r.Closed = d.Step, d.payment.Closed()
	v := Verdict{Report: &r, Rejection: rejection}
	informs := d.step == contract.StepPrepare || d.step == contract.StepHooks
	if informs && rejection == nil {
		v.Prepared, v.Hooks = prepared(d.payment), payment.DueHooks(d.payment)
	}
	return v
}

// again has the job delivered again at once. The report, even an empty one, gives that delivery an entry of its own.
func (d *delivery) again(r payment.Report) Verdict {
	return d.wait(&r, 0, "the step continues")
}

// wait has the job delivered again after a pause. The report is nil if there is no news.
func (d *delivery) wait(r *payment.Report, pause time.Duration, reason string) Verdict {
	if r != nil {
		r.Step = d.Step
	}
	return Verdict{Report: r, Wait: &Wait{For: pause, Reason: reason}}
}

// block puts the payment in doubt, and has the job delivered again after a pause.
func (d *delivery) block(r payment.Report, pause time.Duration, reason string) Verdict {
	if d.payment.Blocked == reason && len(r.Results) == 0 {
		return d.wait(nil, pause, reason)
	}
	r.Blocked = reason
	return d.wait(&r, pause, reason)
}

// runSuspense sends legs that the flow did not deliver to their tenants' suspense accounts.
func (d *delivery) runSuspense(legs []*payment.Leg) (Verdict, error) {
	report := payment.Report{Suspense: map[string]string{}}
	for _, l := range legs {
		account := d.suspenseAccount(l)
		if account == "" {
			reason := "the money has arrived, the flow did not deliver it, and tenant " + l.Tenant + " has no suspense account for " +
				string(payment.SuspenseAmount(d.payment, l).Currency) + ": add one to suspenseAccounts"
			return d.block(payment.Report{}, time.Minute, reason), nil
		}
		report.Suspense[l.ID] = account
	}
	return d.again(report), nil
}

func (d *delivery) suspenseAccount(l *payment.Leg) string {
	if d.Suspense == nil {
		return ""
	}
	return d.Suspense(l.Tenant, payment.SuspenseAmount(d.payment, l).Currency)
}

func prepared(p *payment.Payment) *contract.Prepared {
	party := func(id string) contract.PreparedParty {
		l := p.Leg(id)
		shown := contract.PreparedParty{Account: l.Account, Name: l.Name, Amount: payment.Wire(l.Amount)}
		if !l.ReplacesPayee() {
			shown.Name = cmp.Or(l.Name, p.Terms.ProfileOf(id).Name)
		}
		if attributes, has := p.Lookups.Attributes[id]; has {
			shown.Attributes = &attributes
		}
		if attributes, has := p.Lookups.AccountAttributes[id]; has {
			shown.AccountAttributes = &attributes
		}
		return shown
	}
	result := &contract.Prepared{
		AwaitsHooks: p.AwaitsHooks(), Atomic: p.Draft.Atomic, Payer: party(payment.PayerLeg), Payee: party(payment.PayeeLeg),
		Receipt: payment.ProviderReceiptOf(p), Origin: payment.OriginFor(p.Terms, p.Terms.Owner()),
	}
	if charge := payment.RailCharge(p); charge.Currency != "" {
		result.RailCharge = payment.Wire(charge)
	}
	if p.Terms.Converts() {
		result.Cost = payment.Principal(p)
	}
	if p.Terms.Hooks {
		result.Instruction = new(payment.Describe(p))
	}
	return result
}

// awaitConfirmation waits until the caller's signal wakes the job. After the deadline, a new entry ends the payment.
func (d *delivery) awaitConfirmation() Verdict {
	left := payment.Age(d.Now, payment.ConfirmBy(d.payment))
	if left <= 0 || d.payment.Draft.AskedAt == 0 {
		return d.again(payment.Report{})
	}
	return d.wait(nil, left, "waiting for the caller's confirmation")
}
