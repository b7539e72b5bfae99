package places

import (
	"context"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/submission"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/auth"
)

// Response is the request of [Kinds.UploadResponse].
type Response struct {
	SubmissionName
	Name    string `json:"name"`
	Content []byte `json:"content"`
}

// UploadResponse gives payouts the outcomes that a provider's file reports.
func (k *Kinds) UploadResponse() action.Kind[Response] {
	return action.Kind[Response]{
		Rules: action.Rules{
			Name: contract.ActionUploadResponse, Needs: auth.Money, Approval: action.UnderMakerChecker, Restore: action.WithItsPayment,
			Moves: action.Money,
		},
		Plan:   k.planResponse,
		Effect: submissionEffect,
		Run: k.onQueue(func(ctx context.Context, queue *submission.Queue, a contract.OperatorAction, s contract.SubmissionTarget) error {
			return queue.Upload(ctx, a.ID, s)
		}),
		Inputs: func(ctx context.Context, r Response) ([]string, error) {
			_, err := k.QueueOf(ctx, r.SubmissionName)
			if len(r.Content) > 0 {
				return nil, err
			}
			return []string{"name", "content"}, err
		},
	}
}

func (k *Kinds) planResponse(ctx context.Context, caller action.Caller, r Response) (action.Plan, error) {
	queue, err := k.QueueOf(ctx, r.SubmissionName)
	if err != nil {
		return action.Plan{}, err
	}
	if _, err := action.CheckReason(r.Reason); err != nil { // It is checked here too, before the file is stored.
		return action.Plan{}, err
	}
	hasName := r.Name != "" && action.Printable(r.Name, 256)
	if !hasName || len(r.Content) == 0 || len(r.Content) > rail.MaxFileSize {
		return action.Plan{}, action.Invalid(
			"name must be printable text of at most 256 bytes, and content a file of up to %d bytes in base64", rail.MaxFileSize)
	}
	target := contract.SubmissionTarget{File: r.Name}
	target.FileID, target.Effect, err = queue.Preview(ctx, rail.File{Name: r.Name, Content: r.Content}, !caller.DryRun)
	return planFor(r.SubmissionName, target), SubmissionError(err)
}
