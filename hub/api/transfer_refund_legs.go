package api

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/payments/refund"
	"github.com/payhub/payhub/hub/tenant"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/public"
)

// refundKeys is the namespace from which the ids of refunds of payments with legs derive. It differs from apiRefund, so that a caller's
// key which is a payment's id does not name that payment's numbered refund.
const refundKeys = "refund.key"

// refundSlot is the id under which a refund starts.
type refundSlot struct {
	id string
	// original is nil unless it has legs.
	original *payment.Payment
	// further and nextNumber are for numbered refunds: another one has not failed, and no refund had this number when it was read.
	further, nextNumber bool
}

func (a *API) refunds() *refund.Service { return refund.New(a.engine, a.tenants, a.archive, a.now) }

// refundSlot finds the id of a refund, and enforces the rule of one refund. owner is the refund that the caller's key belongs to, if any.
func (a *API) refundSlot(ctx context.Context, in posted, request RefundRequest, flow, original, owner string) (refundSlot, *Problem) {
	book, err := a.refunds().Find(ctx, in.caller.ID, original)
	if errors.Is(err, refund.ErrNoLegs) {
		return a.numberedRefund(ctx, in, flow, original, owner)
	}
	if err != nil {
		return refundSlot{}, readProblem(ctx, err, flow)
	}
	if owner != "" { // the hash tells a repeated request from a reused key
		return refundSlot{id: owner}, nil
	}
	slot := refundSlot{original: book.Original}
	if slot.id, err = a.idFor(ctx, in.caller.ID, refundKeys, in.callerID); err != nil {
		return slot, readProblem(ctx, err, flow)
	}
	if in.refunded != nil {
		if p := checkRefund(ctx, book, slot.id, request); p != nil {
			return slot, p
		}
	}
	if in.caller.PartialRefunds {
		return slot, nil
	}
	other, err := book.Claim(ctx, slot.id)
	if err != nil {
		return slot, readProblem(ctx, err, flow)
	}
	if other != nil {
		return slot, refundedOnce(in.caller, other.TransactionID, other.Status.State)
	}
	return slot, nil
}

// checkRefund rejects a refund that its flow's check would reject now.
func checkRefund(ctx context.Context, book *refund.Book, id string, request RefundRequest) *Problem {
	wanted := cmp.Or(request.Amount, new(payment.RefundableAmount(book.Original, request.ReturnFees)))
	amount, _ := money.Parse(wanted.Value, wanted.Currency) // it was validated
	rejection, err := refund.Check(ctx, book, payment.Refund{TransactionID: id, Amount: amount, Fees: request.ReturnFees})
	switch {
	case err != nil:
		return readProblem(ctx, err, "")
	case rejection != nil:
		return problem(http.StatusConflict, codeExists, rejection.Reason).at("transactionId")
	}
	return nil
}

// describeRefund completes the terms that a refund shows until its transfer starts. original may be nil.
func describeRefund(t *payment.Terms, request RefundRequest, original *payment.Payment) {
	t.Kind = payment.KindRefund
	if original != nil {
		o := original.Terms
		t.Payer, t.Payee, t.PayeeRail, t.Original = o.Payee, o.Payer, o.PayerRail, public.ID(o)
		t.Amount = payment.RefundableAmount(original, request.ReturnFees)
		if o.PayerRail == "" {
			t.PayeeTenant = o.Tenant
		}
		if paid := original.Leg(payment.PayeeLeg); paid != nil { // a key may be limited to this account
			t.Legs = []payment.Leg{{ID: payment.PayerLeg, Amount: paid.Amount, Place: paid.Place, Party: paid.Party, Account: paid.Account}}
		}
	}
	if request.Amount != nil {
		t.Amount = *request.Amount
	}
}

func refundedOnce(caller tenant.Tenant, other string, state contract.State) *Problem {
	p := problem(caller.ConflictStatus, codeExists, fmt.Sprintf("a payment is refunded once, and its refund %s is %s", other, state))
	p.cause = sdk.ErrKeyReused
	return p.at("transactionId")
}

// RefundStatus returns the status of a tenant's refund, by the id that [API.Refund] returned; sdk.ErrNotFound if there is none.
func (a *API) RefundStatus(ctx context.Context, tenantID, id string) (contract.Status, error) {
	s, err := a.look(ctx, tenantID, apiRefund, id)
	return s.status, err
}

func refundStates(ctx context.Context, book *refund.Book) ([]RefundState, error) {
	refunds, err := book.List(ctx)
	var states []RefundState
	for _, r := range refunds {
		state, _ := channelState(r.Status)
		states = append(states, RefundState{r.TransactionID, payment.Wire(r.Amount), state})
	}
	return states, err
}
