package breaks

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/books/reconcile"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/action/payments"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// RowBooking says what the rows behind some breaks are.
type RowBooking struct {
	Selection
	As            contract.BookingKind `json:"as"`
	TransactionID string               `json:"transactionId"`
	Account       string               `json:"account"`
	Reference     string               `json:"reference"`
	RuleLimit     string               `json:"ruleLimit"`
	RuleText      string               `json:"ruleText"`
	// TransactionIDs and Charge are for a match that adds up. Charge is what the provider has kept of the payments.
	TransactionIDs []string `json:"transactionIds"`
	Charge         string   `json:"charge"`
	// Suggested takes all matches that the reconciliation suggests for the day and the rail of the one break.
	Suggested bool `json:"suggested"`
}

func (b *RowBooking) validate() error {
	texts := append([]string{b.TransactionID, b.Account, b.Reference, b.RuleText, b.Charge}, b.TransactionIDs...)
	switch {
	case bookingEffects[b.As] == "":
		return action.Invalid("as is %q: must be match, credit, debit, return, charge, transfer or write-off", action.Short(string(b.As)))
	case slices.ContainsFunc(texts, func(text string) bool { return !action.Printable(text, 128) }):
		return action.Invalid("transactionId, account, reference, charge and ruleText must be printable text of at most 128 bytes")
	case b.As != contract.BookMatch && (b.Charge != "" || len(b.TransactionIDs) > 0):
		return action.Invalid("only a match has transactionIds or a charge")
	case len(b.TransactionIDs) > reconcile.MaxSetPayments:
		return action.Invalid("a match has at most %d payments", reconcile.MaxSetPayments)
	case b.As.NamesPayment() && b.As != contract.BookMatch && len(b.IDs) > 1:
		return action.Invalid("a %s is for one break", b.As)
	case needsAccount(b.As) != (b.Account != ""):
		return action.Invalid("a credit or a debit needs an account, and no other booking has one")
	case b.TransactionID != "" && b.As != contract.BookMatch && b.As != contract.BookReturn:
		return action.Invalid("only a match or a return has a transactionId")
	case b.Reference != "" && b.As != contract.BookCredit && b.As != contract.BookReturn:
		return action.Invalid("only a credit or a return has a reference")
	case b.RuleText != "" && b.RuleLimit == "":
		return action.Invalid("a rule needs ruleLimit, the largest amount of one row")
	case b.RuleLimit != "" && b.As != contract.BookCharge && b.As != contract.BookTransfer:
		return action.Invalid("a rule can book only charges and transfers")
	}
	return nil
}

func needsAccount(kind contract.BookingKind) bool {
	return kind == contract.BookCredit || kind == contract.BookDebit
}

// bookingInputs names what only the operator knows: the account of a credit, or the payment that a row belongs to.
func (k *Kinds) bookingInputs(ctx context.Context, r BookingOrder) ([]string, error) {
	if r.Rows == nil || !r.Rows.As.NamesPayment() {
		return nil, nil
	}
	if r.Rows.Suggested {
		return k.suggestionInputs(ctx, r.Rows)
	}
	cases, err := k.bookable(ctx, r.Rows)
	if err != nil {
		return nil, err
	}
	returnsKnownPayment := r.Rows.As == contract.BookReturn && cases[0].Break.InstanceKey != 0
	switch {
	case needsAccount(r.Rows.As) && r.Rows.Account == "":
		return []string{"account"}, nil
	case !needsAccount(r.Rows.As) && r.Rows.TransactionID == "" && !returnsKnownPayment:
		return []string{"transactionId"}, nil
	}
	return nil, nil
}

func (k *Kinds) bookingOutline(ctx context.Context, r BookingOrder) (action.Plan, error) {
	cases, err := k.bookable(ctx, r.Rows)
	plan := action.Plan{Approval: true}
	for _, c := range cases {
		plan.Targets = append(plan.Targets, contract.ActionTarget{Tenant: c.Tenant, Break: c.ID})
	}
	return plan, err
}

// bookable returns the breaks of a request, if each can get its booking.
func (k *Kinds) bookable(ctx context.Context, r *RowBooking) ([]ops.BreakCase, error) {
	cases, err := k.selected(ctx, r.Selection)
	if err != nil {
		return nil, err
	}
	if k.Reconciler == nil {
		return nil, ErrCannotReconcile
	}
	for _, c := range cases {
		problem, err := k.checkBookable(ctx, c, r.As)
		if err != nil {
			return nil, err
		}
		if problem != "" {
			return nil, action.Conflict("see GET /api/v1/breaks/{id}", "break %s cannot be booked: %s", c.ID, problem)
		}
	}
	return cases, nil
}

