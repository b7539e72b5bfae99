package breaks

import (
	"context"
	"errors"
	"slices"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/books/reconcile"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/action/payments"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

// BookingOrder is the request of [Kinds.Book]. Exactly one field is set.
type BookingOrder struct {
	Rows    *RowBooking
	Reverse *Selection
	EndRule *RuleEnd
}

// Book books the differences to statements, reverses such a booking, or ends a rule that makes them.
func (k *Kinds) Book() action.Kind[BookingOrder] {
	return action.Kind[BookingOrder]{
		Rules: action.Rules{
			Name: contract.ActionBook, Needs: auth.Money, Approval: action.UnderMakerChecker, Restore: action.Lost, Moves: action.Money,
		},
		Plan: func(ctx context.Context, _ action.Caller, r BookingOrder) (action.Plan, error) {
			switch {
			case r.Reverse != nil:
				return k.planReversal(ctx, *r.Reverse)
			case r.EndRule != nil:
				return k.planRuleEnd(ctx, *r.EndRule)
			case r.Rows.Suggested:
				return k.planSuggested(ctx, r.Rows)
			}
			return k.planRows(ctx, r.Rows)
		},
		Effect:  k.bookingEffect,
		Run:     k.book,
		Inputs:  k.bookingInputs,
		Outline: k.bookingOutline,
	}
}

var bookingEffects = map[contract.BookingKind]string{
	contract.BookMatch:    "no money moves: the row of %s is compared with the payment",
	contract.BookCredit:   "%s is credited as an incoming payment, once for its receipt",
	contract.BookDebit:    "the row of %s is debited to the account, as a payout that the rail has made already",
	contract.BookReturn:   "%s is booked to the customer as a return of the payment",
	contract.BookCharge:   "the journal books %s as the provider's charge",
	contract.BookTransfer: "the journal books %s as a transfer of the tenant's own money",
	contract.BookWriteOff: "the journal writes off %s",
}

func (k *Kinds) bookingEffect(ctx context.Context, a contract.OperatorAction) (action.Effect, error) {
	first := a.Targets[0]
	switch first.Booking.Kind {
	case contract.BookEndRule:
		return action.Describe("the rule books no later statement, and what it has booked stays booked"), nil
	case contract.BookReversal:
		return k.reversalEffect(ctx, a)
	}
	sum, err := money.ParseSigned(a.Amount.Value, a.Amount.Currency)
	if err != nil {
		return action.Effect{}, err
	}
	e := action.Describe(bookingEffects[first.Booking.Kind], sum)
	switch first.Booking.Kind {
	case contract.BookMatch:
		err = k.addMatches(ctx, &e, a)
	case contract.BookCredit:
		err = k.addCredit(ctx, &e, first, sum)
	case contract.BookDebit:
		err = k.addDebit(ctx, &e, first, sum.Neg())
	case contract.BookReturn:
		err = k.addReturn(ctx, &e, first, sum)
	default:
		e.Move(placeOf(first), contract.EffectParty{Role: string(first.Booking.Kind), Tenant: first.Tenant}, sum)
	}
	if first.Booking.Kind == contract.BookWriteOff {
		e.Sentence += lossOrGain(sum)
	}
	if rule := first.Booking.Rule; rule != nil {
		e.Warn(contract.EffectWarning{Code: "rule"}, ", and a rule books later rows with that text, up to %s %s each", rule.Limit, sum.Currency)
	}
	return e, err
}

// lossOrGain words the sum of a write-off, which is what the provider has beyond the hub.
func lossOrGain(sum money.Amount) string {
	switch {
	case sum.Minor < 0:
		return ", which is a loss"
	case sum.Minor > 0:
		return ", which is a gain"
	}
	return ", because its losses and gains cancel"
}

// placeOf returns the party whose statement has a target's row.
func placeOf(t contract.ActionTarget) contract.EffectParty {
	party := contract.EffectParty{Tenant: t.Tenant}
	if id, onRail := strings.CutPrefix(t.Booking.Place, ops.PlaceRailPrefix); onRail {
		party.Rail = id
	}
	return party
}

func (k *Kinds) addReturn(ctx context.Context, e *action.Effect, target contract.ActionTarget, row money.Amount) error {
	t, err := payments.OfInstance(ctx, k.Store, target.Instance)
	if err != nil {
		return err
	}
	o, err := payments.ReturnedOperation(t, target.Booking.Reference)
	if err != nil {
		return err
	}
	if !row.IsPositive() {
		row = row.Neg()
	}
	if t, _, err = k.Payments.Returnable(ctx, t); err != nil {
		return err
	}
	return k.Payments.AddReturn(ctx, e, t.Payment, payment.Return{ID: target.Booking.Reference, Operation: o.Reference, Amount: row})
}

// book carries out the booking of one break. The store keeps it when it gets the result.
func (k *Kinds) book(ctx context.Context, a contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	switch {
	case t.Booking != nil && t.Booking.Kind == contract.BookEndRule:
		return action.Succeeded("the rule books no later statement"), nil
	case t.Booking == nil, !a.Approval:
		return action.Failed("the action has no booking, or no approval"), nil
	case k.Reconciler == nil:
		return contract.ActionItem{}, status.Error(codes.Unavailable, "this node cannot reconcile")
	case t.Booking.Kind == contract.BookReversal:
		return k.reverse(ctx, a, t)
	}
	problem, err := k.recheck(ctx, a, t)
	if err != nil {
		return contract.ActionItem{}, action.Retry(err)
	}
	if problem != "" {
		return action.Failed("nothing is booked: %s", problem), nil
	}
	b := t.Booking
	item := action.Succeeded("%s %s is booked as a %s", b.Amount.Value, b.Amount.Currency, b.Kind)
	switch b.Kind {
	case contract.BookMatch:
		err = k.passMatch(ctx, a, t)
	case contract.BookCredit:
		item, err = k.credit(auth.WithOperator(ctx, a.By), t)
	case contract.BookDebit:
		item, err = k.debit(ctx, a, t)
	case contract.BookReturn:
		a.Reference = b.Reference
		a.Amount = &contract.Amount{Value: strings.TrimPrefix(b.Amount.Value, "-"), Currency: b.Amount.Currency}
		item, err = k.Payments.ReportReturn(ctx, a, t)
	}
	if err != nil || !item.Done {
		return item, err
	}
	a.Settle = contract.InboxDismiss
	_, err = k.dismissBreak(ctx, a, t)
	k.Reconciler.ExpectBooking()
	return item, err
}

// recheck returns what has come to stand against a booking while it waited for its approval, or "".
func (k *Kinds) recheck(ctx context.Context, a contract.OperatorAction, t contract.ActionTarget) (string, error) {
	if t.Break == a.Targets[0].Break { // so that of two actions on one break, at least one sees the other
		if err := k.Reconciler.CatchUp(ctx); err != nil {
			return "", err
		}
	}
	filter := ops.ActionFilter{State: string(contract.ActionStateRunning), Kind: string(contract.ActionBook), Target: t.Break}
	running, err := k.Store.Actions(ctx, filter, ops.Page{})
	if err != nil {
		return "", err
	}
	if slices.ContainsFunc(running.Items, func(o ops.Action) bool { return o.Action.ID != a.ID }) {
		return "another action is booking the break", nil
	}
	c, err := ops.NewBreakCases(k.Store).Get(ctx, t.Break)
	if errors.Is(err, ops.ErrNotFound) {
		return "the break no longer exists", nil
	}
	if err != nil {
		return "", err
	}
	if problem, err := k.checkBookable(ctx, c, t.Booking.Kind); problem != "" || err != nil {
		return problem, err
	}
	if t.Booking.Kind == contract.BookReturn {
		original, err := k.Store.Transfer(ctx, t.TransactionID)
		isOther := func(r payment.Return) bool { return r.ID != t.Booking.Reference }
		if err != nil || a.Reference == "" && original.Payment != nil && slices.ContainsFunc(original.Payment.Returns, isOther) {
			return "the payment has got a return meanwhile, which may be this row", err
		}
	}
	problem, err := k.Reconciler.CheckBooking(ctx, t.Tenant, *t.Booking)
	if problem != "" || err != nil || !needsAccount(t.Booking.Kind) {
		return problem, err
	}
	return reconcile.NewCredit(k.Reconciler, t).Check(ctx)
}
