// Package decisions records an operator's decision about a payment without legs. A running flow gets it as a message, and one that has
// ended gets it in its journal. Without a journal, the decision is stored as an instance of its own.
package decisions

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/action/payments"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/internal/callback"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/phee/current"
	"github.com/payhub/payhub/internal/phee/observer"
)

// Wrap is a [payments.Wrapper].
func Wrap(next payments.Decider, k *payments.Kinds) payments.Decider {
	return decider{next: next, engine: k.Engine, store: k.Store}
}

type decider struct {
	next   payments.Decider
	engine action.Engine
	store  *ops.Store // may be nil
}

func (k decider) Plan(ctx context.Context, t ops.Transfer, s payments.Subject, d payments.Decision) (contract.ActionDetails, error) {
	switch {
	case s.Payment.Inferred == nil:
		return k.next.Plan(ctx, t, s, d)
	case d.Revise:
		return contract.ActionDetails{}, payments.ErrNotRevisable
	case s.IsForgotten:
		return planForgotten(t, d)
	}
	return plan(t, s.View, s.Payment.Status(), d)
}

func (k decider) Effect(ctx context.Context, a contract.OperatorAction, s payments.Subject) (action.Effect, error) {
	switch {
	case s.Payment.Inferred == nil:
		return k.next.Effect(ctx, a, s)
	case payments.IsRevision(a):
		return action.Effect{}, payments.ErrNotRevisable
	case lacksJournal(a, s):
		return effectOnRecord(), nil
	}
	return effect(a, s.View), nil
}

func (k decider) Record(ctx context.Context, a contract.OperatorAction, s payments.Subject) (contract.ActionItem, error) {
	switch {
	case s.Payment.Inferred == nil:
		return k.next.Record(ctx, a, s)
	case payments.IsRevision(a):
		return contract.ActionItem{}, payments.ErrNotRevisable
	case lacksJournal(a, s):
		return k.decideRecord(ctx, a, s)
	case isAboutEndedFlow(a, s.View):
		return k.decideEnded(ctx, a, s.View)
	}
	return k.publishDecision(ctx, a, a.Targets[0])
}

const onlyInDoubt = "only a payment that is IN_DOUBT needs a decision"

// plan checks a decision. now is the payment's status by its own flow.
func plan(t ops.Transfer, view sdk.InstanceView, now contract.Status, d payments.Decision) (details contract.ActionDetails, err error) {
	details = contract.ActionDetails{Decision: d.Decision, Reference: d.Reference}
	switch {
	case d.Decision == contract.DecideResend:
		return details, payments.ErrNoResend
	case d.Operation != "" && !slices.Contains(contract.Operations(), d.Operation):
		return details, action.Invalid("operation must be one of %v", contract.Operations())
	case t.Late != nil && t.State != string(contract.InDoubt):
		return details, action.Conflict(onlyInDoubt, "the payment is %s", t.State)
	case t.Late != nil && t.Reason != now.Reason: // They are equal if the message was dismissed.
		return details, action.Conflict("resolve the message: POST /api/v1/inbox/"+t.Late.InboundKey+"/compensate, refund or dismiss",
			"%s", t.Reason)
	case now.State != contract.InDoubt:
		return details, action.Conflict(onlyInDoubt, "the payment is %s", now.State)
	case view.Ended && len(view.Journal) > 0:
		return details, checkContradiction(observer.Of(view), d.Decision)
	case view.Ended && !observer.Of(view).HoldOpen():
		return details, checkWithoutJournal(observer.Of(view), d.Decision)
	case view.Ended: // The check of its hold ends the doubt.
		return details, action.Conflict("settle it in the account systems, using the idempotency keys of its movements",
			"the payment stays in doubt: its flow has ended and cannot accept a decision")
	case view.Stuck:
		return details, action.Conflict("fix the cause, then retry the payment",
			"the payment is blocked by an incident and is not waiting for a decision")
	}
	details.Operation = cmp.Or(d.Operation, contract.Operation(now.Step))
	return details, nil
}

func checkContradiction(p *observer.Payment, d contract.Decision) error {
	if fact := p.Contradiction(d); fact != "" {
		return action.Conflict("make the accounts agree with it, then decide the other way", "the decision cannot be %s: %s", d, fact)
	}
	return nil
}

// isAboutEndedFlow relies on the rule that only a decision about an ended payment names no operation.
func isAboutEndedFlow(a contract.OperatorAction, view sdk.InstanceView) bool {
	return a.Operation == "" && view.Ended
}

func effect(a contract.OperatorAction, view sdk.InstanceView) action.Effect {
	switch {
	case a.Variables != nil:
		return action.Describe("the flow continues with the variables")
	case isAboutEndedFlow(a, view):
		return action.Describe("%s", endedEffect[a.Decision])
	}
	e := action.Describe(decisionEffects[a.Decision], a.Operation)
	e.Attempts = []string{contract.Key(a.Targets[0].TransactionID, a.Operation)}
	return e
}

