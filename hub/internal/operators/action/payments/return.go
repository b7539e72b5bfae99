package payments

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// ReturnReport is the request of [Kinds.Return]. Without an amount, all of the payment has come back.
type ReturnReport struct {
	Reason   string `json:"reason"`
	Payment  string `json:"-"`
	ReturnID string `json:"returnId"`
	Amount   string `json:"amount"`
	// Relink moves the return here from the payment on which it was booked by mistake. That always needs an approver.
	Relink bool `json:"relink"`
}

// Return books what a rail has undone of a payment.
func (k *Kinds) Return() action.Kind[ReturnReport] {
	return action.Kind[ReturnReport]{
		Rules: action.Rules{
			Name: contract.ActionReturn, Needs: auth.Money, Approval: action.UnderMakerChecker, Restore: action.WithItsPayment, Moves: action.Money,
		},
		Plan:   k.planReturn,
		Effect: k.returnEffect,
		Run:    k.ReportReturn,
	}
}

func (k *Kinds) planReturn(ctx context.Context, _ action.Caller, r ReturnReport) (action.Plan, error) {
	id := strings.TrimSpace(r.ReturnID)
	if id == "" || !action.Printable(id, 128) {
		return action.Plan{}, action.Invalid("returnId must be the provider's id of the return, in at most 128 bytes")
	}
	t, err := Find(ctx, k.Store, r.Payment)
	if err != nil {
		return action.Plan{}, err
	}
	o, err := ReturnedOperation(t, id)
	if err != nil {
		return action.Plan{}, err
	}
	_, supplemented, err := k.Returnable(ctx, t)
	if err != nil {
		return action.Plan{}, err
	}
	moved := supplemented.Leg(o.Leg).Amount
	amount, err := money.Parse(cmp.Or(r.Amount, moved.Decimal()), string(moved.Currency))
	if err != nil || !amount.IsPositive() || amount.Minor > moved.Minor {
		return action.Plan{}, action.Invalid("amount must be what came back, and at most the %s that has moved", moved).
			With(contract.Fact{Code: "amount-invalid", Limit: payment.Wire(moved)})
	}
	plan := action.Plan{
		Reason:  r.Reason,
		Targets: []contract.ActionTarget{{TransactionID: t.TransactionID, Tenant: t.Payment.Terms.Owner(), Instance: t.InstanceKey}},
		Details: contract.ActionDetails{Operation: OperationName(t.Payment, o), Reference: id, Amount: new(payment.Wire(amount))},
	}
	plan.Approval = id == payment.ShortfallID(o, amount) // It books a difference to a statement.
	if r.Relink {
		plan.Approval, plan.Details.Decision = true, decideRelink
	}
	return plan, nil
}

// Returnable returns a payment with its latest returns, and a copy whose amount at the rail includes its supplements. That copy lacks the
// returns whose money was taken back.
func (k *Kinds) Returnable(ctx context.Context, t ops.Transfer) (latest ops.Transfer, supplemented *payment.Payment, _ error) {
	if t.Payment == nil || payment.Returnable(t.Payment) == nil {
		return t, t.Payment, nil
	}
	f, err := k.fundsOf(ctx, t.Payment)
	if err != nil {
		return t, nil, err
	}
	t.Payment = f.Payment
	return t, f.Returnable(f.Payment), nil
}

// ReturnedOperation returns the operation that the return with an id undoes. An open return names its own, since two rails may have paid.
func ReturnedOperation(t ops.Transfer, id string) (*payment.Operation, error) {
	p := t.Payment
	if p == nil || payment.Returnable(p) == nil {
		return nil, action.Conflict("if its outcome is in doubt, decide it first", "the payment has moved no money on a rail")
	}
	for _, known := range p.Returns {
		if known.ID != id || known.State != payment.ReturnOpen {
			continue
		}
		if o := p.Operation(known.Operation); o != nil && o.State == payment.Done {
			return o, nil
		}
	}
	return payment.Returnable(p), nil
}

