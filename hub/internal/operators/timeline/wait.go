package timeline

import (
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

// awaitedByPayment returns what the job of a money task waits for. until is 0 if the payment has no time for that.
func awaitedByPayment(t ops.Transfer, job ops.Job) (what string, until int64) {
	p := t.Payment
	for _, q := range payment.OpenQuestions(p) {
		if q.Job == job.Key {
			return "the " + string(q.Side) + "'s response to " + q.Name, 0
		}
	}
	switch {
	case payment.AwaitsDue(p) && !p.Status().State.Final():
		return "the scheduled date", p.Terms.ExecuteAt
	case payment.AwaitsConfirmation(p):
		return "the caller's confirmation", payment.ConfirmBy(p)
	}
	for _, m := range slices.Backward(t.Details.Movements) {
		if o := p.Operation(m.Key); o != nil && o.Unresolved() {
			return awaitedByOperation(p, o, describe(m))
		}
	}
	switch {
	case t.State == string(contract.InDoubt):
		return "an operator, because the payment is in doubt", 0
	case slices.ContainsFunc(p.Operations, func(o *payment.Operation) bool { return o.Unverified }):
		return "a query to confirm the recorded outcome", 0
	}
	return "its next attempt", 0
}

func awaitedByOperation(p *payment.Payment, o *payment.Operation, name string) (what string, until int64) {
	switch {
	case o.Overdue:
		return "the overdue outcome of the " + name + ", or an operator's decision", 0
	case o.State == payment.Unsent:
		return "the " + name + " to be sent", 0
	case o == payment.AwaitingPayer(p):
		return "the payer to authorise the " + name, 0
	}
	return "the outcome of the " + name, o.ExpectedBy
}