// planRows plans a booking, which always needs an approval.
func (k *Kinds) planRows(ctx context.Context, r *RowBooking) (plan action.Plan, err error) {
	if err := r.validate(); err != nil {
		return plan, err
	}
	cases, err := k.selected(ctx, r.Selection)
	if err != nil {
		return plan, err
	}
	if r.isSet(cases) {
		return k.planSet(ctx, r, cases)
	}
	if cases, err = k.bookable(ctx, r); err != nil {
		return plan, err
	}
	plan = action.Plan{Reason: r.Reason, Approval: true, Details: contract.ActionDetails{Reference: r.Reference}}
	var sum money.Amount
	for _, c := range cases {
		amount, _ := money.ParseSigned(c.Break.Item.Amount, c.Break.Item.Currency) // A run has written it.
		sum.Currency = cmp.Or(sum.Currency, amount.Currency)
		if sum, err = sum.Add(amount); err != nil {
			return plan, action.Invalid("the breaks of one booking must have one currency")
		}
		if err := k.addTarget(ctx, &plan, r, c, amount); err != nil {
			return plan, err
		}
	}
	plan.Details.Amount = new(payment.Wire(sum))
	return plan, nil
}

// checkBookable is [whyNotBookable] with what has happened to the books since the run. A booking that names a payment checks that.
func (k *Kinds) checkBookable(ctx context.Context, c ops.BreakCase, kind contract.BookingKind) (problem string, err error) {
	if problem := whyNotBookable(c, kind); problem != "" || kind.NamesPayment() {
		return problem, nil
	}
	all, err := ops.NewBookings(k.Store).List(ctx, c.Tenant)
	if err != nil {
		return "", err
	}
	for _, b := range all { // A row gets a new break once it is related to a payment, and its dismissed one can still be booked.
		if b.Row != "" && b.Row == c.Break.Item.Row && b.Category() != "" && b.At > c.OpenedAt {
			return "its row was booked since, under the break " + b.Break, nil
		}
	}
	return k.Payments.WhyOutdated(ctx, c)
}

// whyNotBookable returns "" if a break can get a booking of a kind.
func whyNotBookable(c ops.BreakCase, kind contract.BookingKind) string {
	switch item := c.Break.Item; {
	case c.Reversed:
		return "its booking was reversed, so book the new break of its row"
	case c.Booked:
		return "it is booked already"
	case c.State == ops.BreakCleared:
		return "its records agree now"
	case item == nil:
		return "it has no row of a statement; if an earlier version found it, reconcile its day again"
	case !slices.Contains(item.Bookings, kind):
		return fmt.Sprintf("%s does not fit it, only %v", kind, item.Bookings)
	}
	return ""
}

func (k *Kinds) addTarget(ctx context.Context, p *action.Plan, body *RowBooking, c ops.BreakCase, amount money.Amount) error {
	item := c.Break.Item
	b := &contract.Booking{
		Kind: body.As, Row: item.Row, Key: item.Key, Place: item.Place, Day: item.Day, Amount: payment.Wire(amount), Text: item.Text,
		Reversals: item.Reversals,
	}
	target := contract.ActionTarget{Tenant: c.Tenant, Break: c.ID, Message: c.Break.InboxKey, Account: body.Account, Booking: b}
	switch {
	case needsAccount(body.As):
		b.Reference = cmp.Or(body.Reference, item.Receipt)
		if body.As == contract.BookDebit {
			b.Reference = journal.TransactionID(c.Tenant, "debit-row", fmt.Sprint(item.Row, "/", item.Reversals))
		}
		problem, err := reconcile.NewCredit(k.Reconciler, target).Check(ctx)
		if err != nil {
			return err
		}
		if problem != "" {
			return action.Conflict("see payhub break show "+c.ID, "%s", problem)
		}
	case body.As.NamesPayment():
		t, err := k.paymentOf(ctx, body, c)
		if err != nil {
			return err
		}
		target.TransactionID, target.Instance, b.Reference = t.TransactionID, t.InstanceKey, t.TransactionID
		if body.As == contract.BookReturn {
			if _, t.Payment, err = k.Payments.Returnable(ctx, t); err != nil {
				return err
			}
			if p.Details.Operation, b.Reference, err = planReturn(t, item, amount, body.Reference); err != nil {
				return err
			}
		}
	case body.RuleLimit != "":
		rule := contract.BookingRule{Text: cmp.Or(body.RuleText, item.Text), Limit: body.RuleLimit}
		if !reconcile.RuleFits(rule, item.Text, amount) {
			return action.Invalid("the rule must fit break %s: ruleText must be part of its description, and ruleLimit at least its amount", c.ID).
				Coded("rule-misfit")
		}
		sameRule := func(o contract.ActionTarget) bool {
			return o.Booking.Place == b.Place && o.Booking.Rule != nil && *o.Booking.Rule == rule
		}
		if !slices.ContainsFunc(p.Targets, sameRule) {
			b.Rule = &rule
		}
	}
	p.Targets = append(p.Targets, target)
	return nil
}

