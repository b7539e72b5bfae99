package v1

import (
	"context"
	"errors"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/rules/consent"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/public"
)

// payerLookupWait is how long a decision waits for a new request to pay to find its payer.
const payerLookupWait = 2 * time.Second

type confirmRequest struct {
	QuoteVersion *float64 `json:"quoteVersion"` // JSON Schema takes 2.0 for an integer
	OTP          string   `json:"otp"`
	Resend       bool     `json:"resend"`
	ActionID     string   `json:"actionId"`
}

func (h payments) confirm(r *rest.Request) (rest.Response, error) {
	var body confirmRequest
	if err := r.Decode("ConfirmRequest", &body); err != nil {
		return rest.Response{}, err
	}
	p, err := h.find.named(r)
	if err != nil {
		return rest.Response{}, err
	}
	isRequest := p.Terms.Kind == payment.KindRequest
	switch next := public.Of(p.Payment, r.Viewer).NextAction; {
	case body.Resend && (body.OTP != "" || body.ActionID != "" || !isSentRequest(p)):
		err = rest.Invalid("resend", "is only for a request to pay over a Mojaloop scheme, and cannot go with otp or actionId")
	case body.ActionID != "":
		p, err = h.respond(r, p, body)
	case next != nil && next.ID != "":
		err = rest.Errorf(rest.InvalidState, "the flow asks %q: send the id of nextAction as actionId", next.Name)
	case isSentRequest(p) && (body.OTP != "" || body.Resend || hasPrompt(p)):
		p, err = h.enterPassword(r, p, body)
	case isRequest && !r.Viewer.Pays(p.Payment):
		err = rest.Errorf(rest.Forbidden, "only the payer's side can accept a request to pay")
	case !isRequest && !r.Viewer.Ordered(p.Payment):
		err = rest.Errorf(rest.Forbidden, "only the side that has ordered a payment can confirm it")
	case body.OTP != "":
		p, err = h.submitOTP(r, p, body.OTP)
	case next != nil && next.Type == public.ActionOTP:
		err = invalidState(p, "waits for a one-time password: send it as otp")
	case isRequest:
		p, err = h.accept(r, p)
	default:
		p, err = h.confirmQuote(r.Context(), p, body.QuoteVersion)
	}
	if err != nil {
		return rest.Response{}, err
	}
	auth.NoteEffect(r.Context(), "payment %s is confirmed", public.ID(p.Terms))
	return h.show(r, p)
}

func (h payments) submitOTP(r *rest.Request, p found, otp string) (found, error) {
	if next := public.Of(p.Payment, r.Viewer).NextAction; next == nil || next.Type != public.ActionOTP {
		return p, invalidState(p, "does not wait for a one-time password")
	}
	if err := intake.CheckText("otp", otp, intake.MaxOTP).Err(); err != nil {
		return p, problemOf(err)
	}
	if p.view.Key == 0 { // It has left the engine.
		return p, rest.Errorf(rest.NotFound, "this tenant has no such payment")
	}
	switch err := h.Orders.Rails.SubmitOTP(r.Context(), p.view.Key, p.Payment, otp); {
	case errors.Is(err, places.ErrNoOTPWanted), errors.Is(err, places.ErrTooManyOTPs):
		return p, rest.Errorf(rest.InvalidState, "%v", err)
	case errors.Is(err, places.ErrOTPUnknown):
		return p, rest.Errorf(rest.Unavailable, "%v", err)
	case err != nil:
		return p, engineProblem(r.Context(), err, "")
	}
	return h.find.byKey(r.Context(), p.key)
}

func (h payments) confirmQuote(ctx context.Context, p found, seen *float64) (_ found, err error) {
	if seen != nil && int(*seen) != p.Draft.Version {
		return p, invalidState(p, "has another quote than quoteVersion names")
	}
	if payment.AwaitsConfirmation(p.Payment) {
		signal := payment.Signal{Confirmation: &payment.Confirmation{Accept: true, Version: p.Draft.Version}}
		if p, err = h.signal(ctx, p, payment.SignalConfirmation, signal); err != nil {
			return p, err
		}
	}
	if !p.Draft.Confirmed {
		return p, invalidState(p, "does not wait for a confirmation")
	}
	return p, nil
}

func (h payments) accept(r *rest.Request, p found) (found, error) {
	p, err := h.consent(r.Context(), r.Viewer, p, true, "")
	if err != nil {
		return p, err
	}
	hasTransfer := payment.StageOf(p.Payment) == 0
	if !hasTransfer && consentOf(p) != contract.Done {
		return p, invalidState(p, "does not wait for this caller's consent")
	}
	return p, nil
}

func consentOf(request found) contract.Outcome {
	return journal.ReadRequest(request.view).Results[contract.VarConsent].Outcome
}