// decisionEffects say what a decision about an operation does.
var decisionEffects = map[contract.Decision]string{
	contract.DecideDone:     "the payment continues as if its account system had confirmed the %s",
	contract.DecideRejected: "the payment continues as if its account system had rejected the %s",
	contract.DecideRetry:    "the account system is queried again now for the %s",
}

// endedEffect says what a decision about a payment whose flow has ended does.
var endedEffect = map[contract.Decision]string{
	contract.DecideDone:     "the payee counts as paid, unless its account system or the scheme reports otherwise; an open hold is booked",
	contract.DecideRejected: "the payee counts as not paid, unless its account system or the scheme reports otherwise; an open hold is released",
	contract.DecideRetry:    "the hold check queries the account systems again now",
}

// decideEnded writes a decision into the journal of a payment whose flow has ended, and wakes the check of its hold if one waits.
func (k decider) decideEnded(
	ctx context.Context, a contract.OperatorAction, view sdk.InstanceView,
) (contract.ActionItem, error) {
	p := observer.Of(view)
	if fact := p.Contradiction(a.Decision); fact != "" { // the flow may have gone on while the action waited for approval
		return action.Failed("the decision cannot be %s: %s", a.Decision, fact), nil
	}
	terms := p.Terms
	decision := contract.OperatorDecision{Decision: a.Decision, Reference: a.Reference, Reason: a.Reason, By: a.By}
	if decision.Decision != contract.DecideRetry {
		_, _, err := k.engine.AppendJournal(ctx,
			sdk.Append{Instance: view.Key, Name: observer.EntryDecision + a.ID, Variables: decision, Unique: true})
		if err == nil {
			err = current.Record(ctx, k.engine, view.Key)
		}
		if err == nil {
			err = k.announce(ctx, terms)
		}
		if err != nil {
			return contract.ActionItem{}, err
		}
	}
	decision.Decision = contract.DecideRetry // the check reads the decision from the journal
	_, err := k.engine.PublishRemembered(ctx, sdk.Message{
		Name: contract.MessageOperatorDecision, CorrelationKey: contract.Key(terms.TransactionID, contract.OpRelease), ID: a.ID,
		Variables: contract.OperatorMessage{Operator: decision},
	}, decisionMemory)
	return action.Succeeded("%s", endedEffect[a.Decision]), err
}

// announce lets a payment's batch and its caller know that its status may have changed.
func (k decider) announce(ctx context.Context, t observer.Terms) error {
	ended := contract.EndedPayment{
		TransactionID: t.TransactionID, Tenant: t.Tenant, PayeeTenant: t.PayeeTenant, CorrelationID: t.CorrelationID,
	}
	if err := batch.RecordChange(ctx, k.engine, ended); err != nil {
		return err
	}
	return callback.Again(ctx, k.engine, ended, contract.ChangeDecision)
}

// decisionTime is how long a decision is offered to a flow that asks its account system just then, and memory how long it is
// remembered who got it.
const (
	decisionTime   = 5 * time.Second
	decisionMemory = 24 * time.Hour
)

// recoveries are the variables by which flows of Payment Hub EE are told what a person decided.
var recoveries = map[contract.Decision]map[string]any{
	contract.DecideDone:     {"transferState": "COMMITTED", "transferFailed": false},
	contract.DecideRejected: {"transferFailed": true},
	contract.DecideRetry:    {},
}

// publishDecision gives a decision to a flow that waits for it: one of our own, or one of Payment Hub EE, which may want variables.
func (k decider) publishDecision(
	ctx context.Context, a contract.OperatorAction, t contract.ActionTarget,
) (item contract.ActionItem, err error) {
	messages := []sdk.Message{
		{
			Name: contract.MessageOperatorDecision, CorrelationKey: contract.Key(t.TransactionID, a.Operation), ID: a.ID,
			Variables: contract.OperatorMessage{Operator: contract.OperatorDecision{
				Decision: a.Decision, Reference: a.Reference, Reason: a.Reason, By: a.By,
			}},
		},
		{Name: contract.MessageManualRecovery, CorrelationKey: t.TransactionID, ID: a.ID, Variables: recoveries[a.Decision]},
	}
	what := fmt.Sprintf("%s is %s", a.Operation, a.Decision)
	if a.Variables != nil {
		messages, what = messages[1:], "it has the variables"
		messages[0].Variables = a.Variables
	}
	item = action.Gone(action.Failed("the payment is not waiting for a decision"))
	err = action.Poll(ctx, decisionTime, func(ctx context.Context) (bool, error) {
		for _, m := range messages {
			o, err := k.engine.PublishRemembered(ctx, m, decisionMemory)
			if err != nil {
				return false, err
			}
			if len(o.Instances) > 0 {
				item = action.Succeeded("the payment continues: %s", what)
				return true, nil
			}
		}
		return false, nil
	})
	return item, err
}
