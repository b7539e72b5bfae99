package operations

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment"
)

// assigner moves money out of a suspense account. Package api has one too, for programs that do their own wiring.
type assigner interface {
	Assign(ctx context.Context, tenant, paymentID, key, account string) (id string, status contract.Status, err error)
}

// assignTransfer serves POST /api/v1/transfers/{id}/assign.
func (a *transferActions) assignTransfer(r *request) (any, error) {
	id, err := r.text("id")
	if err != nil {
		return nil, err
	}
	var body struct {
		why
		Account string `json:"account"`
	}
	if err := r.read(&body); err != nil {
		return nil, err
	}
	if strings.TrimSpace(body.Account) == "" || !printable(body.Account, 128) {
		return nil, wrong("account must be the id of an account, in at most 128 bytes")
	}
	t, err := a.store.Transfer(r.Context(), id)
	if err != nil {
		return nil, err
	}
	var held *payment.Leg
	if t.Payment != nil {
		held = t.Payment.Leg(payment.PayeeLeg)
	}
	if held == nil || held.Role != payment.RoleSuspense {
		return nil, refuse(http.StatusConflict, "see payhub transfer suspense", "the payment's money is not in a suspense account")
	}
	return a.perform(r, plan{
		kind: contract.ActionAssign, reason: body.Reason,
		effect:  fmt.Sprintf("%s goes from the suspense account to the account %s, as a separate payment", held.Amount, body.Account),
		targets: []contract.ActionTarget{{TransactionID: t.TransactionID, Tenant: held.Tenant, Instance: t.InstanceKey, Account: body.Account}},
	})
}

// assign starts the transfer and waits for its end. Doing it again finds the first one.
func (a *transferActions) assign(
	ctx context.Context, action contract.OperatorAction, t contract.ActionTarget,
) (contract.ActionItem, error) {
	if a.assigner == nil {
		return failed("this hub has no tenants, so it cannot assign"), nil
	}
	var id string
	var now contract.Status
	err := eventually(ctx, refundTime, func(ctx context.Context) (_ bool, err error) {
		id, now, err = a.assigner.Assign(auth.WithOperator(ctx, action.By), t.Tenant, t.TransactionID, action.ID, t.Account)
		return now.State.Final() || now.State == contract.InDoubt, err
	})
	if mustWait(err) {
		return contract.ActionItem{}, err
	}
	if err != nil { // the money may be reserved, so the action must go on
		return contract.ActionItem{}, status.Error(codes.Unavailable, err.Error())
	}
	if now.State == contract.Aborted {
		return failed("the money stays where it is: %s", now.Reason), nil
	}
	return succeeded("the transfer %s to %s is %s", id, t.Account, now.State), nil
}
