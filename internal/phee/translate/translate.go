// Package translate describes the payment of a flow without legs as a payment.Payment. Code that serves all payments reads them
// through package journal, which calls this one.
package translate

import (
	"cmp"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/phee/observer"
)

// outside is the rail of a party that a flow without legs reached through a scheme or provider. Such a flow does not record which one.
const outside = "scheme"

func translateTerms(t observer.Terms) payment.Terms {
	return payment.Terms{
		TransactionID: t.TransactionID, Tenant: t.Tenant, PayeeTenant: t.PayeeTenant, Payer: t.Payer, Payee: t.Payee, Amount: t.Amount,
		CorrelationID: t.CorrelationID, RefundOf: t.RefundOf, Legs: RecordedLegs(t), Instruction: payment.Instruction{CreatedBy: t.CreatedBy},
	}
}

// RecordedLegs returns the legs of a refund that uses the accounts of an original without legs, and nil for any other payment.
func RecordedLegs(t observer.Terms) []payment.Leg {
	if t.PayerAccount == "" && t.PayeeAccount == "" {
		return nil
	}
	return principalLegs(t, t.Amount, t.PayerAccount, t.PayeeAccount)
}

func principalLegs(t observer.Terms, amount contract.Amount, payerAccount, payeeAccount string) []payment.Leg {
	sum, err := money.Parse(amount.Value, amount.Currency)
	if err != nil {
		return nil
	}
	return []payment.Leg{
		{
			ID: payment.PayerLeg, Side: payment.Debit, Role: payment.RolePayer, Amount: sum,
			Place: payment.Place{Tenant: t.Owner()}, Party: t.Payer, Account: payerAccount,
		},
		{
			ID: payment.PayeeLeg, Side: payment.Credit, Role: payment.RolePayee, Amount: sum,
			Place: payment.Place{Tenant: cmp.Or(t.PayeeTenant, t.Tenant)}, Party: t.Payee, Account: payeeAccount,
		},
	}
}

// Payment describes the payment of a flow without legs by legs and operations. Its status stays the one that package observer infers.
func Payment(r *observer.Payment, status contract.Status) *payment.Payment {
	t := r.Terms
	p := &payment.Payment{
		Terms: translateTerms(t),
		Flow:  payment.Flow{Ended: r.Ended, Cancelled: r.Cancelled, Incidents: r.Incidents},
		Inferred: &payment.Inferred{
			Status: status, Fees: r.Fees(), References: r.OperationReferences(), Incoming: t.Incoming || t.FromQuote, Providers: r.References,
		},
	}
	p.History.Length = r.Length
	if i := t.Imported; i != nil {
		p.History.Original = payment.OriginalTimes{CreatedAt: cmp.Or(i.StartedAt, i.EndedAt), CompletedAt: i.EndedAt, Final: i.State}
	}
	if r.Reported.Quote.Source == contract.SourceHook && status.State == contract.Aborted {
		p.Failure = &payment.Rejection{Code: status.Code, Reason: status.Reason, Step: status.Step, ByHook: true}
	}
	p.Legs = translateLegs(r)
	if p.Legs == nil {
		return p
	}
	steps := r.Steps()
	add := func(leg string, kind payment.Kind, op contract.Operation, target string, result contract.Result) string {
		return addOperation(p, leg, kind, contract.Key(t.TransactionID, op), target, settled(result, op, status.State))
	}
	if p.Leg(payment.PayerLeg).OnRail() {
		if len(r.Flagged) > 0 { // A declared collection is booked only with its deposit.
			steps.Book = cmp.Or(steps.Book, steps.Hold)
		}
		add(payment.PayerLeg, payment.Collect, contract.Operation(payment.Collect), "", steps.Book)
	} else if hold := add(payment.PayerLeg, payment.Hold, contract.OpHold, "", steps.Hold); hold != "" {
		steps.Book.Charge = cmp.Or(r.LateCharge, steps.Book.Charge)
		add(payment.PayerLeg, payment.Release, contract.OpRelease, hold, steps.Release)
		add(payment.PayerLeg, payment.Book, contract.OpBook, hold, steps.Book)
	}
	kind := payment.Post
	if p.Leg(payment.PayeeLeg).OnRail() {
		kind = payment.Payout
	}
	add(payment.PayeeLeg, kind, contract.OpCredit, "", steps.Credit)
	if p.Leg(feeLeg) != nil {
		add(feeLeg, payment.Post, feeLeg+":"+contract.OpCredit, "", contract.Result{})
	}
	return p
}

const feeLeg = "fee"

func translateLegs(r *observer.Payment) []payment.Leg {
	t, amount := r.Terms, r.Terms.Amount
	fee, err := money.Parse(r.Reported.HookFee.Fee.Value, r.Reported.HookFee.Fee.Currency)
	hasFee := err == nil
	legs := principalLegs(t, amount, r.PayerAccount().Account, r.PayeeAccount().Account)
	if legs == nil {
		return nil
	}
	payer, payee := &legs[0], &legs[1]
	if t.Incoming || t.FromQuote || r.Reported.Hold.Source == contract.SourceScheme {
		payer.Rail = outside
	} else if payee.Account == "" && (r.External || r.Reported.Credit.Source == contract.SourceScheme) {
		payee.Place = payment.Place{Tenant: t.Owner(), Rail: outside}
	}
	if total, err := payer.Amount.Add(fee); hasFee && err == nil {
		payer.Amount = total
		legs = append(legs, payment.Leg{
			ID: feeLeg, Side: payment.Credit, Role: payment.RoleFee, Amount: fee, Bearer: payment.PayerBears,
			Place: payment.Place{Tenant: r.Reported.HookFee.Tenant}, Account: r.Reported.HookFee.Account,
		})
	}
	return legs
}

// settled corrects a result by a final status. Other instances may have settled the payment, and its own flow does not show that.
func settled(result contract.Result, op contract.Operation, state contract.State) contract.Result {
	switch {
	case state == contract.Committed && op != contract.OpRelease, state == contract.Aborted && op == contract.OpRelease:
		result.Outcome, result.Code, result.Reason = contract.Done, "", ""
	case state == contract.Aborted && op == contract.OpHold && result.Outcome == contract.Done:
	case state.Final() && result.Outcome != contract.Rejected:
		return contract.Result{}
	}
	return result
}

// addOperation adds an operation that has a result, and returns its reference unless it failed.
func addOperation(p *payment.Payment, leg string, kind payment.Kind, reference, target string, result contract.Result) string {
	if result.Outcome == "" {
		return ""
	}
	o := &payment.Operation{Reference: reference, Kind: kind, Leg: leg, Target: target, Account: p.Leg(leg).Account, State: payment.Open}
	o.Code, o.Reason, o.ByOperator = result.Code, result.Reason, result.Source == contract.SourceOperator
	if result.Reference != reference {
		o.ProviderReference = result.Reference
	}
	o.Charge, _ = money.Parse(result.Charge.Value, result.Charge.Currency) // most results have none
	p.Operations = append(p.Operations, o)
	switch result.Outcome {
	case contract.Done:
		o.State = payment.Done
	case contract.Rejected:
		o.State = payment.Rejected
		return ""
	}
	return reference
}
