package backoffice

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/intake"
	"github.com/payhub/payhub/hub/internal/payments/places"
	"github.com/payhub/payhub/hub/internal/reconcile"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment"
)

// bookingAPI books the differences to statements.
type bookingAPI struct {
	*breakAPI
	transfers  *transferActions
	reconciler *Reconciler
	rails      places.Set
	intake     *intake.Service
}

// bookingRequest is the body of POST /api/v1/breaks/book.
type bookingRequest struct {
	breakSelection
	As            contract.BookingKind `json:"as"`
	TransactionID string               `json:"transactionId"`
	Account       string               `json:"account"`
	Reference     string               `json:"reference"`
	RuleLimit     string               `json:"ruleLimit"`
	RuleText      string               `json:"ruleText"`
}

var bookingEffects = map[contract.BookingKind]string{
	contract.BookMatch:    "no money moves: the row of %s is compared with the payment",
	contract.BookCredit:   "%s is credited as an incoming payment, once for its receipt",
	contract.BookReturn:   "%s is booked to the customer as a return of the payment",
	contract.BookCharge:   "the journal books %s as the provider's charge",
	contract.BookTransfer: "the journal books %s as a transfer of the tenant's own money",
	contract.BookWriteOff: "the journal writes off %s",
}

func (b *bookingRequest) validate() error {
	texts := []string{b.TransactionID, b.Account, b.Reference, b.RuleText}
	switch {
	case bookingEffects[b.As] == "":
		return wrong("as is %q: must be match, credit, return, charge, transfer or write-off", short(string(b.As)))
	case slices.ContainsFunc(texts, func(text string) bool { return !printable(text, 128) }):
		return wrong("transactionId, account, reference and ruleText must be printable text of at most 128 bytes")
	case b.As.NamesPayment() && len(b.IDs) > 1:
		return wrong("a %s is for one break", b.As)
	case (b.As == contract.BookCredit) != (b.Account != ""):
		return wrong("a credit needs an account, and no other booking has one")
	case b.TransactionID != "" && b.As != contract.BookMatch && b.As != contract.BookReturn:
		return wrong("only a match or a return has a transactionId")
	case b.Reference != "" && b.As != contract.BookCredit && b.As != contract.BookReturn:
		return wrong("only a credit or a return has a reference")
	case b.RuleText != "" && b.RuleLimit == "":
		return wrong("a rule needs ruleLimit, the largest amount of one row")
	case b.RuleLimit != "" && b.As != contract.BookCharge && b.As != contract.BookTransfer:
		return wrong("a rule can book only charges and transfers")
	}
	return nil
}

// bookBreaks serves POST /api/v1/breaks/book. A booking always needs an approval.
func (a *bookingAPI) bookBreaks(r *request) (any, error) {
	var body bookingRequest
	if err := r.read(&body); err != nil {
		return nil, err
	}
	if err := body.validate(); err != nil {
		return nil, err
	}
	cases, err := a.selected(r.Context(), body.breakSelection)
	if err != nil {
		return nil, err
	}
	if err := a.checkFormat(r.Context()); err != nil {
		return nil, err
	}
	p := plan{kind: contract.ActionBook, reason: body.Reason, approval: true}
	p.details.Reference = body.Reference
	var sum money.Amount
	for _, c := range cases {
		if problem := whyNotBookable(c, body.As); problem != "" {
			return nil, refuse(http.StatusConflict, "see GET /api/v1/breaks/{id}", "break %s cannot be booked: %s", c.ID, problem)
		}
		amount, _ := money.ParseSigned(c.Break.Item.Amount, c.Break.Item.Currency) // a run has written it
		sum.Currency = cmp.Or(sum.Currency, amount.Currency)
		if sum, err = sum.Add(amount); err != nil {
			return nil, wrong("the breaks of one booking must have one currency")
		}
		if err := a.addTarget(r.Context(), &p, &body, c, amount); err != nil {
			return nil, err
		}
	}
	p.details.Amount, p.effect = new(payment.Wire(sum)), fmt.Sprintf(bookingEffects[body.As], sum)+p.effect
	if body.As == contract.BookCredit {
		warning, err := a.warnOfReturn(r.Context(), p.targets[0], sum)
		if err != nil {
			return nil, err
		}
		p.effect += warning + a.warnOfLateReport(p.targets[0])
	}
	if body.RuleLimit != "" {
		p.effect += fmt.Sprintf(", and a rule books later rows with that text, up to %s %s each", body.RuleLimit, sum.Currency)
	}
	return a.perform(r, p)
}

