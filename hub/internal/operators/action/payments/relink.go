package payments

import (
	"context"
	"errors"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// decideRelink marks a return that moves here from the payment on which it was booked by mistake.
const decideRelink contract.Decision = "relink"

// relinkEffect shows both halves of a [payment.Relink], and any row that has paid the other payment again.
func (k *Kinds) relinkEffect(ctx context.Context, t ops.Transfer, r payment.Return) (action.Effect, error) {
	if err := k.checkAdjustable(t); err != nil {
		return action.Effect{}, err
	}
	p := t.Payment
	if known := payment.FindReturn(p, r); known != nil && known.State == payment.ReturnBooked {
		return action.Effect{}, action.Conflict(hintWhereabouts, "the return is booked on this payment already")
	}
	if known := payment.FindReturn(p, r); known != nil && known.State == "" { // The journal would take the move for a repeat.
		return action.Effect{}, action.Conflict("wait for its exception", "the return cannot be moved yet, because its booking here is under way")
	}
	wrong, err := k.Intake.Refunds().FindWrongBooking(ctx, p, r)
	if errors.Is(err, refund.ErrNoWrongBooking) {
		return action.Effect{}, action.Conflict("leave relink out", "%v", err)
	}
	if err != nil {
		return action.Effect{}, err
	}
	draw, problem, err := wrong.Plan(ctx, p, r)
	if err != nil {
		return action.Effect{}, err
	}
	if problem != "" {
		return action.Effect{}, action.Conflict(hintWhereabouts, "the return cannot be moved, because %s", problem)
	}
	if err := k.checkRoom(ctx, p, r); err != nil {
		return action.Effect{}, err
	}
	other := wrong.Returned.Terms.TransactionID
	e := action.Describe("the return of %s moves here from the payment %s, whose booking is undone. "+
		"What an account cannot pay becomes a receivable", r.Amount, other)
	booked, err := wrong.Lineage(ctx)
	if err == nil && !wrong.Relink.Alone {
		err = k.addUnbooking(ctx, &e, booked, draw)
	}
	if err != nil {
		return e, err
	}
	r.Confirmed = true
	err = k.addMovements(ctx, &e, p, r)
	isRailsOwn := func(known payment.Return) bool {
		return known.TransactionID == wrong.Relink.Booking && known.IsByRail()
	}
	if slices.ContainsFunc(wrong.Returned.Returns, isRailsOwn) {
		e.Warn(contract.EffectWarning{Code: "reported-there", TransactionID: other},
			"; the rail itself has reported the return for that payment, so move it only if the rail was wrong")
	}
	return e, err
}

// checkRoom rejects a relink that the payment's own returns or corrections would leave open.
func (k *Kinds) checkRoom(ctx context.Context, p *payment.Payment, r payment.Return) error {
	l, err := k.Intake.Refunds().Lineage(ctx, p)
	if err != nil {
		return err
	}
	r.Confirmed = true
	if booking := payment.JudgeReturn(l.Returnable(p), r); booking.State == payment.ReturnOpen {
		const hint = "if this payment has the same return under another id, first correct that return's payment with --to position"
		return action.Conflict(hint, "the return cannot be moved here: %s", booking.Problem)
	}
	if !p.Leg(payment.PayerLeg).OnRail() {
		return nil
	}
	// A payment that is under way only delays the reversal.
	_, booking, _ := l.PlanReversal(lineage.ReversalRequest{Report: r}, lineage.Policy{})
	if booking.State == payment.ReturnOpen {
		return action.Conflict(hintWhereabouts, "the return cannot be moved here: %s", booking.Problem)
	}
	return nil
}

// checkNotElsewhere returns the other payment on which the id of a new report is booked, or "". It rejects the confirmation of such a
// report, which would only be open again.
func (k *Kinds) checkNotElsewhere(ctx context.Context, p *payment.Payment, r payment.Return) (other string, err error) {
	known := payment.FindReturn(p, r)
	if k.Intake == nil || known != nil && known.State == payment.ReturnBooked {
		return "", nil
	}
	wrong, err := k.Intake.Refunds().FindWrongBooking(ctx, p, r)
	if errors.Is(err, refund.ErrNoWrongBooking) || err == nil && wrong.Returned.Terms.TransactionID == p.Terms.TransactionID {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	if other = wrong.Returned.Terms.TransactionID; known == nil {
		return other, nil
	}
	return "", action.Conflict("if that was a mistake, add relink", "the return is booked on the payment %s", other)
}

// checkNotReported rejects a return whose id is the receipt of a return that the rail has reported for another payout.
func (k *Kinds) checkNotReported(ctx context.Context, p *payment.Payment, r payment.Return) error {
	named, err := k.Store.PaymentsNamed(ctx, r.ID)
	for _, booking := range named {
		other, atRail := booking.Terms.ReturnOf, booking.Leg(payment.PayerLeg)
		switch {
		case other == "", other == p.Terms.TransactionID, payment.IsVoid(booking):
		case atRail.Place != p.PlaceOf(p.Operation(r.Operation)), atRail.Amount != r.Amount:
		case slices.Contains(booking.Terms.Evidence.Mentions, r.ID):
			const hint = "if the rail has returned both under one reference, give this one an id of its own"
			return action.Conflict(hint, "the rail has reported a return with this reference and amount for the payment %s", other)
		}
	}
	return err
}