func (k *Kinds) returnEffect(ctx context.Context, a contract.OperatorAction) (action.Effect, error) {
	t, err := OfInstance(ctx, k.Store, a.Targets[0].Instance)
	if err != nil {
		return action.Effect{}, err
	}
	t, supplemented, err := k.Returnable(ctx, t)
	if err != nil {
		return action.Effect{}, err
	}
	o, err := ReturnedOperation(t, a.Reference)
	if err != nil {
		return action.Effect{}, err
	}
	amount, err := parseAmount(*a.Amount)
	if err != nil {
		return action.Effect{}, err
	}
	report := payment.Return{ID: a.Reference, Operation: o.Reference, Amount: amount}
	known := cmp.Or(payment.FindReturn(t.Payment, report), &report)
	if report.Undone = known.Undone; a.Decision == decideRelink {
		return k.relinkEffect(ctx, t, report)
	}
	elsewhere, err := k.checkNotElsewhere(ctx, t.Payment, report)
	if err != nil {
		return action.Effect{}, err
	}
	if err := k.checkNotReported(ctx, t.Payment, report); err != nil {
		return action.Effect{}, err
	}
	sentence := "the payer is credited %s that has come back from %s, as a separate payment"
	if strings.HasSuffix(report.ID, payment.RejectionSuffix) {
		sentence = "the payer is credited %s that %s has never paid, as a separate payment; if the rail pays it after all, that is a loss"
	}
	if o.Kind == payment.Collect {
		sentence = "the payee is debited %s that %s has taken back, as a separate payment"
		if len(t.Payment.Legs) > 2 || len(t.Payment.Remainder.Draws) > 0 {
			sentence = "%s that %s has taken back is debited where the money is now, as a separate payment"
		}
	}
	e := action.Describe(sentence, amount, t.Payment.PlaceOf(o))
	// Any other new report that does not fit is kept as an open return, because it holds up the money that its rail has taken back.
	switch {
	case known.State == payment.ReturnOpen, known.IsUndone(), known.State == "" && payment.IsShortfall(report):
		report.Confirmed = true
		e.Obstacle = payment.JudgeReturn(supplemented, report).Problem
	case known.State == payment.ReturnBooked:
		f, err := k.fundsOf(ctx, t.Payment)
		if err != nil {
			return e, err
		}
		if problem := f.DenialOf(*known); problem != "" {
			return e, action.Conflict(hintWhereabouts, "%s", problem)
		}
		e.Sentence = "no more money moves, because the payment " + known.TransactionID + " has booked this already: " + e.Sentence
	case elsewhere != "":
		noteWait(&e, "the return is booked on the payment "+elsewhere+": if that was a mistake, add relink")
	case known.State == "":
		noteWait(&e, payment.JudgeReturn(supplemented, report).Problem)
	}
	err = k.AddReturn(ctx, &e, t.Payment, report)
	return e, err
}

// noteWait tells why a return will not be booked at once. Only the first problem is known to hold.
func noteWait(e *action.Effect, problem string) {
	const waits = "; it will first wait in the exception queue"
	if problem != "" && !strings.Contains(e.Sentence, waits) {
		e.Sentence += waits + " (" + problem + ")"
	}
}

// addMovements adds what a return moves to an effect. A reversal debits the accounts that have the money now.
func (k *Kinds) addMovements(ctx context.Context, e *action.Effect, p *payment.Payment, r payment.Return) error {
	e.Attempts = append(e.Attempts, r.Operation)
	payer, payee := p.Leg(payment.PayerLeg), p.Leg(payment.PayeeLeg)
	var debits []payment.Leg
	if payer.OnRail() {
		f, err := k.fundsOf(ctx, p)
		if err != nil {
			return err
		}
		request := lineage.ReversalRequest{Report: r, AwaitsUnsent: f.book == nil || f.book.AwaitsUnsent()}
		if known := payment.FindReturn(p, r); known != nil && known.State == payment.ReturnBooked { // A repeat shows its booking.
			request.ID = known.TransactionID
		}
		planned, booking, busy := f.PlanReversal(request, f.policy)
		if booking.State == payment.ReturnOpen {
			noteWait(e, booking.Problem)
		}
		if booking.State != "" || busy != nil { // Its booking debits no later holder that is not shown.
			planned = f.ExpectedReversal(request)
		}
		debits = f.Debits(planned)
		if suspense := k.suspenseAhead(p); suspense != "" {
			debits = []payment.Leg{k.accountLeg(payee.Tenant, payment.RoleSuspense, suspense)}
			debits[0].Amount = r.Amount
		}
	}
	if len(debits) == 0 {
		e.Move(action.PartyOf(payee), action.PartyOf(payer), r.Amount)
		return nil
	}
	addDebits(e, p, debits)
	e.Sentence += "; what an account cannot pay becomes a receivable"
	return nil
}