func (a *bookingAPI) checkFormat(ctx context.Context) error {
	if a.reconciler == nil {
		return cannotReconcile()
	}
	if a.reconciler.Upgrading == nil {
		return nil
	}
	upgrading, err := a.reconciler.Upgrading(ctx)
	if err == nil && upgrading {
		return refuse(http.StatusConflict, "finish the upgrade with payhub cluster raise-format", "bookings need data format 4")
	}
	return err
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

func (a *bookingAPI) addTarget(ctx context.Context, p *plan, body *bookingRequest, c ops.BreakCase, amount money.Amount) error {
	item := c.Break.Item
	b := &contract.Booking{
		Kind: body.As, Row: item.Row, Key: item.Key, Place: item.Place, Day: item.Day, Amount: payment.Wire(amount), Text: item.Text,
		Reversals: item.Reversals,
	}
	target := contract.ActionTarget{Tenant: c.Tenant, Break: c.ID, Message: c.Break.InboxKey, Account: body.Account, Booking: b}
	switch {
	case body.As == contract.BookCredit:
		b.Reference = cmp.Or(body.Reference, item.Receipt)
		problem, err := reconcile.NewCredit(a.reconciler, target).Check(ctx)
		if err != nil {
			return err
		}
		if problem != "" {
			return refuse(http.StatusConflict, "see payhub break show "+c.ID, "%s", problem)
		}
	case body.As.NamesPayment():
		t, err := a.paymentOf(ctx, body, c)
		if err != nil {
			return err
		}
		target.TransactionID, target.Instance, b.Reference = t.TransactionID, t.InstanceKey, t.TransactionID
		if body.As == contract.BookReturn {
			if p.details.Operation, b.Reference, err = planReturn(t, item, amount, body.Reference); err != nil {
				return err
			}
			p.effect += riskOfReturn(t.Payment, b.Reference)
		}
	case body.RuleLimit != "":
		rule := contract.BookingRule{Text: cmp.Or(body.RuleText, item.Text), Limit: body.RuleLimit}
		if !reconcile.RuleFits(rule, item.Text, amount) {
			return wrong("the rule must fit break %s: ruleText must be part of its description, and ruleLimit at least its amount", c.ID)
		}
		sameRule := func(o contract.ActionTarget) bool {
			return o.Booking.Place == b.Place && o.Booking.Rule != nil && *o.Booking.Rule == rule
		}
		if !slices.ContainsFunc(p.targets, sameRule) {
			b.Rule = &rule
		}
	}
	p.targets = append(p.targets, target)
	return nil
}

// paymentOf returns the payment that a row is matched to, or that it returns.
func (a *bookingAPI) paymentOf(ctx context.Context, body *bookingRequest, c ops.BreakCase) (ops.Transfer, error) {
	id := body.TransactionID
	if id == "" && body.As == contract.BookReturn && c.Break.InstanceKey != 0 {
		id = c.Break.TransactionID
	}
	if id == "" {
		return ops.Transfer{}, wrong("a %s needs the transactionId of the payment", body.As)
	}
	t, err := a.store.Transfer(ops.WithTenants(ctx, []string{c.Tenant}), id)
	if errors.Is(err, ops.ErrNotFound) {
		return t, refuse(http.StatusNotFound, "see payhub transfer list", "%s has no payment %q", c.Tenant, short(id))
	}
	if err == nil {
		t, err = transferOfRefund(ctx, a.store, t)
	}
	if err != nil {
		return t, err
	}
	if body.As == contract.BookMatch && t.InstanceKey == c.Break.InstanceKey {
		return t, wrong("the row is compared with that payment already")
	}
	namesAnother := c.Break.InstanceKey != 0 && t.InstanceKey != c.Break.InstanceKey
	if body.As == contract.BookReturn && namesAnother {
		return t, wrong("the row names the payment %s: if it returns another one, match it to that first", c.Break.TransactionID)
	}
	id, onRail := strings.CutPrefix(c.Break.Item.Place, ops.PlaceRailPrefix)
	// A rail that is no longer configured has no statements of its own, and may be this one under its former id.
	mayBeHere := func(l payment.Leg) bool { return l.Rail == id || l.Rail != "" && a.rails.Find(c.Tenant, l.Rail) == nil }
	if onRail && t.Payment != nil && !slices.ContainsFunc(t.Payment.Legs, mayBeHere) && !wasRoutedTo(t.Payment, id) {
		return t, wrong("the payment was not made on the rail %s", id)
	}
	return t, nil
}

func wasRoutedTo(p *payment.Payment, rail string) bool {
	o := payment.Returnable(p)
	return o != nil && p.PlaceOf(o).Rail == rail
}

// planReturn returns the operation that a row undoes, and the id of that return.
func planReturn(t ops.Transfer, item *ops.BreakItem, amount money.Amount, declared string) (contract.Operation, string, error) {
	if t.Payment == nil || payment.Returnable(t.Payment) == nil {
		return "", "", refuse(http.StatusConflict, "if its outcome is in doubt, decide it first", "the payment has moved no money on a rail")
	}
	o := returnedOperation(t.Payment, declared)
	moved, back := t.Payment.Leg(o.Leg).Amount, amount
	if o.Kind == payment.Collect {
		back = amount.Neg()
	}
	switch {
	case back.Currency != moved.Currency, !back.IsPositive(), back.Minor > moved.Minor:
		return "", "", wrong("a row of %s cannot undo this payment of %s: check its direction and amount", amount, moved)
	case declared == "" && len(t.Payment.Returns) > 0:
		return "", "", refuse(http.StatusConflict,
			"match the row to that return's payment, or give an open or further return's id as reference", "the payment has a return already")
	}
	// A row that has only the original's reference needs an id that finds the return alone.
	id := cmp.Or(declared, item.Receipt)
	record := ops.PaymentRecord{Transfer: t}
	if id == "" || strings.HasPrefix(id, t.TransactionID) || slices.Contains(record.References(), id) {
		id = "row-" + item.Row
	}
	return operationName(t.Payment, o), id, nil
}

// book carries out the booking of one break. The store keeps it when it gets the result.
func (a *bookingAPI) book(ctx context.Context, action contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	switch {
	case t.Booking != nil && t.Booking.Kind == contract.BookEndRule:
		return succeeded("the rule books no later statement"), nil
	case t.Booking == nil, !action.Approval:
		return failed("the action has no booking, or no approval"), nil
	case a.reconciler == nil:
		return contract.ActionItem{}, status.Error(codes.Unavailable, "this node cannot reconcile")
	case t.Booking.Kind == contract.BookReversal:
		return a.reverse(ctx, action, t)
	}
	problem, err := a.recheck(ctx, action, t)
	if err != nil {
		return contract.ActionItem{}, status.Error(codes.Unavailable, err.Error())
	}
	if problem != "" {
		return failed("nothing is booked: %s", problem), nil
	}
	b := t.Booking
	item := succeeded("%s %s is booked as a %s", b.Amount.Value, b.Amount.Currency, b.Kind)
	switch b.Kind {
	case contract.BookCredit:
		item, err = a.credit(auth.WithOperator(ctx, action.By), t)
	case contract.BookReturn:
		action.Reference = b.Reference
		action.Amount = &contract.Amount{Value: strings.TrimPrefix(b.Amount.Value, "-"), Currency: b.Amount.Currency}
		item, err = a.transfers.reportReturn(ctx, action, t)
	}
	if err != nil || !item.Done {
		return item, err
	}
	action.Settle = contract.InboxDismiss
	_, err = a.dismissBreak(ctx, action, t)
	a.reconciler.ExpectBooking()
	return item, err
}

// recheck returns what has come to stand against a booking while it waited for its approval, or "".
func (a *bookingAPI) recheck(ctx context.Context, action contract.OperatorAction, t contract.ActionTarget) (string, error) {
	if t.Break == action.Targets[0].Break { // so that of two actions on one break, at least one sees the other
		if err := a.reconciler.CatchUp(ctx); err != nil {
			return "", err
		}
	}
	filter := ops.ActionFilter{State: string(contract.ActionStateRunning), Kind: string(contract.ActionBook), Target: t.Break}
	running, err := ops.NewJournal(a.store).Actions(ctx, filter, ops.Page{})
	if err != nil {
		return "", err
	}
	if slices.ContainsFunc(running.Items, func(o ops.Action) bool { return o.Action.ID != action.ID }) {
		return "another action is booking the break", nil
	}
	c, err := ops.NewBreakCases(a.store).Get(ctx, t.Break)
	if errors.Is(err, ops.ErrNotFound) {
		return "the break no longer exists", nil
	}
	if err != nil {
		return "", err
	}
	if problem := whyNotBookable(c, t.Booking.Kind); problem != "" {
		return problem, nil
	}
	if t.Booking.Kind == contract.BookReturn {
		original, err := a.store.Transfer(ctx, t.TransactionID)
		isOther := func(r payment.Return) bool { return r.ID != t.Booking.Reference }
		if err != nil || action.Reference == "" && original.Payment != nil && slices.ContainsFunc(original.Payment.Returns, isOther) {
			return "the payment has got a return meanwhile, which may be this row", err
		}
	}
	problem, err := a.reconciler.CheckBooking(ctx, t.Tenant, *t.Booking)
	if problem != "" || err != nil || t.Booking.Kind != contract.BookCredit {
		return problem, err
	}
	return reconcile.NewCredit(a.reconciler, t).Check(ctx)
}

// credit reports a row as its rail would have. The receipt is the payment's idempotency key, so a late notification credits nothing.
func (a *bookingAPI) credit(ctx context.Context, t contract.ActionTarget) (contract.ActionItem, error) {
	b := t.Booking
	on := a.rails.Find(t.Tenant, strings.TrimPrefix(b.Place, ops.PlaceRailPrefix))
	if a.intake == nil || on == nil {
		return failed("%s is not one of the tenant's rails", b.Place), nil
	}
	if can, err := on.Capabilities(ctx); err == nil && can.Issuer == "" {
		return failed("the rail takes no incoming payments, because its capabilities name no issuer"), nil
	}
	amount, err := money.Parse(b.Amount.Value, b.Amount.Currency)
	if err != nil {
		return failed("the amount: %v", err), nil
	}
	references, err := reconcile.NewCredit(a.reconciler, t).References(ctx)
	if err != nil {
		return contract.ActionItem{}, status.Error(codes.Unavailable, err.Error())
	}
	day, _ := time.Parse(time.DateOnly, b.Day) // An undated row has the zero time.
	err = a.intake.CreditRow(ctx, on, rail.Incoming{
		ProviderReference: b.Reference, Payer: contract.Party{Type: "ALIAS"}, Description: b.Text, Account: t.Account, Amount: amount,
		PaidAt: day,
	}, references)
	switch {
	case errors.Is(err, places.ErrConflict):
		return failed("nothing is credited: %v", err), nil
	case err != nil:
		return contract.ActionItem{}, status.Error(codes.Unavailable, err.Error())
	}
	return succeeded("the incoming payment with the receipt %s is stored", b.Reference), nil
}

// rulesOf returns the bookings whose rules are in force for the tenant in the path of a request.
func (a *bookingAPI) rulesOf(r *request) ([]ops.Booking, error) {
	all, err := ops.NewBookings(a.store).List(r.Context(), r.PathValue("tenant"))
	return slices.DeleteFunc(all, func(b ops.Booking) bool { return b.Rule == nil || b.RuleEndedAt != 0 }), err
}

// listRules serves GET /api/v1/booking-rules/{tenant}.
func (a *bookingAPI) listRules(r *request) (any, error) {
	if err := r.plain(); err != nil {
		return nil, err
	}
	rules, err := a.rulesOf(r)
	return ops.List[ops.Booking]{Items: append([]ops.Booking{}, rules...)}, err
}

// endRule serves POST /api/v1/booking-rules/{tenant}/{id}/end.
func (a *bookingAPI) endRule(r *request) (any, error) {
	var body why
	if err := r.read(&body); err != nil {
		return nil, err
	}
	rules, err := a.rulesOf(r)
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(rules, func(b ops.Booking) bool { return b.Break == r.PathValue("id") })
	if i < 0 {
		return nil, refuse(http.StatusNotFound, "see payhub break rules", "no rule %q is in force", short(r.PathValue("id")))
	}
	end := &contract.Booking{Kind: contract.BookEndRule, Place: rules[i].Place, Rule: rules[i].Rule}
	return a.perform(r, plan{
		kind: contract.ActionBook, reason: body.Reason, effect: "the rule books no later statement, and what it has booked stays booked",
		targets: []contract.ActionTarget{{Tenant: r.PathValue("tenant"), Break: rules[i].Break, Booking: end}},
	})
}
