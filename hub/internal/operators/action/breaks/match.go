package breaks

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/books/reconcile"
	"github.com/payhub/payhub/hub/internal/execution/submission"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/action/payments"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/rowmatch"
)

// planSuggested plans the matches that the reconciliation suggests beside that of one break. Its decision lets a debit pay its payouts.
func (k *Kinds) planSuggested(ctx context.Context, r *RowBooking) (plan action.Plan, err error) {
	if err := r.validate(); err != nil {
		return plan, err
	}
	if r.As != contract.BookMatch || r.TransactionID != "" || len(r.TransactionIDs) > 0 || len(r.IDs) > 1 {
		return plan, action.Invalid("suggested is only for a match of one break, without a transactionId")
	}
	cases, err := k.bookable(ctx, r)
	if err != nil {
		return plan, err
	}
	var singles []contract.ActionTarget
	if r.Charge == "" {
		if singles, err = k.suggestedRows(ctx, cases[0]); err != nil {
			return plan, err
		}
	}
	isOwn := func(t contract.ActionTarget) bool { return t.Break == cases[0].ID }
	limit := maxBreaks
	if slices.ContainsFunc(singles, isOwn) {
		limit -= len(singles)
	}
	sets, err := k.suggestedSets(ctx, cases[0], r.Charge, limit)
	if err != nil {
		return plan, err
	}
	singles = singles[:min(len(singles), maxBreaks-len(sets))]
	if plan = planOfMatches(r, slices.Concat(singles, sets)); !slices.ContainsFunc(plan.Targets, isOwn) {
		return plan, action.Conflict("name the row's payment", "no match is suggested for the break %s", cases[0].ID)
	}
	if len(singles) > 0 {
		plan.Details.Decision = contract.DecideDone
	}
	return plan, nil
}

// suggestedRows returns the targets of the rows that each resemble one payment, or one submission.
func (k *Kinds) suggestedRows(ctx context.Context, of ops.BreakCase) (targets []contract.ActionTarget, _ error) {
	suggestions, err := reconcile.Suggestions(ctx, k.Store, of, maxBreaks)
	for _, s := range suggestions {
		item := s.Break.Item
		target := contract.ActionTarget{Tenant: s.Tenant, Break: s.ID, Message: s.Break.InboxKey, Booking: &contract.Booking{
			Kind: contract.BookMatch, Row: item.Row, Key: item.Key, Place: item.Place, Day: item.Day,
			Amount: contract.Amount{Value: item.Amount, Currency: item.Currency}, Text: item.Text, Reference: s.To, Reversals: item.Reversals,
		}}
		if s.Instance != 0 {
			target.TransactionID, target.Instance = s.To, s.Instance
		}
		targets = append(targets, target)
	}
	return targets, err
}

func planOfMatches(r *RowBooking, targets []contract.ActionTarget) action.Plan {
	var sum money.Amount
	for _, t := range targets {
		amount, _ := money.ParseSigned(t.Booking.Amount.Value, t.Booking.Amount.Currency) // A run has written it.
		sum.Currency, sum.Minor = amount.Currency, sum.Minor+amount.Minor
	}
	return action.Plan{Reason: r.Reason, Approval: true, Targets: targets, Details: contract.ActionDetails{Amount: new(payment.Wire(sum))}}
}

// addMatches tells the approver what matches do to the payouts of submissions.
func (k *Kinds) addMatches(ctx context.Context, e *action.Effect, a contract.OperatorAction) error {
	const freesRow = "counts as credited back: it ends as ABORTED, and its row can be paid again"
	if a.Decision == contract.DecideDone {
		singles := slices.DeleteFunc(slices.Clone(a.Targets), func(t contract.ActionTarget) bool { return t.Booking.Set != nil })
		*e = action.Describe("each row (%d) is matched to the payments that it resembles. A submitted payout with such a debit counts as paid, "+
			"and a rejected one with such a credit "+freesRow, len(singles))
		return k.addSets(ctx, e, a)
	}
	first := a.Targets[0]
	if first.Booking.Set != nil {
		*e = action.Effect{}
		return k.addSets(ctx, e, a)
	}
	member, err := k.matchedMember(ctx, first)
	if member != nil && member.Member.Debit.Booked && !strings.HasPrefix(first.Booking.Amount.Value, "-") {
		*e = action.Describe("if the row has the amount of the rejected payout, that payout " + freesRow)
	}
	if err != nil {
		return err
	}
	return k.addMismatch(ctx, e, first)
}

// addMismatch shows the approver a row that cannot be the payment's own.
func (k *Kinds) addMismatch(ctx context.Context, e *action.Effect, t contract.ActionTarget) error {
	var found ops.Transfer
	c, err := ops.NewBreakCases(k.Store).Get(ctx, t.Break)
	if err == nil {
		found, err = payments.OfInstance(ctx, k.Store, t.Instance)
	}
	if errors.Is(err, ops.ErrNotFound) { // The store lacks it, as during a rebuild, so there is nothing to compare.
		return nil
	}
	if mismatch := reconcile.Mismatch(c.Break, found); mismatch != "" {
		e.Sentence += "; " + mismatch
	}
	return err
}

// matchedMember returns the matched payment's last attempt in a submission of the row's rail; nil if there is none.
func (k *Kinds) matchedMember(ctx context.Context, t contract.ActionTarget) (*payment.Operation, error) {
	found, err := payments.Find(ops.WithTenants(ctx, []string{t.Tenant}), k.Store, t.Booking.Reference)
	if errors.Is(err, ops.ErrNotFound) {
		return nil, nil
	}
	if err != nil || found.Payment == nil {
		return nil, err
	}
	for _, o := range slices.Backward(found.Payment.Operations) {
		if payment.IsMember(o) && found.Payment.PlaceOf(o).Rail == placeOf(t).Rail {
			return o, nil
		}
	}
	return nil, nil
}

// passMatch gives a match, or its reversal, to the payouts of a submission.
func (k *Kinds) passMatch(ctx context.Context, a contract.OperatorAction, t contract.ActionTarget) (err error) {
	queue := k.Submissions.Find(payment.Place{Tenant: t.Tenant, Rail: placeOf(t).Rail})
	if queue == nil || t.Booking.Set != nil {
		return nil
	}
	m := submission.Match{ID: t.Break, To: t.Booking.Reference}
	m.Amount, _ = money.ParseSigned(t.Booking.Amount.Value, t.Booking.Amount.Currency) // A run has written it.
	if !rowmatch.IsSubmission(m.To) {
		member, err := k.matchedMember(ctx, t)
		if err != nil {
			return action.Retry(err)
		}
		if member == nil {
			return nil
		}
		m.To = member.Reference
	}
	switch {
	case t.Booking.Kind == contract.BookReversal:
		err = queue.UnmatchCredit(ctx, m)
	case m.Amount.IsPositive():
		err = k.matchCredit(ctx, queue, m)
	case a.Decision == contract.DecideDone:
		err = queue.MatchDebit(ctx, m)
	}
	if err != nil {
		return action.Retry(err)
	}
	return nil
}

// matchCredit skips a row whose statement gives no direction, and a difference between two amounts. Neither is a credit.
func (k *Kinds) matchCredit(ctx context.Context, queue *submission.Queue, m submission.Match) error {
	c, err := ops.NewBreakCases(k.Store).Get(ctx, m.ID)
	if err != nil || c.Break.Item == nil {
		return err
	}
	if c.Break.Item.Direction != "in" || c.Break.Kind == ops.BreakDifferentAmount {
		return nil
	}
	return queue.MatchCredit(ctx, m)
}
