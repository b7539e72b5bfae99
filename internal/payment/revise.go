package payment

import "github.com/payhub/payhub/flows/contract"

// Revisable returns the operation of a final payment that a decision can still overturn; nil if there is none. It is for a rail whose
// statement contradicts the payment, and which responds to no query about it. What the rail does respond still comes first.
func Revisable(p *Payment, d contract.Decision) *Operation {
	if p.finalState() == "" || p.Restore != nil || p.Terms.Received != "" || p.Terms.PaidOut != "" {
		return nil
	}
	deciding := p.decidingLeg()
	o := p.first(deciding)
	if o == nil || !deciding.OnRail() || o.Kind == Collect && !p.Terms.Ruleset().Claims {
		return nil
	}
	mayHaveMoved := o.State == Rejected && o.Code != CodeDuplicate
	mayBeUnwound := o.done() && o.ByOperator && len(p.Related()) == 0
	if d == contract.DecideDone && mayHaveMoved || d == contract.DecideRejected && mayBeUnwound {
		return o
	}
	return nil
}

// revise has the settlement query an operation again. The decision takes effect if that gives no outcome.
func revise(p *Payment, o *Operation, d *Decision, now int64) {
	if o != Revisable(p, d.Decision) {
		return
	}
	o.Decision, o.Unverified, o.Since, o.Deliveries = d, true, now, nil
	if o.Notice != nil && o.Notice.Finding == FoundRejected { // It would stand in for the query, and it is what the operator overturns.
		o.Notice = nil
	}
}
