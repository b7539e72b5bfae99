package api

import (
	"context"
	"errors"
	"net/http"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment/journal"
)

// PayerAction is what the payer of a collection has to do.
type PayerAction struct {
	Type    string `json:"type"` // redirect or otp
	URL     string `json:"url,omitempty"`
	Message string `json:"message,omitempty"`
}

// collectionOTP serves POST /channel/collection/{transactionId}/otp, and responds with the payment's status.
func collectionOTP(a *API) func(*http.Request) reply {
	return func(r *http.Request) reply {
		caller, body, p := a.takeAnswer(r)
		if p != nil {
			return refuse(p)
		}
		var v violations
		var request struct {
			OTP string `json:"otp"`
		}
		decode(body, &request, &v)
		if p := v.problem(); p != nil {
			return refuse(p)
		}
		if p := submitOTP(r.Context(), a, caller.ID, r.PathValue("transactionId"), request.OTP); p != nil {
			return refuse(p)
		}
		auth.NoteEffect(r.Context(), "payment %s gets a one-time password", r.PathValue("transactionId"))
		return a.showTransfer(r)
	}
}

// submitOTP gives a payer's one-time password to the rail of a tenant's collection.
func submitOTP(ctx context.Context, a *API, tenantID, id, otp string) *Problem {
	var v violations
	if otp == "" {
		v.add(codeMissing, "otp", "is missing: it is the password that the payer entered")
	}
	text(&v, "otp", otp, intake.MaxOTP)
	if p := v.problem(); p != nil {
		return p
	}
	if len(id) != 36 || !printable(id, 36) {
		return notFound()
	}
	view, err := a.lookUpOrder(ctx, tenantID, id)
	if errors.Is(err, sdk.ErrNotFound) {
		return notFound()
	}
	if err == nil {
		err = a.orders.Rails.SubmitOTP(ctx, view.Key, journal.Read(view), otp)
	}
	return otpProblem(ctx, err)
}

func otpProblem(ctx context.Context, err error) *Problem {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, places.ErrNoOTPWanted), errors.Is(err, places.ErrTooManyOTPs):
		return problem(http.StatusConflict, codeNoTransfer, err.Error()).at("transactionId")
	case errors.Is(err, places.ErrOTPUnknown):
		return problem(http.StatusServiceUnavailable, codeUnreachable, err.Error())
	}
	return engineProblem(ctx, err, "")
}
