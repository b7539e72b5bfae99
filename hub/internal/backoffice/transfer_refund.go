package backoffice

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment"
)

// refunding is the body of POST /api/v1/transfers/{id}/refund. Payment Hub EE calls the reason comment.
type refunding struct {
	why
	Comment string           `json:"comment"`
	Amount  *contract.Amount `json:"amount"` // all of it without
	// Tenant is the institution of this hub that was paid, for a payment that came over a scheme.
	Tenant string `json:"tenantId"`
	// Despite is an earlier refund whose rejection its place has not confirmed.
	Despite string `json:"despite"`
}

// refundTransfer serves POST /api/v1/transfers/{id}/refund, and Payment Hub EE's POST /api/v1/transfer/{id}/refund: the
// institution that was paid gives the payment back, once, by a transfer of its own.
func (a *transferActions) refundTransfer(r *request) (any, error) {
	id, err := r.text("id")
	if err != nil {
		return nil, err
	}
	var body refunding
	if err := r.read(&body); err != nil {
		return nil, err
	}
	if body.Reason == "" {
		body.Reason = body.Comment
	}
	if body.Tenant != "" && body.Despite != "" {
		return nil, wrong("despite: name the payment by its own id, without tenantId")
	}
	if body.Tenant != "" {
		return a.refundReceived(r, id, body)
	}
	t, err := a.store.Transfer(r.Context(), id)
	if err == nil {
		t, err = transferOfRefund(r.Context(), a.store, t)
	}
	if err != nil {
		return nil, err
	}
	if err := a.refundable(r.Context(), t, body.Amount, body.Despite); err != nil {
		return nil, err
	}
	back := contract.Amount{Value: t.Amount, Currency: t.Currency}
	if t.Payment != nil {
		back = payment.RefundableAmount(t.Payment, false)
	}
	if body.Amount != nil {
		back = *body.Amount
	}
	p := plan{
		kind: contract.ActionRefund, reason: body.Reason, details: contract.ActionDetails{Amount: body.Amount}, check: a.checkDraw(t, back),
		effect:  fmt.Sprintf("%s %s is refunded from %s to %s as a separate payment", back.Value, back.Currency, t.PayeeTenant, t.Details.Payer.FSP),
		targets: []contract.ActionTarget{{TransactionID: t.TransactionID, Tenant: t.PayeeTenant, Instance: t.InstanceKey}},
	}
	if body.Despite != "" {
		p.approval, p.check = true, a.checkWaiver(t, body.Despite)
		p.targets[0].Despite = body.Despite
		p.effect += ", despite the refund " + body.Despite + ": " + riskOfUnconfirmedRefund
	}
	return a.perform(r, p)
}

// refundReceived has a tenant give back what came to it over a scheme, by the scheme's id of the transfer. Whether it may is found out by
// the flow of the refund, which says so in the action's result.
func (a *transferActions) refundReceived(r *request, transferID string, body refunding) (any, error) {
	back := "the full amount is refunded"
	if body.Amount != nil {
		if _, err := money.Parse(body.Amount.Value, body.Amount.Currency); err != nil {
			return nil, wrong("amount: %v", err)
		}
		back = body.Amount.Value + " " + body.Amount.Currency + " is refunded"
	}
	return a.perform(r, plan{
		kind: contract.ActionRefund, reason: body.Reason, details: contract.ActionDetails{Amount: body.Amount},
		effect:  fmt.Sprintf("%s from %s to the payer through the scheme, as a separate payment", back, body.Tenant),
		targets: []contract.ActionTarget{{TransactionID: transferID, Tenant: body.Tenant}},
	})
}

