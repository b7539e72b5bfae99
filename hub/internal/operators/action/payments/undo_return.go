package payments

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// These mark a correction that undoes the booking of a return, and one that takes such an undo back.
const (
	decideUndoReturn contract.Decision = "undo-return"
	decideRedoReturn contract.Decision = "redo-return"
)

// planUndo plans a correction that takes a return back. It reports false for any other correction.
func (k *Kinds) planUndo(ctx context.Context, r Correction) (plan action.Plan, isAboutReturn bool, err error) {
	if k.Returns == nil || r.To != ToSource && r.To != ToPosition {
		return plan, false, nil
	}
	t, err := Find(ctx, k.Store, r.Payment)
	if err == nil && t.Payment != nil && r.To == ToSource {
		t, err = k.soleBooking(ctx, t)
	}
	if err != nil || t.Payment == nil || t.Payment.Terms.ReturnOf == "" {
		return plan, false, err
	}
	p, atRail := t.Payment, payment.RailLeg(t.Payment)
	amount, _ := money.Parse(cmp.Or(r.Amount, atRail.Amount.Decimal()), string(atRail.Amount.Currency)) // A malformed one is not whole.
	isWhole := amount == atRail.Amount && cmp.Or(r.Leg, payment.PayeeLeg) == payment.PayeeLeg && !r.ByHand
	plan = action.Plan{
		Reason: r.Reason, Targets: []contract.ActionTarget{{TransactionID: t.TransactionID, Tenant: p.Terms.Owner(), Instance: t.InstanceKey}},
		Details: contract.ActionDetails{Decision: decideUndoReturn, Amount: new(payment.Wire(atRail.Amount))},
	}
	switch {
	case r.To == ToPosition && (!isWhole || p.Terms.Unbooks() || atRail.Side != payment.Debit):
		return plan, false, nil
	case r.To == ToPosition: // To say that a return's money never came is to undo it, where that is possible.
		_, _, err := k.toUndo(ctx, t)
		if _, isRejected := errors.AsType[*action.Error](err); isRejected {
			return plan, false, nil
		}
		return plan, true, err
	case !isWhole:
		return plan, true, action.Invalid("a return is undone whole: undo it, and report it again with the right amount")
	case p.Terms.Unbooks():
		plan, err = k.planRedo(ctx, p, r.Reason)
	}
	return plan, true, err
}

// soleBooking returns the booking of a payment's return, so that the original's id will do. Any other payment is returned as it is.
func (k *Kinds) soleBooking(ctx context.Context, t ops.Transfer) (ops.Transfer, error) {
	if err := k.Store.AddLateReturns(ctx, &t); err != nil {
		return t, err
	}
	bookings := payment.ReturnBookings(t.Payment)
	switch len(bookings) {
	case 0:
		return t, nil
	case 1:
		return k.Store.Transfer(ctx, bookings[0])
	}
	return t, action.Conflict(hintWhereabouts, "the payment has several returns, so name one: %s", strings.Join(bookings, ", "))
}

// planRedo plans to report the return again that a payment has undone.
func (k *Kinds) planRedo(ctx context.Context, undoing *payment.Payment, reason string) (action.Plan, error) {
	t := undoing.Terms
	original, err := k.Intake.Refunds().FindReceived(ctx, t.Owner(), t.ReturnOf)
	if err != nil {
		return action.Plan{}, err
	}
	for _, r := range original.Original.Returns {
		isOpenAgain := r.State == payment.ReturnOpen && slices.Contains(r.Undone, t.Relink.Booking) // Its exception may be dismissed.
		if isOpenAgain || r.IsUndone() && r.MovedTo == t.TransactionID {
			report := ReturnReport{Reason: reason, Payment: t.ReturnOf, ReturnID: r.ID, Amount: r.Amount.Decimal()}
			plan, err := k.planReturn(ctx, action.Caller{}, report)
			plan.Details.Decision = decideRedoReturn
			return plan, err
		}
	}
	return action.Plan{}, action.Conflict("report the return on its payment, with relink if another one has it",
		"the return was moved, or has been reported again since")
}

// toUndo returns the booking of a return with its lineage, if an operator can undo it now.
func (k *Kinds) toUndo(ctx context.Context, t ops.Transfer) (wrong refund.WrongBooking, l *lineage.Lineage, err error) {
	if err := k.checkAdjustable(t); err != nil {
		return wrong, nil, err
	}
	if wrong, err = k.Intake.Refunds().ToUndo(ctx, t.Payment); err != nil {
		return wrong, nil, err
	}
	if l, err = wrong.Lineage(ctx); err != nil {
		return wrong, nil, err
	}
	if _, problem := l.PlanUndo(wrong.UnbookingID(), wrong.Returned); problem != "" {
		return wrong, nil, action.Conflict(hintWhereabouts, "the return cannot be undone, because %s", problem)
	}
	return wrong, l, nil
}

