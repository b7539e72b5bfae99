package backoffice

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

type bookReturn = func(context.Context, *payment.Payment, payment.Return) (payment.Booking, error)

// ExpiredReturns lets operators report the return of a payment that has left the engine.
func ExpiredReturns(book bookReturn) Option { return func(a *API) { a.bookExpired = book } }

// returnTransfer serves POST /api/v1/transfers/{id}/return.
func (a *transferActions) returnTransfer(r *request) (any, error) {
	id, err := r.text("id")
	if err != nil {
		return nil, err
	}
	var body struct {
		why
		ReturnID string `json:"returnId"`
		Amount   string `json:"amount"`
	}
	if err := r.read(&body); err != nil {
		return nil, err
	}
	body.ReturnID = strings.TrimSpace(body.ReturnID)
	if body.ReturnID == "" || !printable(body.ReturnID, 128) {
		return nil, wrong("returnId must be the provider's id of the return, in at most 128 bytes")
	}
	t, err := a.store.Transfer(r.Context(), id)
	if err == nil {
		t, err = transferOfRefund(r.Context(), a.store, t)
	}
	if err != nil {
		return nil, err
	}
	if t.Payment == nil || payment.Returnable(t.Payment) == nil {
		return nil, refuse(http.StatusConflict, "if its outcome is in doubt, decide it first", "the payment has moved no money on a rail")
	}
	o := returnedOperation(t.Payment, body.ReturnID)
	moved := t.Payment.Leg(o.Leg).Amount
	amount, err := money.Parse(cmp.Or(body.Amount, moved.Decimal()), string(moved.Currency))
	if err != nil || !amount.IsPositive() || amount.Minor > moved.Minor {
		return nil, wrong("amount must be what came back, and at most the %s that has moved", moved)
	}
	effect := "the payer is credited %s that has come back from %s, as a separate payment"
	if o.Kind == payment.Collect {
		effect = "the payee is debited %s that %s has taken back, as a separate payment"
	}
	effect = fmt.Sprintf(effect, amount, t.Payment.PlaceOf(o)) + riskOfReturn(t.Payment, body.ReturnID)
	return a.perform(r, plan{
		kind: contract.ActionReturn, reason: body.Reason, effect: effect,
		targets: []contract.ActionTarget{{TransactionID: t.TransactionID, Tenant: t.Payment.Terms.Owner(), Instance: t.InstanceKey}},
		details: contract.ActionDetails{Operation: operationName(t.Payment, o), Reference: body.ReturnID, Amount: new(payment.Wire(amount))},
	})
}

// returnedOperation returns the operation that an operator's report undoes. An open return names its own, since two rails may have paid.
func returnedOperation(p *payment.Payment, id string) *payment.Operation {
	for _, known := range p.Returns {
		if known.ID != id || known.State != payment.ReturnOpen {
			continue
		}
		if o := p.Operation(known.Operation); o != nil && o.State == payment.Done {
			return o
		}
	}
	return payment.Returnable(p)
}

// riskOfReturn continues the effect of an operator's report.
func riskOfReturn(p *payment.Payment, id string) string {
	risk := "; that cannot be undone, so if the return is another payment's, the wrong customer's money moves and this one reads as returned"
	if payment.HasUnconfirmedSuccess(p) {
		risk += "; only an operator has decided that the money has moved, and if the rail moves it later, this return is a loss"
	}
	if booked := payment.Returned(p); booked.IsPositive() {
		risk += fmt.Sprintf("; returns of %s are booked already", booked)
	}
	for _, known := range p.Returns {
		if known.ID == id && known.State == payment.ReturnOpen {
			risk += "; a return with this id is open: " + known.Problem
		}
	}
	return risk
}

// reportReturn appends the report to the payment's journal, and waits for its booking.
func (a *transferActions) reportReturn(
	ctx context.Context, action contract.OperatorAction, t contract.ActionTarget,
) (contract.ActionItem, error) {
	engine, ok := a.engine.(journals)
	if !ok || action.Amount == nil {
		return failed("this engine keeps no journals, or the action has no amount"), nil
	}
	amount, err := money.Parse(action.Amount.Value, action.Amount.Currency)
	if err != nil {
		return failed("the amount: %v", err), nil
	}
	report := payment.Return{
		ID: action.Reference, Operation: contract.Key(t.TransactionID, action.Operation), Amount: amount,
		By: auth.Origin(auth.WithOperator(ctx, action.By)),
	}
	_, _, err = engine.AppendJournal(ctx, sdk.Append{
		Instance: t.Instance, Name: payment.SignalReturn + action.ID, Unique: true, Signal: true,
		Variables: payment.Signal{Returns: []payment.Return{report}},
	})
	if errors.Is(err, sdk.ErrNotFound) {
		return a.reportExpiredReturn(ctx, t.TransactionID, report)
	}
	if err != nil {
		return contract.ActionItem{}, err
	}
	// The report is stored, so a failed read only leaves its booking unknown here.
	_ = eventually(ctx, refundTime, func(ctx context.Context) (bool, error) {
		view, err := a.engine.LookupInstance(ctx, t.Instance)
		if p := journal.WithLegs(view); p != nil {
			report = *cmp.Or(payment.FindReturn(p, report), &report)
		}
		return report.State != "", err
	})
	return describeBooking(report.Booking), nil
}

func (a *transferActions) reportExpiredReturn(ctx context.Context, id string, report payment.Return) (contract.ActionItem, error) {
	if a.bookExpired == nil {
		return failed("the payment is older than engine.idempotency.retention, so report its return to a node with the role hub"), nil
	}
	t, err := a.store.Transfer(ctx, id)
	if err != nil {
		return contract.ActionItem{}, err
	}
	booking, err := a.bookExpired(ctx, t.Payment, report)
	if err != nil {
		return failed("the return may not be booked yet, and can safely be reported again: %v", err), nil
	}
	return describeBooking(booking), nil
}

func describeBooking(b payment.Booking) contract.ActionItem {
	switch b.State {
	case payment.ReturnOpen:
		return failed("no money has moved, and the return is in the exception queue: %s", b.Problem)
	case payment.ReturnBooked:
		return succeeded("the payment %s books the return", b.TransactionID)
	case payment.ReturnMatched:
		return succeeded("no money moves, because the return is our own refund or undoes a surplus payout")
	}
	return succeeded("the return is in the payment's journal, and is booked once the payment is final")
}