// refundable says why a payment cannot be given back, before anything is started. The flow of the refund checks it again.
func (a *transferActions) refundable(ctx context.Context, t ops.Transfer, amount *contract.Amount, despite string) error {
	if a.refunds == nil {
		return refuse(http.StatusNotImplemented, "configure hub.tenants", "this hub has no tenants, so it cannot refund")
	}
	now, _, err := lookupStatus(ctx, a.engine, t.InstanceKey)
	if gone(err) && t.Payment != nil { // it has left the engine, and is refunded from the store's record
		now, err = t.Payment.Status(), nil
	}
	if t.Late != nil {
		now.State = contract.State(t.State)
	}
	switch {
	case err != nil:
		return err
	case now.State != contract.Committed:
		return refuse(http.StatusConflict, "check the payment's status", "the payment is %s, and only a COMMITTED payment can be refunded", now.State)
	}
	if amount != nil {
		back, err := money.Parse(amount.Value, amount.Currency)
		if err != nil {
			return wrong("amount: %v", err)
		}
		paid, err := money.Parse(t.Amount, t.Currency)
		if err != nil || paid.Currency != back.Currency || back.Minor > paid.Minor {
			return refuse(http.StatusUnprocessableEntity, "refund at most the amount paid, in the same currency", "the payment is %s %s, and the refund is %s %s", t.Amount, t.Currency, amount.Value, amount.Currency)
		}
	}
	if t.Payment != nil && payment.LeavesInParts(t.Payment) {
		return nil
	}
	if several, ok := a.refunds.(interface{ AllowsPartialRefunds(tenant string) bool }); ok && several.AllowsPartialRefunds(t.PayeeTenant) {
		return nil
	}
	refund, state, err := a.refunds.RefundOf(ctx, t.PayeeTenant, t.TransactionID)
	switch {
	case errors.Is(err, sdk.ErrNotFound):
		return nil
	case err != nil:
		return err
	case state.State == contract.Aborted:
		return nil // nothing was given back: it can be tried again
	case state.State == contract.InDoubt && refund == despite: // The waiver has its own check.
		return nil
	}
	return refuse(http.StatusConflict, "a payment has one refund unless its tenant sets partialRefunds", "the payment already has a refund: %s is %s", refund, state.State)
}

// refundTime is how long an action waits for the end of the refund that it started.
const refundTime = 20 * time.Second

// refund has a payment given back and says what came of it. Doing it again finds the first one.
func (a *transferActions) refund(
	ctx context.Context, action contract.OperatorAction, t contract.ActionTarget,
) (contract.ActionItem, error) {
	if a.refunds == nil {
		return failed("this hub has no tenants, so it cannot refund"), nil
	}
	if t.Despite != "" {
		if problem, err := a.waive(ctx, t, t.Despite); problem != "" || err != nil {
			return failed("%s", problem), err
		}
	}
	id, err := a.refunds.Refund(auth.WithOperator(ctx, action.By), t.Tenant, t.TransactionID, action.ID, action.Amount, action.Reason)
	if errors.Is(err, sdk.ErrKeyReused) {
		return failed("the payment already has another refund"), nil
	}
	if err != nil {
		return contract.ActionItem{}, err
	}
	var now contract.Status
	err = eventually(ctx, refundTime, func(ctx context.Context) (_ bool, err error) {
		now, err = a.refundStatus(ctx, t, id)
		return now.State.Final() || now.State == contract.InDoubt, err
	})
	item := succeeded("the refund %s is %s", id, now.State)
	if now.State == contract.Aborted {
		item = failed("the refund %s is ABORTED: %s", id, now.Reason)
	}
	item.Refund = id
	return item, err
}

// refundStatus reads the refund that an action has started. The payment's latest refund may be another one.
func (a *transferActions) refundStatus(ctx context.Context, t contract.ActionTarget, id string) (contract.Status, error) {
	byID, ok := a.refunds.(interface {
		RefundStatus(ctx context.Context, tenant, id string) (contract.Status, error)
	})
	if ok {
		return byID.RefundStatus(ctx, t.Tenant, id)
	}
	_, status, err := a.refunds.RefundOf(ctx, t.Tenant, t.TransactionID)
	return status, err
}
