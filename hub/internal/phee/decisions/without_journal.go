package decisions

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/action/payments"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/phee/late"
	"github.com/payhub/payhub/internal/phee/observer"
)

// An instance has no journal if a client has started it at the engine for a flow that no tenant binds, or if a recovery has made it a
// tombstone. The engine forgets the first kind when it ends. The operations store still lists its doubt, so a decision must reach it.

// lacksJournal reports whether a decision is about an ended flow whose instance has no journal, or is gone.
func lacksJournal(a contract.OperatorAction, s payments.Subject) bool {
	return a.Operation == "" && (s.IsForgotten || s.View.Ended && len(s.View.Journal) == 0)
}

// planForgotten checks a decision against the store's record.
func planForgotten(t ops.Transfer, d payments.Decision) (contract.ActionDetails, error) {
	details := contract.ActionDetails{Decision: d.Decision, Reference: d.Reference}
	switch {
	case t.State != string(contract.InDoubt):
		return details, action.Conflict(onlyInDoubt, "the payment is %s", t.State)
	case d.Decision == contract.DecideResend:
		return details, payments.ErrNoResend
	}
	p, err := recorded(t)
	if err != nil {
		return details, err
	}
	return details, checkWithoutJournal(p, d.Decision)
}

// recorded returns the results that the store has of an ended payment.
func recorded(t ops.Transfer) (*observer.Payment, error) {
	if t.EndedAt == 0 || t.Payment != nil && t.Payment.Inferred == nil {
		return nil, action.Conflict("wait until the operations store has caught up", "the engine no longer has the payment")
	}
	p := &observer.Payment{Ended: true}
	steps := map[contract.Operation]*contract.Result{
		contract.OpHold: &p.Reported.Hold, contract.OpCredit: &p.Reported.Credit,
		contract.OpBook: &p.Reported.Book, contract.OpRelease: &p.Reported.Release,
	}
	for _, m := range t.Details.Movements {
		if step := steps[m.Operation]; step != nil {
			*step = m.Result
		}
	}
	return p, nil
}

func checkWithoutJournal(p *observer.Payment, d contract.Decision) error {
	if d == contract.DecideRetry {
		return action.Conflict("decide done or rejected", "the payment has no journal, so payhub cannot query it")
	}
	return checkContradiction(p, d)
}

func effectOnRecord() action.Effect {
	return action.Describe("only the payment's status changes: it has no journal, so payhub queries nothing and posts nothing; " +
		"first make the accounts agree with the decision, and book or release any hold")
}

// decideRecord stores a decision as a [late.Decision].
func (k decider) decideRecord(ctx context.Context, a contract.OperatorAction, s payments.Subject) (contract.ActionItem, error) {
	d := late.Decision{
		Instance:         a.Targets[0].Instance,
		OperatorDecision: contract.OperatorDecision{Decision: a.Decision, Reference: a.Reference, Reason: a.Reason, By: a.By},
	}
	p, err := k.recheck(ctx, d, s)
	if err != nil {
		return contract.ActionItem{}, err
	}
	once := sdk.Once{
		OnceKey: late.DecisionKey(d.Instance), BodyHash: []byte(d.Decision), ProcessID: flows.PaymentRecord,
		Variables: map[string]late.Decision{late.VarDecision: d},
	}
	_, created, err := k.engine.CreateOnce(ctx, once)
	if errors.Is(err, sdk.ErrKeyReused) {
		return action.Failed("the payment has been decided the other way"), nil
	}
	if err == nil && !created { // During an upgrade, a node of the last release may have exported the first record, and ignored it.
		once.Key += " " + a.ID
		_, _, err = k.engine.CreateOnce(ctx, once)
	}
	if err == nil && !s.IsForgotten {
		err = k.announce(ctx, p.Terms)
	}
	return action.Succeeded("the payment is recorded as %s", d.Apply(contract.Status{State: contract.InDoubt}).State), err
}

// recheck reads the payment again, because the action may have waited for approval.
func (k decider) recheck(ctx context.Context, d late.Decision, s payments.Subject) (*observer.Payment, error) {
	p := observer.Of(s.View)
	if s.IsForgotten {
		if k.store == nil {
			return nil, action.Retry(ops.ErrUnavailable)
		}
		t, err := payments.OfInstance(ctx, k.store, d.Instance)
		if errors.Is(err, ops.ErrUnavailable) {
			return nil, action.Retry(err)
		}
		if err != nil {
			return nil, err
		}
		// An earlier delivery of the job may have decided it.
		if state := contract.State(t.State); state.Final() && state != d.Apply(contract.Status{State: contract.InDoubt}).State {
			return nil, action.Conflict(onlyInDoubt, "the payment is %s by now", state)
		}
		if p, err = recorded(t); err != nil {
			return nil, err
		}
	} else if p.HoldOpen() {
		return nil, action.Conflict("wait for the check of its hold", "the payment has an open hold, and no journal for a decision")
	}
	return p, checkWithoutJournal(p, d.Decision)
}
