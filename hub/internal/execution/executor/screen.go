package executor

import (
	"context"
	"errors"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// Screen runs the screening hooks for one credit of a payment. The result has no outcome while a hook is running. It may be repeated.
type Screen func(ctx context.Context, p *payment.Payment, l *payment.Leg) (contract.Result, error)

// runScreening screens the customers that the flow's run of the hooks has not seen. All their reviews run at the same time.
func runScreening(ctx context.Context, d *delivery, legs []*payment.Leg) (Verdict, error) {
	if d.Screen == nil {
		return Verdict{}, errors.New("this executor cannot run screening hooks")
	}
	verdict, waitsFor := d.Screen.Legs(ctx, d.payment, legs)
	if waitsFor == "" {
		return d.again(payment.Report{Screening: verdict}), nil
	}
	return d.wait(nil, payment.PollBackoff(payment.DueAt(d.payment), d.Now), waitsFor), nil
}

// Legs screens some credits. It returns what to report, or else what to wait for.
func (screen Screen) Legs(ctx context.Context, p *payment.Payment, legs []*payment.Leg) (verdict payment.Screening, waitsFor string) {
	verdict.Allowed = map[string]string{}
	for _, l := range legs {
		result, err := screen(ctx, p, l)
		switch {
		case err != nil:
			waitsFor = "leg " + l.ID + " cannot be screened: " + err.Error()
		case result.Outcome == contract.Rejected:
			verdict.Rejection = payment.Rejection{Code: result.Code, Reason: shorten(result.Reason), Step: payment.StepFlow, ByHook: true}
			return verdict, ""
		case result.Outcome == contract.Done:
			verdict.Allowed[l.ID] = payment.Fingerprint(p, l)
		default:
			waitsFor = "waiting for the screening of leg " + l.ID
		}
	}
	if len(verdict.Allowed) > 0 {
		return verdict, ""
	}
	return verdict, waitsFor
}
