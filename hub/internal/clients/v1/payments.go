package v1

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/records/await"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/public"
)

// payments serves /v1/payments.
type payments struct {
	*API
	find finder
}

func (h payments) create(r *rest.Request) (rest.Response, error) {
	var body PaymentRequest
	if err := r.Decode("PaymentRequest", &body); err != nil {
		return rest.Response{}, err
	}
	envelope, err := envelopeOf(r, body)
	if err != nil {
		return rest.Response{}, err
	}
	accepted, err := h.Orders.Submit(r.Context(), body.order(envelope, h.Orders.Directories[r.Tenant.ID]))
	if err != nil {
		return rest.Response{}, problemOf(err)
	}
	return h.created(r, accepted)
}

// checked is the response of POST /v1/payments/check.
type checked struct {
	Kind        payment.InstructionKind `json:"kind"`
	Rail        string                  `json:"rail,omitempty"`
	Institution string                  `json:"institution,omitempty"`
}

func (h payments) check(r *rest.Request) (rest.Response, error) {
	var body PaymentRequest
	if err := r.Decode("PaymentRequest", &body); err != nil {
		return rest.Response{}, err
	}
	envelope := intake.Envelope{Tenant: r.Tenant, Accounts: r.Viewer.Accounts}
	plan, err := h.Orders.Check(r.Context(), body.order(envelope, h.Orders.Directories[r.Tenant.ID]))
	return rest.OK(checked(plan)), problemOf(err)
}

func (h payments) get(r *rest.Request) (rest.Response, error) {
	p, err := h.find.named(r)
	if err != nil {
		return rest.Response{}, err
	}
	return h.show(r, p)
}

func (h payments) refund(r *rest.Request) (rest.Response, error) {
	var order RefundRequest
	if err := r.Decode("RefundRequest", &order); err != nil {
		return rest.Response{}, err
	}
	envelope, err := envelopeOf(r, order)
	if err != nil { // a malformed request is reported before the state of the payment
		return rest.Response{}, err
	}
	original, err := h.find.named(r)
	if err != nil { // A restore may have lost the payment, and this refund with it.
		return rest.Response{}, cmp.Or(problemOf(h.Orders.CheckRecovered(r.Context())), err)
	}
	envelope.Rejection = checkRefundable(r.Viewer, original.Payment)
	labels := payment.Labels{Reference: order.Reference, Metadata: order.Metadata}
	o := intake.RefundOrder{
		Envelope: envelope, SharedKey: true, Of: original.Terms.TransactionID, Original: original.Payment, ReturnFees: order.ReturnFees,
		Reason: order.Description, Instruction: payment.Instruction{Description: order.Description, Labels: labels},
	}
	if order.Amount != "" {
		o.Amount = &contract.Amount{Value: order.Amount, Currency: original.Terms.Amount.Currency}
	}
	accepted, err := h.Orders.SubmitRefund(r.Context(), o)
	if err != nil {
		return rest.Response{}, problemOf(err)
	}
	return h.created(r, accepted)
}

// checkRefundable checks what depends neither on the amount nor on the payment's other refunds.
func checkRefundable(viewer public.Viewer, p *payment.Payment) error {
	shown := public.Of(p, viewer)
	switch {
	case !viewer.Receives(p):
		return rest.Errorf(rest.NotRefundable, "only the payee's side can refund a payment")
	case shown.InSuspense && len(viewer.Accounts) > 0:
		return rest.Errorf(rest.NotRefundable, "the money is in the tenant's suspense account, which this key cannot use")
	case shown.State != contract.Committed:
		return rest.Errorf(rest.NotRefundable, "the payment is %s, and only a COMMITTED payment can be refunded", shown.State)
	case payment.StageOf(p) != 0:
		return rest.Errorf(rest.NotRefundable, "the request was paid outside this hub's transfers: refund the incoming payment instead")
	}
	return nil
}

// created responds to a request that was accepted. If nothing but the flow's end can end the caller's wait, the first read waits for
// that, so a quick payment is read once.
func (h payments) created(r *rest.Request, accepted intake.Accepted) (rest.Response, error) {
	wait, began := await.Preferred(r.Header), time.Now()
	read := h.find.byKey
	if accepted.RunsThrough && wait > lastPause {
		read = h.find.afterFlow
	}
	p, err := read(r.Context(), accepted.Key)
	if err != nil {
		return rest.Response{}, err
	}
	shown, err := h.showAfter(r, p, wait-time.Since(began))
	return created("/v1/payments/"+accepted.Key.Key, accepted.Repeated, shown.Body), err
}

// show responds with the payment object, after the wait that the caller prefers.
func (h payments) show(r *rest.Request, p found) (rest.Response, error) {
	return h.showAfter(r, p, await.Preferred(r.Header))
}

func (h payments) showAfter(r *rest.Request, p found, wait time.Duration) (rest.Response, error) {
	p = h.find.until(r.Context(), p, wait, func(p found) bool {
		if p.Status().State.Final() {
			return true
		}
		shown := public.Of(p.Payment, r.Viewer)
		return shown.NextAction != nil || shown.ExecuteAt.After(h.Now().Add(await.Preferred(r.Header)))
	})
	shown, err := h.Show(r.Context(), p.Payment, r.Viewer)
	return rest.OK(shown), err
}

// Show is [public.Of] with what other payments have refunded or returned, or have taken out of suspense.
func (a *API) Show(ctx context.Context, p *payment.Payment, viewer public.Viewer) (public.Payment, error) {
	shown, isOld := public.Of(p, viewer), a.Refunds.IsOld(p)
	hasSequels := len(p.Remainder.Draws) > 0 || len(p.Returns) > 0
	if !shown.InSuspense && !isOld && !hasSequels {
		return shown, nil
	}
	l, err := a.Refunds.Lineage(ctx, p)
	if err != nil {
		return shown, err
	}
	if isOld {
		shown = public.Of(l.Payment, viewer)
	}
	if !shown.InSuspense && !viewer.IsParty(p) {
		return shown, nil
	}
	shown.InSuspense = shown.InSuspense && l.Leg(payment.PayeeLeg).Held.IsPositive()
	shown.Version += l.Changes()
	if len(l.Returns) > 0 && shown.Returned.Value != "" { // An event from before the booking keeps its own returns.
		standing := public.Of(l.Shown(), viewer)
		shown.Returns, shown.Returned = standing.Returns, standing.Returned
	}
	if refunded := l.Refunded(); refunded.IsPositive() {
		shown.Refunded = payment.Wire(refunded)
	}
	return shown, nil
}

// Original returns the payment that a refund or an assignment draws on; nil if package refund does not find it.
func (a *API) Original(ctx context.Context, p *payment.Payment) (*payment.Payment, error) {
	if p.Terms.Refund == nil || p.Terms.RefundOf == "" {
		return nil, nil
	}
	book, err := a.Refunds.FindOriginal(ctx, p.Terms)
	if errors.Is(err, refund.ErrNoLegs) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return book.Original, nil
}
