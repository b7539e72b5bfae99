package places

import (
	"context"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/submission"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/auth"
)

// SubmissionDecision is the request of [Kinds.DecideSubmission].
type SubmissionDecision struct {
	SubmissionName
	Decision contract.Decision `json:"decision"`
}

// SubmissionDecisions are all that an operator can make.
var SubmissionDecisions = []contract.Decision{contract.DecideReceived, contract.DecideResend, contract.DecideDone, contract.DecideRejected}

// DecideSubmission decides all members of a submission that have no outcome.
func (k *Kinds) DecideSubmission() action.Kind[SubmissionDecision] {
	return action.Kind[SubmissionDecision]{
		Rules: action.Rules{
			Name: contract.ActionDecideSubmission, Needs: auth.Money, Approval: action.UnderMakerChecker, Restore: action.WithItsPayment,
			Moves: action.Money,
		},
		Plan:   k.planSubmissionDecision,
		Effect: submissionEffect,
		Run: k.onQueue(func(ctx context.Context, queue *submission.Queue, a contract.OperatorAction, s contract.SubmissionTarget) error {
			return queue.Decide(ctx, s.ID, submission.Decision{Decision: s.Decision, By: a.By, Action: a.ID, Reason: a.Reason, Version: s.Version})
		}),
	}
}

func (k *Kinds) planSubmissionDecision(ctx context.Context, _ action.Caller, r SubmissionDecision) (action.Plan, error) {
	queue, err := k.QueueOf(ctx, r.SubmissionName)
	if err != nil {
		return action.Plan{}, err
	}
	if !slices.Contains(SubmissionDecisions, r.Decision) {
		return action.Plan{}, action.Invalid("decision must be received, resend, done or rejected")
	}
	target := contract.SubmissionTarget{ID: r.ID, Decision: r.Decision}
	target.Effect, target.Version, err = queue.Check(ctx, r.ID, r.Decision)
	return planFor(r.SubmissionName, target), SubmissionError(err)
}
