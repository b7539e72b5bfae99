package payments

import (
	"context"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// IsRevision reports whether a decision overturns the outcome of a final payment. From is then the state of that payment.
func IsRevision(a contract.OperatorAction) bool { return a.From != "" }

// ErrNotRevisable rejects the revision of a payment that has no operation which a decision can overturn.
var ErrNotRevisable = action.Conflict("correct the payment, or report its return",
	"only a rejection at a rail can be revised, or a success that an operator has decided and from which nothing has followed")

// revised returns the operation that a revision overturns. name may be empty.
func revised(p *payment.Payment, decision contract.Decision, name contract.Operation) (*payment.Operation, error) {
	switch o := payment.Revisable(p, decision); {
	case o != nil && o.Kind == payment.Collect && decision == contract.DecideRejected:
		return nil, action.Conflict("report its return, which opens a receivable for what is spent",
			"a collection cannot be revised to rejected, because its payee may have spent the money")
	case o != nil && (name == "" || name == OperationName(p, o)):
		return o, nil
	}
	return nil, ErrNotRevisable
}

func planRevision(p *payment.Payment, d Decision) (details contract.ActionDetails, err error) {
	o, err := revised(p, d.Decision, d.Operation)
	if err != nil {
		return details, err
	}
	return contract.ActionDetails{
		Decision: d.Decision, Operation: OperationName(p, o), Reference: d.Reference, From: string(p.Status().State),
	}, nil
}

func (k *Kinds) revisionEffect(a contract.OperatorAction, p *payment.Payment) (action.Effect, error) {
	o, err := revised(p, a.Decision, a.Operation)
	if err != nil {
		return action.Effect{}, err
	}
	e := k.effectOnOperation(a, p, o)
	follows := "the payment is then completed"
	if a.Decision == contract.DecideRejected {
		follows = "its postings are then reversed"
	}
	if !p.Flow.Ended {
		follows = "its flow is stopped, and " + follows
	}
	e.Warn(contract.EffectWarning{Code: "revision"}, "; callers have been told that it is %s, and %s", a.From, follows)
	return e, nil
}

func (k *Kinds) revise(ctx context.Context, a contract.OperatorAction, s Subject) (contract.ActionItem, error) {
	view, p := s.View, s.Payment
	name := payment.SignalDecision + a.ID
	recorded := action.Succeeded("the decision %s is in the payment's journal", a.Decision).Stating(contract.Fact{Code: "decision-recorded"})
	if slices.ContainsFunc(view.Journal, func(e sdk.JournalEntry) bool { return e.Name == name }) { // An earlier delivery appended it.
		return recorded, places.EndOverturnedFlow(ctx, k.Engine, journal.Read, view.Key)
	}
	o, err := revised(p, a.Decision, a.Operation)
	if err != nil || !a.Approval {
		return action.Failed("the payment has changed since the request, or the action has no approval"), nil
	}
	signal := payment.Signal{
		Reference: o.Reference, Revises: true,
		Decision: &payment.Decision{Decision: a.Decision, Reference: a.Reference, Reason: a.Reason, By: a.By},
	}
	_, _, err = k.Engine.AppendJournal(ctx, sdk.Append{Instance: view.Key, Name: name, Variables: signal, Unique: true, Signal: true})
	if err != nil {
		return recorded, err
	}
	return recorded, places.EndOverturnedFlow(ctx, k.Engine, journal.Read, view.Key)
}
