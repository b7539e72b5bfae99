package executor

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/internal/payment"
)

// BookReturn deals with a return of a payment that is final. It must be idempotent.
type BookReturn func(ctx context.Context, p *payment.Payment, r payment.Return) (payment.Booking, error)

const returnBackoff = 15 * time.Second

// hasUnbookedReturn reports whether a return has come before its payment was COMMITTED. It is booked before the flow goes on to wait.
func (d *delivery) hasUnbookedReturn() bool {
	return d.BookReturn != nil && payment.UnbookedReturn(d.payment) != nil
}

// runReturn books one return. The next one is judged by a journal that has this booking.
func runReturn(ctx context.Context, d *delivery, r payment.Return) (Verdict, error) {
	if d.BookReturn == nil {
		return Verdict{}, errors.New("this executor cannot book returns")
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	booking, err := d.BookReturn(ctx, d.payment, r)
	if err != nil {
		d.warn("a return cannot be booked yet", "error", err)
		return d.wait(nil, returnBackoff, "a return cannot be booked yet: "+err.Error()), nil
	}
	r.Booking = booking
	return d.again(payment.Report{Returns: []payment.Return{r}}), nil
}

// reportRefund reports an incoming transfer to the payout that it refunds.
func reportRefund(ctx context.Context, d *delivery) Verdict {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	if err := d.safeguards.ReportRefund(ctx, d.payment); err != nil {
		d.warn("a refund cannot be recorded at its payout yet", "error", err)
		return d.wait(nil, returnBackoff, "the refund cannot be recorded at its payout yet: "+err.Error())
	}
	return d.again(payment.Report{RefundReported: true})
}

// ReturnOf converts a rail's report of a return to the form that a journal keeps.
func ReturnOf(o *payment.Operation, reported rail.Return) payment.Return {
	return payment.Return{
		ID: shorten(reported.ID), Operation: o.Reference, Amount: reported.Amount,
		Code: shorten(reported.Code), Reason: shorten(reported.Reason), Receipt: shorten(reported.Receipt),
	}
}

// executed turns Returned into Done with its return, because the money has moved before it came back.
func executed(answer rail.Result) rail.Result {
	if answer.State != rail.Returned {
		answer.Return = nil
		return answer
	}
	answer.State, answer.Return = rail.Done, cmp.Or(answer.Return, &rail.Return{})
	return answer
}

// surplusOutcome is the outcome of the reversal of a payout. The hub cannot take money back from a rail, but the rail can return it.
func surplusOutcome(p *payment.Payment) rail.Result {
	if name, found := payment.SurplusReturn(p); found {
		return rail.Result{State: rail.Done, ProviderReference: name}
	}
	if returned := payment.Returned(p); returned.IsPositive() {
		reason := "the rail rejected a payout and executed it later. The payer has got back " + returned.String() + " of the other attempt, " +
			"so the payee was paid twice only for any rest. Decide done once a correction has taken that back to the write-offs"
		return rail.Result{State: rail.Mismatch, Reason: reason}
	}
	return paidTwice
}

// isConfirmed reports whether a place has called an operation done. It is queried again only because it may have been returned.
func isConfirmed(o *payment.Operation) bool { return o.State == payment.Done && !o.ByOperator }

// RejectionOfReturned turns the rejection of a member whose money has come back into the return that gives its payer the fees back too.
// It reports false for any other result. A rejection that contradicts an operator's decision must reach an operator, because a restore
// may have lost a further attempt.
func RejectionOfReturned(p *payment.Payment, o *payment.Operation, result rail.Result) (rail.Result, bool) {
	hasFees := len(p.Legs) > 2
	if result.State != rail.Rejected || !payment.IsMember(o) || !hasFees {
		return result, false
	}
	returned := rail.Return{
		ID: o.Reference + payment.RejectionSuffix, Amount: p.Leg(o.Leg).Amount, Code: payment.CertainRejection, Reason: result.Reason,
	}
	isBack := isConfirmed(o) && payment.Returned(p) == returned.Amount
	if !isBack || payment.FindReturn(p, ReturnOf(o, returned)) != nil {
		return result, false
	}
	return rail.Result{State: rail.Returned, Return: &returned}, true
}