// paymentOf returns the payment that a row is matched to, or that it returns.
func (k *Kinds) paymentOf(ctx context.Context, body *RowBooking, c ops.BreakCase) (ops.Transfer, error) {
	id := body.TransactionID
	if id == "" && body.As == contract.BookReturn && c.Break.InstanceKey != 0 {
		id = c.Break.TransactionID
	}
	if id == "" {
		return ops.Transfer{}, action.Invalid("a %s needs the transactionId of the payment", body.As)
	}
	t, err := payments.Find(ops.WithTenants(ctx, []string{c.Tenant}), k.Store, id)
	if errors.Is(err, ops.ErrNotFound) {
		return t, action.NotFound("see payhub payment list", "%s has no payment %q", c.Tenant, action.Short(id)).Coded("payment-unknown")
	}
	// A return that was moved or booked again has its row with its first booking.
	for err == nil && t.Payment != nil && t.Payment.Terms.Relink.Booking != "" && !t.Payment.Terms.Unbooks() {
		t, err = k.Store.Transfer(ctx, t.Payment.Terms.Relink.Booking)
	}
	if err != nil {
		return t, err
	}
	if body.As == contract.BookMatch && t.InstanceKey == c.Break.InstanceKey {
		return t, action.Invalid("the row is compared with that payment already")
	}
	namesAnother := c.Break.InstanceKey != 0 && t.InstanceKey != c.Break.InstanceKey
	if body.As == contract.BookReturn && namesAnother {
		return t, action.Invalid("the row names the payment %s: if it returns another one, match it to that first", c.Break.TransactionID)
	}
	id, onRail := strings.CutPrefix(c.Break.Item.Place, ops.PlaceRailPrefix)
	// A rail that is no longer configured has no statements of its own, and may be this one under its former id.
	mayBeHere := func(l payment.Leg) bool { return l.Rail == id || l.Rail != "" && k.Rails.Find(c.Tenant, l.Rail) == nil }
	switch isElsewhere := onRail && t.Payment.CheckAdjustable() == nil && !slices.ContainsFunc(t.Payment.Legs, mayBeHere); {
	case isElsewhere && !wasRoutedTo(t.Payment, id):
		return t, action.Invalid("the payment was not made on the rail %s", id)
	case isElsewhere && body.As == contract.BookReturn && !hasPaidAt(t.Payment, id):
		return t, action.Invalid("the rail %s has not paid the payment: if the row credits its attempt back, match it", id)
	}
	isOwnAttempt := c.Break.TransactionID == t.TransactionID && t.Payment != nil && hasLeft(t.Payment, id)
	if isOwnAttempt && body.As == contract.BookMatch {
		return t, action.Invalid("the row is that payment's already, but of a rail that it has left, so a match would explain nothing")
	}
	return t, nil
}

// wasRoutedTo includes a rail that the payment has left, because that may have debited it and credited it back.
func wasRoutedTo(p *payment.Payment, rail string) bool {
	return slices.ContainsFunc(p.Operations, func(o *payment.Operation) bool { return p.PlaceOf(o).Rail == rail })
}

func hasPaidAt(p *payment.Payment, rail string) bool {
	return slices.ContainsFunc(p.Operations, func(o *payment.Operation) bool { return p.PlaceOf(o).Rail == rail && o.State == payment.Done })
}

// hasLeft reports whether a payout has gone on from a rail to another one, which has its legs.
func hasLeft(p *payment.Payment, rail string) bool {
	for _, o := range slices.Backward(p.Operations) {
		if o.Kind == payment.Payout {
			return p.PlaceOf(o).Rail != rail && wasRoutedTo(p, rail)
		}
	}
	return false
}

// planReturn returns the operation that a row undoes, and the id of that return.
func planReturn(t ops.Transfer, item *ops.BreakItem, amount money.Amount, declared string) (contract.Operation, string, error) {
	o, err := payments.ReturnedOperation(t, declared)
	if err != nil {
		return "", "", err
	}
	moved, back := t.Payment.Leg(o.Leg).Amount, amount
	if o.Kind == payment.Collect {
		back = amount.Neg()
	}
	switch {
	case back.Currency != moved.Currency, !back.IsPositive(), back.Minor > moved.Minor:
		return "", "", action.Invalid("a row of %s cannot undo this payment of %s: check its direction and amount", amount, moved)
	case declared == "" && len(t.Payment.Returns) > 0:
		return "", "", action.Conflict(
			"match the row to that return's payment, or give an open or further return's id as reference", "the payment has a return already")
	}
	// A row that has only the original's reference needs an id that finds the return alone.
	id := cmp.Or(declared, item.Receipt)
	record := ops.PaymentRecord{Transfer: t}
	if id == "" || strings.HasPrefix(id, t.TransactionID) || slices.Contains(record.References(), id) {
		id = "row-" + item.Row
	}
	return payments.OperationName(t.Payment, o), id, nil
}