func (k *Kinds) undoEffect(ctx context.Context, a contract.OperatorAction) (action.Effect, error) {
	t, err := OfInstance(ctx, k.Store, a.Targets[0].Instance)
	if err != nil {
		return action.Effect{}, err
	}
	wrong, l, err := k.toUndo(ctx, t)
	if err != nil {
		return action.Effect{}, err
	}
	e := action.Describe("the return of %s is undone, and the payment %s reads as paid again. What an account cannot pay becomes a receivable",
		payment.RailLeg(l.Payment).Amount, l.Payment.Terms.ReturnOf)
	draw, _ := l.PlanUndo(wrong.UnbookingID(), wrong.Returned) // toUndo has found no problem.
	for _, leg := range l.Payment.Legs {
		if isCancelled(draw, &leg) {
			e.Sentence += fmt.Sprintf("; a debt of %s is cancelled", leg.Amount)
			continue
		}
		if account := leg.PartyAccount(); account != "" && !leg.OnRail() && (!leg.InJournal() || leg.Debtor != "") {
			verb := map[payment.Side]string{payment.Credit: "gives", payment.Debit: "gets"}[leg.Side]
			e.Sentence += fmt.Sprintf("; the account %s %s %s back", account, verb, leg.Amount)
		}
	}
	if slices.ContainsFunc(wrong.Returned.Returns, func(r payment.Return) bool { return r.State == payment.ReturnOpen }) {
		e.Warn(contract.EffectWarning{Code: "open-return"}, "; the payment has an open return too, so book that if it is the true one")
	}
	if r, _ := payment.BookedAs(wrong.Returned, l.ID()); r.IsByRail() {
		e.Warn(contract.EffectWarning{Code: "reported-by-rail"}, "; the rail itself has reported the return, so its exception opens again")
	}
	err = k.addUnbooking(ctx, &e, l, draw)
	return e, err
}

// isCancelled reports whether the undoing of a booking cancels the debt of a leg, and so credits no account.
func isCancelled(undoing payment.Refund, leg *payment.Leg) bool {
	return leg.IsReceivable() && undoing.Parts[leg.ID] > 0
}

// addUnbooking adds the movements and the risks of undoing a booking to an effect.
func (k *Kinds) addUnbooking(ctx context.Context, e *action.Effect, booking *lineage.Lineage, undoing payment.Refund) error {
	p, atRail := booking.Payment, payment.RailLeg(booking.Payment)
	position := action.PartyOf(atRail)
	position.Role, position.Holder = string(payment.RolePosition), "" // Nothing is sent to the rail.
	for _, l := range p.Legs {
		switch {
		case l.ID == atRail.ID, l.Role == payment.RoleExchange:
		case l.Side == payment.Credit:
			e.Move(action.PartyOf(&l), position, l.Amount)
		case isCancelled(undoing, &l):
			e.Move(position, action.PartyOf(new(payment.JournalLeg(l.Tenant, payment.RoleReceivable, ""))), l.Amount)
		default:
			e.Move(position, action.PartyOf(&l), l.Amount)
		}
	}
	if err := checkDebtor(e, booking); err != nil {
		return err
	}
	return k.warnOfRetry(ctx, e, p.Terms.Owner(), p.Terms.ReturnOf)
}

// warnOfRetry is for an action after which a returned payout counts as paid.
func (k *Kinds) warnOfRetry(ctx context.Context, e *action.Effect, tenant, payout string) error {
	retry, err := batch.RepeatOf(ctx, k.Client, tenant, payout, k.Intake.Now())
	if retry == "" && err == nil {
		retry, err = k.findOldRetry(ctx, tenant, payout)
	}
	if retry != "" {
		e.Warn(contract.EffectWarning{Code: "paid-again", TransactionID: payout},
			"; the batch %s has paid that payment again, so its row is paid twice", retry)
	}
	return err
}

func (k *Kinds) findOldRetry(ctx context.Context, tenant, payout string) (string, error) {
	found, err := k.Intake.Refunds().FindReceived(ctx, tenant, payout)
	if errors.Is(err, refund.ErrNoLegs) {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	return k.Intake.Archive.RetryOf(ctx, found.Original)
}

// deniedReturnOf returns the id of the payment whose return never came, according to a draw that credits a leg; or "". Other
// corrections may have moved the money of that return first.
func (k *Kinds) deniedReturnOf(ctx context.Context, d drawn, to *payment.Leg) (string, error) {
	if to.Role != payment.RolePosition {
		return "", nil
	}
	root, err := k.rootOf(ctx, d.transfer)
	return root.Payment.Terms.ReturnOf, err
}

// noteTakenBack tells the batch of a payout that a draw has taken the credit of its return, if it has.
func (k *Kinds) noteTakenBack(ctx context.Context, d drawn, to *payment.Leg) error {
	id, err := k.deniedReturnOf(ctx, d, to)
	if id == "" || err != nil || k.Returns == nil {
		return err
	}
	payout, err := k.Intake.Refunds().FindReceived(ctx, d.Payment.Terms.Owner(), id)
	if errors.Is(err, refund.ErrNoLegs) {
		return nil
	}
	if err != nil {
		return err
	}
	return k.Returns.Reinstated(ctx, payout.Original)
}

func (k *Kinds) runUndo(ctx context.Context, a contract.OperatorAction, target contract.ActionTarget) (contract.ActionItem, error) {
	if k.Returns == nil {
		return contract.ActionItem{}, action.Retry(errors.New("this node serves no payments"))
	}
	var id string
	return awaitPayment(auth.WithOperator(ctx, a.By), func(ctx context.Context) (string, contract.Status, error) {
		if id == "" {
			t, err := OfInstance(ctx, k.Store, target.Instance)
			if err != nil {
				return "", contract.Status{}, err
			}
			var problem string
			if id, problem, err = k.Returns.Undo(ctx, t.Payment, auth.Origin(ctx)); problem != "" || err != nil {
				return "", contract.Status{State: contract.Aborted, Reason: problem}, err
			}
		}
		view, err := k.Engine.Lookup(ctx, sdk.OnceKey{Tenant: target.Tenant, API: journal.APITransfer, Key: id})
		return id, journal.Read(view).Status(), err
	})
}