// consent responds to a request to pay if that still waits, and reads it again. The first response counts.
func (h payments) consent(ctx context.Context, viewer public.Viewer, p found, accept bool, operator string) (found, error) {
	if p.Terms.Kind != payment.KindRequest || p.Terms.PayerRail != "" {
		return p, nil
	}
	past := func(stage payment.RequestStage) func(found) bool {
		return func(p found) bool { return payment.StageOf(p.Payment) != stage }
	}
	p = h.find.until(ctx, p, payerLookupWait, past(payment.RequestReceived))
	if payment.StageOf(p.Payment) != payment.RequestAwaitsPayer {
		return p, nil
	}
	if operator != "" || !viewer.Pays(p.Payment) {
		withdrawal := sdk.Append{Instance: p.view.Key, Name: journal.EntryWithdrawn, Variables: payment.Signal{By: operator}, Unique: true}
		if _, _, err := h.Engine.AppendJournal(ctx, withdrawal); err != nil {
			return p, err
		}
	}
	if accept {
		if err := consent.Record(ctx, h.Engine, p.Terms.Tenant, p.key.Key); err != nil {
			return p, err
		}
	}
	message := sdk.Message{
		Name: contract.MessagePayerConsent, CorrelationKey: p.key.Key,
		Variables: contract.ConsentMessage{Consent: contract.Consent{Accept: accept}},
	}
	if _, err := h.Engine.PublishWithOutcome(ctx, message); err != nil {
		return p, err
	}
	// The message may have to cross partitions.
	p = h.find.until(ctx, p, payerLookupWait, past(payment.RequestAwaitsPayer))
	if payment.StageOf(p.Payment) == payment.RequestAwaitsPayer {
		return p, rest.Errorf(rest.Unavailable, "the request to pay has not recorded the response yet; repeat the same request")
	}
	return p, nil
}

func (h payments) cancel(r *rest.Request) (rest.Response, error) {
	if err := r.Decode("Empty", &struct{}{}); err != nil {
		return rest.Response{}, err
	}
	p, err := h.find.named(r)
	if err != nil {
		return rest.Response{}, err
	}
	declines := p.Terms.Kind == payment.KindRequest && r.Viewer.Pays(p.Payment)
	if !declines && !r.Viewer.Ordered(p.Payment) {
		return rest.Response{}, rest.Errorf(rest.Forbidden, "only the side that has ordered a payment can cancel it")
	}
	if err := h.checkMayCancelIn(r, p.Terms.BatchID); err != nil {
		return rest.Response{}, err
	}
	if p, err = h.stop(r.Context(), r.Viewer, p, ""); err != nil {
		return rest.Response{}, err
	}
	auth.NoteEffect(r.Context(), "payment %s is cancelled", public.ID(p.Terms))
	return h.show(r, p)
}

// stop cancels a payment. The journal decides a race with the executor, so a success means that the payee is not paid.
// operator is empty if the viewer itself cancels.
func (h payments) stop(ctx context.Context, viewer public.Viewer, p found, operator string) (_ found, err error) {
	if hasPrompt(p) {
		return h.declinePrompt(ctx, p)
	}
	if p, err = h.consent(ctx, viewer, p, false, operator); err != nil {
		return p, err
	}
	if payment.MayCancel(p.Payment) || payment.MayCancelAtRail(p.Payment) {
		if p, err = h.signal(ctx, p, payment.SignalCancellation, payment.Signal{By: operator}); err != nil {
			return p, err
		}
	}
	if p, err = h.stopRepeats(ctx, viewer, p, operator); err != nil {
		return p, err
	}
	if payment.CancelsAtRail(p.Payment) { // its flow goes on, because the rail may still pay
		p = h.find.until(ctx, p, payerLookupWait, func(p found) bool { return p.Status().State.Final() })
	} else if payment.Cancelled(p.Payment) && !p.Flow.Ended { // its flow may wait for a review, with money held
		if err := cancelInstance(ctx, h.Engine, p.view.Key); err != nil {
			return p, err
		}
	}
	if payment.AwaitsProof(p.Payment) {
		p = h.find.until(ctx, p, payerLookupWait, func(p found) bool { return !payment.AwaitsProof(p.Payment) })
	}
	switch {
	case payment.AwaitsProof(p.Payment):
		return p, rest.Errorf(rest.Unavailable, "the cancellation is recorded, and nothing further is sent. The hub was restored from a "+
			"backup, and is checking whether the payment ran before that; repeat the request to learn the result")
	case payment.CancelsAtRail(p.Payment):
		return p, invalidState(p, "may still be paid: the cancellation is passed on to its rail, which has not confirmed it")
	case payment.HasUnconfirmedRejection(p.Payment):
		return p, invalidState(p, "may still be paid: an operator has rejected it, and its provider has not confirmed that")
	case payment.CancelledInTime(p.Payment), p.Status().State == contract.Aborted:
		return p, noteUnwanted(ctx, h.Engine, p)
	case payment.StageOf(p.Payment) != 0 && p.Terms.PayerRail == "" && consentOf(p) == contract.Rejected:
		return p, nil
	}
	return p, invalidState(p, "cannot be cancelled")
}

func (h payments) signal(ctx context.Context, p found, name string, s payment.Signal) (found, error) {
	if _, _, err := h.Engine.AppendJournal(ctx, sdk.Append{Instance: p.view.Key, Name: name, Variables: s, Signal: true}); err != nil {
		return p, err
	}
	return h.find.byKey(ctx, p.key)
}

// noteUnwanted records that the caller has given up a payment which its rail may still execute.
func noteUnwanted(ctx context.Context, engine *sdk.Client, p found) error {
	if p.view.Key == 0 || !payment.FailedAtRail(p.Payment) {
		return nil
	}
	_, _, err := engine.AppendJournal(ctx, sdk.Append{Instance: p.view.Key, Name: payment.EntryUnwanted, Variables: struct{}{}, Unique: true})
	return err
}

// cancelInstance succeeds also if the instance has ended.
func cancelInstance(ctx context.Context, engine *sdk.Client, key int64) error {
	err := engine.Cancel(ctx, key)
	if status.Code(err) == codes.NotFound {
		return nil
	}
	return err
}

func invalidState(p found, why string) error {
	return rest.Errorf(rest.InvalidState, "the payment is %s, and %s", p.Status().State, why)
}
