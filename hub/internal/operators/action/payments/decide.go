package payments

import (
	"context"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment/journal"
)

// Decision is the request of [Kinds.Decide].
type Decision struct {
	Reason   string            `json:"reason"`
	Payment  string            `json:"-"`
	Decision contract.Decision `json:"decision"`
	// Operation is empty for the one that the payment's status names.
	Operation contract.Operation `json:"operation"`
	Reference string             `json:"reference"`
	// Revise is for a final payment that its rail's statement contradicts.
	Revise bool `json:"revise"`
}

// Decide records what became of an operation whose outcome is unknown.
func (k *Kinds) Decide() action.Kind[Decision] {
	return action.Kind[Decision]{
		Rules: action.Rules{
			Name: contract.ActionDecide, Needs: auth.Money, Approval: action.IfListed, Restore: action.WithItsPayment, Moves: action.Money,
		},
		Plan:   k.planDecision,
		Effect: k.decisionEffect,
		Run:    k.decide,
	}
}

// Decisions are all that an operator can make.
var Decisions = []contract.Decision{contract.DecideDone, contract.DecideRejected, contract.DecideRetry, contract.DecideResend}

func (k *Kinds) planDecision(ctx context.Context, _ action.Caller, d Decision) (plan action.Plan, err error) {
	switch {
	case !slices.Contains(Decisions, d.Decision):
		return plan, action.Invalid("decision must be one of %v", Decisions)
	case !action.Printable(string(d.Operation), 128):
		return plan, action.Invalid("operation must be printable text of at most 128 bytes")
	case !action.Printable(d.Reference, 128):
		return plan, action.Invalid("reference must be printable text of at most 128 bytes")
	}
	t, err := Find(ctx, k.Store, d.Payment)
	if err != nil {
		return plan, err
	}
	subject, err := LookUp(ctx, k.Engine, t.InstanceKey)
	if err != nil {
		return plan, err
	}
	plan = action.Plan{Reason: d.Reason, Targets: []contract.ActionTarget{{TransactionID: t.TransactionID, Instance: t.InstanceKey}}}
	plan.Approval = d.Revise
	plan.Details, err = k.decider().Plan(ctx, t, subject, d)
	return plan, err
}

// subjectOf returns what a decision is about. It has no instance if the action is only a message for a flow.
func (k *Kinds) subjectOf(ctx context.Context, a contract.OperatorAction, t contract.ActionTarget) (Subject, error) {
	if a.Variables != nil || t.Instance == 0 {
		return Subject{Payment: journal.Read(sdk.InstanceView{})}, nil
	}
	return LookUp(ctx, k.Engine, t.Instance)
}

func (k *Kinds) decisionEffect(ctx context.Context, a contract.OperatorAction) (action.Effect, error) {
	subject, err := k.subjectOf(ctx, a, a.Targets[0])
	if err != nil {
		return action.Effect{}, err
	}
	return k.decider().Effect(ctx, a, subject)
}

// hasIncident returns false if the store cannot tell, because a decision must be possible while the store is down.
func (k *Kinds) hasIncident(ctx context.Context, instance int64) bool {
	if k.Store == nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	t, err := OfInstance(ctx, k.Store, instance)
	return err == nil && t.HasIncident
}

func (k *Kinds) decide(ctx context.Context, a contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	subject, err := k.subjectOf(ctx, a, t)
	if err != nil {
		return contract.ActionItem{}, err
	}
	return k.decider().Record(ctx, a, subject)
}
