package executor

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// OutcomeForCaller returns what a called flow tells its caller after a step. It is nil while the flow has further steps. current is the
// value that the flow's variable has so far.
func (v Verdict) OutcomeForCaller(current json.RawMessage) *contract.PaymentOutcome {
	p := v.payment
	if p == nil || v.Wait != nil || !mayReplace(current) {
		return nil
	}
	status := p.Status()
	if v.Rejection == nil && !status.State.Final() {
		return nil
	}
	isSuspense := func(l payment.Leg) bool { return l.Role == payment.RoleSuspense && l.Side == payment.Credit }
	outcome := &contract.PaymentOutcome{State: status.State, Void: payment.IsVoid(p), InSuspense: slices.ContainsFunc(p.Legs, isSuspense)}
	if failure := cmp.Or(p.Failure, v.Rejection); failure != nil && status.State != contract.Committed {
		outcome.Failure = &contract.PaymentFailure{Code: cmp.Or(failure.Code, contract.CodeOther), Reason: failure.Reason}
	}
	return outcome
}

// mayReplace reports whether a flow's variable paymentOutcome is unset, or was set by an earlier step. A flow may have had a variable of
// that name before the hub gave it a meaning, and keeps it.
func mayReplace(current json.RawMessage) bool {
	if len(current) == 0 || string(current) == "null" {
		return true
	}
	var earlier struct {
		contract.PaymentOutcome
		Void *bool `json:"void"`
	}
	decoder := json.NewDecoder(bytes.NewReader(current))
	decoder.DisallowUnknownFields()
	return decoder.Decode(&earlier) == nil && earlier.Void != nil
}
