package api

import (
	"context"
	"errors"
	"fmt"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/payments/refund"
	"github.com/payhub/payhub/hub/tenant"
	"github.com/payhub/payhub/internal/payment"
)

// refundKeys is the namespace from which the ids of refunds of payments with legs derive. It differs from apiRefund, so that a caller's
// key which is a payment's id does not name that payment's numbered refund.
const refundKeys = "refund.key"

// refundSlot is the id under which a refund starts.
type refundSlot struct {
	id string
	// further and nextNumber are for numbered refunds: another one has not failed, and no refund had this number when it was read.
	further, nextNumber bool
}

func (a *API) refunds() *refund.Service { return refund.New(a.engine, a.tenants, a.archive, a.now) }

// refundSlot finds the id of a refund, and enforces the rule of one refund. owner is the refund that the caller's key belongs to, if any.
func (a *API) refundSlot(ctx context.Context, in intake, flow, original, owner string) (refundSlot, *Problem) {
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
	var slot refundSlot
	if slot.id, err = a.idFor(ctx, in.caller.ID, refundKeys, in.callerID); err != nil {
		return slot, readProblem(ctx, err, flow)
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
