package late

import (
	"context"
	"encoding/json"
	"strconv"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// VarDecision is the only variable of an instance of payment-record that stores a [Decision].
const VarDecision = "decisionAboutPayment"

// Decision is an operator's decision about an ended payment that has no journal to take it.
type Decision struct {
	// Instance is the key of the payment's instance. Its id may not be unique, because a start at the engine has no idempotency key.
	Instance int64 `json:"processInstanceKey"`
	contract.OperatorDecision
}

// DecisionKey is the idempotency key of the decision about an instance, so that the first one counts.
func DecisionKey(instance int64) sdk.OnceKey {
	return sdk.OnceKey{Tenant: "operations", API: "payment.decision", Key: strconv.FormatInt(instance, 10)}
}

// DecisionIn reads the variables of a decision's instance. It returns the zero value for any others.
func DecisionIn(variables []byte) Decision {
	var v struct {
		Decision Decision `json:"decisionAboutPayment"`
	}
	_ = json.Unmarshal(variables, &v) // What cannot be read decides nothing.
	return v.Decision
}

// Apply returns the status after the decision, which ends only a doubt.
func (d Decision) Apply(given contract.Status) contract.Status {
	switch {
	case given.State != contract.InDoubt:
	case d.Decision == contract.DecideDone:
		return contract.Status{State: contract.Committed, Step: given.Step}
	case d.Decision == contract.DecideRejected:
		return contract.Status{State: contract.Aborted, Step: given.Step, Code: contract.CodeOther, Reason: contract.ReasonDecided}
	}
	return given
}

// afterDecision is Read by an operator's [Decision] alone.
func afterDecision(ctx context.Context, engine Engine, payment sdk.InstanceView, given contract.Status) (Outcome, error) {
	if given.State != contract.InDoubt || len(payment.Journal) > 0 {
		return Outcome{}, sdk.ErrNotFound
	}
	view, err := engine.Lookup(ctx, DecisionKey(payment.Key))
	if err != nil {
		return Outcome{}, err
	}
	return Outcome{Status: DecisionIn(view.Variables).Apply(given), Since: view.CreatedAt, SettledAt: view.CreatedAt}, nil
}