// suspenseAhead returns the suspense account that is about to get the money of a rejected deposit or credit, or "".
func (k *Kinds) suspenseAhead(p *payment.Payment) string {
	isRejectedDeposit := p.Terms.Received != "" && cmp.Or(p.Failure, p.Draft.Rejection) != nil
	isDiverted := (isRejectedDeposit || payment.HasRejectedCredit(p)) && !p.Status().State.Final()
	if !isDiverted || k.Intake == nil {
		return ""
	}
	payee := p.Leg(payment.PayeeLeg)
	return k.Suspense(payee.Tenant, payee.Amount.Currency)
}

// AddReturn adds the movements and the risks of a return to an effect.
func (k *Kinds) AddReturn(ctx context.Context, e *action.Effect, p *payment.Payment, r payment.Return) error {
	if known := payment.FindReturn(p, r); known != nil && known.State == payment.ReturnOpen {
		r.Confirmed = true
	}
	if err := k.addMovements(ctx, e, p, r); err != nil {
		return err
	}
	e.Sentence += "; if the return is another payment's, the wrong customer's money moves and this one reads as returned"
	if payment.HasUnconfirmedSuccess(p) {
		e.Warn(contract.EffectWarning{Code: "unconfirmed-success"},
			"; only an operator has decided that the money has moved, and if the rail moves it later, this return is a loss")
	}
	shown, err := k.shown(ctx, p, p)
	if err != nil {
		return err
	}
	if booked := payment.Returned(shown); booked.IsPositive() {
		e.Warn(contract.EffectWarning{Code: "earlier-returns", Amount: payment.Wire(booked)}, "; returns of %s are booked already", booked)
	}
	for _, known := range p.Returns {
		if known.ID == r.ID && known.State == payment.ReturnOpen {
			e.Warn(contract.EffectWarning{Code: "open-return", Amount: payment.Wire(known.Amount)},
				"; a return with this id is open. When it was reported, the cause was: %s", known.Problem)
		}
	}
	return nil
}

// ReportReturn appends the report to the payment's journal, and waits for its booking.
func (k *Kinds) ReportReturn(
	ctx context.Context, a contract.OperatorAction, t contract.ActionTarget,
) (contract.ActionItem, error) {
	if a.Amount == nil {
		return action.Failed("the action has no amount"), nil
	}
	amount, err := money.Parse(a.Amount.Value, a.Amount.Currency)
	if err != nil {
		return action.Failed("the amount: %v", err), nil
	}
	report := payment.Return{
		ID: a.Reference, Operation: contract.Key(t.TransactionID, a.Operation), Amount: amount,
		By: auth.Origin(auth.WithOperator(ctx, a.By)), Relinks: a.Decision == decideRelink && a.Approval,
	}
	report.Confirmed = report.Relinks // Its approver has seen both payments.
	if a.TypedEffect != nil {
		for _, m := range a.TypedEffect.Movements {
			report.Shown = strings.TrimSpace(report.Shown + "\n" + m.From.Account)
		}
	}
	booking, err := k.storeReport(ctx, t, report, a.ID)
	switch {
	case action.IsTransient(err):
		return contract.ActionItem{}, err
	case err != nil:
		return action.Failed("the return may not be booked yet, and can safely be reported again: %v", err), nil
	case booking.State != "":
		return describeBooking(booking), nil
	}
	// The report is stored, so a failed read only leaves its booking unknown here.
	_ = action.Poll(ctx, paymentTimeout, func(ctx context.Context) (bool, error) {
		view, err := k.Engine.LookupInstance(ctx, t.Instance)
		report = *cmp.Or(payment.FindReturn(journal.Read(view), report), &report)
		return report.State != "", err
	})
	return describeBooking(report.Booking), nil
}

func (k *Kinds) storeReport(ctx context.Context, target contract.ActionTarget, r payment.Return, key string) (payment.Booking, error) {
	t, err := OfInstance(ctx, k.Store, target.Instance)
	if errors.Is(err, ops.ErrUnavailable) {
		return payment.Booking{}, action.Retry(err)
	}
	if err != nil {
		return payment.Booking{}, err
	}
	if k.Returns == nil {
		return payment.Booking{}, errNoTenants
	}
	return k.Returns.Report(ctx, t.Payment, r, key)
}

func describeBooking(b payment.Booking) contract.ActionItem {
	switch b.State {
	case payment.ReturnOpen:
		return action.Failed("no money has moved, and the return is in the exception queue: %s", b.Problem).
			Stating(contract.Fact{Code: "return-open"})
	case payment.ReturnBooked:
		return action.Succeeded("the payment %s books the return", b.TransactionID)
	case payment.ReturnMatched:
		return action.Succeeded("no money moves, because the return is our own refund or undoes a surplus payout")
	}
	return action.Succeeded("the return is in the payment's journal, and is booked once the payment is final")
}
