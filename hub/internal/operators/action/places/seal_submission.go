package places

import (
	"context"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/submission"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/auth"
)

// SealSubmission sends the payouts that have gathered before their time.
func (k *Kinds) SealSubmission() action.Kind[SubmissionName] {
	return action.Kind[SubmissionName]{
		Rules: action.Rules{
			Name: contract.ActionSealSubmission, Needs: auth.Repair, Approval: action.IfListed, Restore: action.WithItsPayment,
			Moves: action.NoMoney,
		},
		Plan:   k.planSeal,
		Effect: submissionEffect,
		Run: k.onQueue(func(ctx context.Context, queue *submission.Queue, a contract.OperatorAction, s contract.SubmissionTarget) error {
			return queue.Seal(ctx, s.ID, a.By, a.ID)
		}),
	}
}

func (k *Kinds) planSeal(ctx context.Context, _ action.Caller, r SubmissionName) (action.Plan, error) {
	queue, err := k.QueueOf(ctx, r)
	if err != nil {
		return action.Plan{}, err
	}
	_, err = queue.Show(ctx, r.ID, 0, 0)
	const effect = "the payouts that have gathered are sealed now, and can no longer be cancelled"
	return planFor(r, contract.SubmissionTarget{ID: r.ID, Effect: effect}), SubmissionError(err)
}
