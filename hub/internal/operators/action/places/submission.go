package places

import (
	"cmp"
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/submission"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/payment"
)

// SubmissionName names a submission in a request.
type SubmissionName struct {
	Reason string `json:"reason"`
	Tenant string `json:"-"`
	Rail   string `json:"-"`
	ID     string `json:"-"`
}

// QueueOf returns the queue of submissions of a rail. It also validates the id of a submission, which may be empty.
func (k *Kinds) QueueOf(ctx context.Context, n SubmissionName) (*submission.Queue, error) {
	if err := action.CheckTenant(ctx, n.Tenant); err != nil {
		return nil, err
	}
	queue := k.Submissions.Find(payment.Place{Tenant: n.Tenant, Rail: n.Rail})
	if queue == nil {
		return nil, action.NotFound("see payhub rail list",
			"tenant %q has no rail %q that takes submissions", action.Short(n.Tenant), action.Short(n.Rail))
	}
	if !action.Printable(n.ID, 64) {
		return nil, action.Invalid("the id must be printable text of at most 64 bytes")
	}
	return queue, nil
}

// SubmissionError turns the errors that an operator's request can cause into rejections.
func SubmissionError(err error) error {
	var conflict submission.Conflict
	switch {
	case errors.As(err, &conflict), errors.Is(err, submission.ErrNoFiles):
		return action.Conflict("see payhub submission show", "%v", err)
	case errors.Is(err, submission.ErrNotFound), errors.Is(err, submission.ErrNoSubmissions):
		return action.NotFound("see payhub submission list", "%v", err)
	case errors.Is(err, rail.ErrReaderUnavailable):
		return action.Unavailable("upload the file again when the rail's adapter responds", "%v", err)
	}
	return err
}

func planFor(n SubmissionName, s contract.SubmissionTarget) action.Plan {
	return action.Plan{Reason: n.Reason, Targets: []contract.ActionTarget{{Tenant: n.Tenant, Rail: n.Rail, Submission: &s}}}
}

// submissionEffect is the effect that the queue has described at the request. The queue itself rejects a decision or a response whose
// submission has changed since, in the same step that would apply it.
func submissionEffect(_ context.Context, a contract.OperatorAction) (action.Effect, error) {
	s := a.Targets[0].Submission
	e := action.Describe("%s", s.Effect)
	e.Attempts = []string{cmp.Or(s.ID, s.FileID)}
	return e, nil
}

type queueWrite func(context.Context, *submission.Queue, contract.OperatorAction, contract.SubmissionTarget) error

func (k *Kinds) onQueue(write queueWrite) action.RunFunc {
	return func(ctx context.Context, a contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
		queue := k.Submissions.Find(payment.Place{Tenant: t.Tenant, Rail: t.Rail})
		if queue == nil || t.Submission == nil {
			return action.Failed("tenant %s has no rail %q that takes submissions any more", t.Tenant, t.Rail), nil
		}
		err := write(ctx, queue, a, *t.Submission)
		if changed, ok := errors.AsType[*submission.EffectChangedError](err); ok {
			return action.Failed("%v", changed), nil
		}
		if errors.Is(err, rail.ErrReaderUnavailable) {
			err = action.Retry(err)
		}
		return action.Succeeded("%s", t.Submission.Effect), err
	}
}
