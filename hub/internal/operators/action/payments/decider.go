package payments

import (
	"context"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/ops"
)

// Decider has the three steps of an operator's decision about one payment.
type Decider interface {
	// Plan checks a request, and returns the details that its action stores.
	Plan(ctx context.Context, listed ops.Transfer, s Subject, d Decision) (contract.ActionDetails, error)
	// Effect describes what an action would do now.
	Effect(ctx context.Context, a contract.OperatorAction, s Subject) (action.Effect, error)
	// Record gives the decision to the payment. It is idempotent for an action.
	Record(ctx context.Context, a contract.OperatorAction, s Subject) (contract.ActionItem, error)
}

// Wrapper returns a Decider that decides some payments itself, and passes the others on to next.
type Wrapper func(next Decider, k *Kinds) Decider

func (k *Kinds) decider() Decider {
	if k.WrapDecider == nil {
		return signalDecider{k}
	}
	return k.WrapDecider(signalDecider{k}, k)
}

// signalDecider appends a decision to the journal, as a signal for the executor.
type signalDecider struct{ *Kinds }

func (k signalDecider) Plan(_ context.Context, _ ops.Transfer, s Subject, d Decision) (contract.ActionDetails, error) {
	if err := rejectUnadjustable(s.Payment); err != nil {
		return contract.ActionDetails{}, err
	}
	if d.Revise {
		return planRevision(s.Payment, d)
	}
	return planLegs(s.Payment, d)
}

func (k signalDecider) Effect(ctx context.Context, a contract.OperatorAction, s Subject) (action.Effect, error) {
	if err := rejectUnadjustable(s.Payment); err != nil {
		return action.Effect{}, err
	}
	if IsRevision(a) {
		return k.revisionEffect(a, s.Payment)
	}
	return k.effectOnLegs(ctx, a, s.Payment, k.hasIncident(ctx, s.View.Key))
}

func (k signalDecider) Record(ctx context.Context, a contract.OperatorAction, s Subject) (contract.ActionItem, error) {
	if err := rejectUnadjustable(s.Payment); err != nil {
		return contract.ActionItem{}, err
	}
	if IsRevision(a) {
		return k.revise(ctx, a, s)
	}
	return k.decideLegs(ctx, a, s.View, s.Payment)
}
