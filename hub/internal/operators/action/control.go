package action

import (
	"context"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// Control is a change to an interruptible action that has not ended.
type Control string

// The changes, named as in the engine's REST API.
const (
	Cancel  Control = "cancellation"
	Suspend Control = "suspension"
	Resume  Control = "resumption"
)

// checkEvery is how many targets an action runs on before it checks whether it was suspended or cancelled.
const checkEvery = 10

// Control cancels, suspends or resumes an action. It needs the permission to request one of that kind.
func (s *Service) Control(ctx context.Context, caller Caller, id string, control Control, reason string) error {
	found, err := s.Get(ctx, id)
	if err != nil {
		return err
	}
	if !s.kinds[found.Action.Kind].Interruptible {
		return NotFound("see GET /api/v1/actions/{id}", "action %s is not a batch operation", id)
	}
	if _, err := s.permitted(caller, found.Action.Kind); err != nil {
		return err
	}
	change := &contract.Intervention{By: caller.Name, At: s.Now().UTC().Truncate(time.Millisecond), Lifted: control == Resume}
	if change.Reason, err = CheckReason(reason); err != nil {
		return err
	}
	const hint = "see GET /v2/batch-operations/{batchOperationKey}"
	variable := contract.VarActionSuspension
	switch {
	case found.State.Final():
		return Conflict(hint, "the batch operation has ended")
	case control == Cancel:
		variable = contract.VarActionCancellation
	case found.Cancellation != nil:
		return Conflict(hint, "the batch operation is being cancelled")
	case control == Suspend && found.Suspended():
		return Conflict(hint, "the batch operation is already suspended")
	case control == Resume && !found.Suspended() && found.Result == nil: // With a result, an earlier resumption may have failed halfway.
		return Conflict(hint, "the batch operation is not suspended")
	}
	err = s.Engine.SetVariables(ctx, found.InstanceKey, map[string]any{variable: change})
	if IsGone(err) {
		return Conflict(hint, "the batch operation has ended")
	}
	if err != nil {
		return err
	}
	s.Log.Info("batch operation "+string(control), "id", id, "by", caller.Name)
	if control == Suspend {
		return nil
	}
	// The TTL covers a job that has seen the suspension but has not completed yet. A surplus message only runs the job again.
	_, err = s.Engine.PublishRemembered(ctx, sdk.Message{
		Name: contract.MessageOperatorContinue, CorrelationKey: id, ID: uuid.NewString(), TimeToLive: time.Hour,
	}, time.Hour)
	return err
}

// interruption returns the outcome with which an action stops before its next target, or "" if it continues.
func (s *Service) interruption(ctx context.Context, record contract.ActionRecord, done int) (contract.ActionOutcome, error) {
	if done%checkEvery != 0 {
		return "", nil
	}
	if done > 0 {
		latest, err := s.Get(ctx, record.Action.ID)
		if IsTransient(err) {
			return "", err
		}
		record = latest.ActionRecord // It is empty for an action that could not be recorded.
	}
	switch {
	case record.Cancellation != nil:
		return contract.ActionCancelled, nil
	case record.Suspended():
		return contract.ActionSuspended, nil
	}
	return "", nil
}
