package v1

import (
	"slices"

	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/hub/internal/orders/asks"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment"
)

// respond gives a caller's response to a question of the flow. Only the first response counts, and a repeat gets the payment as it is.
func (h payments) respond(r *rest.Request, p found, body confirmRequest) (_ found, err error) {
	q := payment.FindQuestion(p.Payment, body.ActionID)
	switch {
	case q == nil:
		return p, invalidState(p, "has no nextAction with this actionId")
	case !r.Viewer.MayRespond(p.Payment, *q):
		return p, rest.Errorf(rest.Forbidden, "only the %s's side can respond to this action", q.Side)
	case q.Type == payment.AskOTP && body.OTP == "":
		return p, invalidState(p, "waits for a one-time password: send it as otp")
	case q.Type != payment.AskOTP && body.OTP != "":
		return p, invalidState(p, "does not wait for a one-time password")
	}
	if err := intake.CheckText("otp", body.OTP, intake.MaxOTP).Err(); err != nil {
		return p, problemOf(err)
	}
	if slices.Contains(payment.OpenQuestions(p.Payment), *q) {
		if err := asks.Respond(r.Context(), h.Engine, p.Terms, *q, body.OTP, auth.Origin(r.Context())); err != nil {
			return p, engineProblem(r.Context(), err, "")
		}
		if p, err = h.find.byKey(r.Context(), p.key); err != nil {
			return p, err
		}
		q = payment.FindQuestion(p.Payment, body.ActionID)
	}
	if q == nil || q.Response == nil {
		return p, invalidState(p, "its flow no longer waits for this response")
	}
	return p, nil
}
