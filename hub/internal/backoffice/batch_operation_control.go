package backoffice

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// BatchControl is a change to a batch operation that has not ended.
type BatchControl string

// The changes, named as in the engine's REST API.
const (
	CancelBatchOperation  BatchControl = "cancellation"
	SuspendBatchOperation BatchControl = "suspension"
	ResumeBatchOperation  BatchControl = "resumption"
)

// checkEvery is how many targets a batch operation acts on before it checks whether it was suspended or cancelled.
const checkEvery = 10

var batchKinds = []contract.ActionKind{contract.ActionCancel, contract.ActionRetry, contract.ActionMove, contract.ActionMigrate}

// ControlBatchOperation cancels, suspends or resumes a batch operation. It needs the permission to start one of that kind. An
// error is a *Problem.
func (a *API) ControlBatchOperation(r *http.Request, id string, control BatchControl) error {
	if err := a.controlBatchOperation(r, id, control); err != nil {
		return a.problem(r, err)
	}
	return nil
}

func (a *API) controlBatchOperation(request *http.Request, id string, control BatchControl) error {
	r, err := a.enter(request, Repair)
	if err != nil {
		return err
	}
	if a.engine == nil {
		_, err := noActions(r)
		return err
	}
	found, err := a.action(r.Context(), id)
	if err != nil {
		return err
	}
	if !slices.Contains(batchKinds, found.Action.Kind) {
		return refuse(http.StatusNotFound, "see GET /api/v1/actions/{id}", "action %s is not a batch operation", id)
	}
	if _, err := a.enter(request, permissionFor(found.Action.Kind)); err != nil {
		return err
	}
	change := &contract.Intervention{By: r.actor, At: a.now().UTC().Truncate(time.Millisecond), Lifted: control == ResumeBatchOperation}
	if change.Reason, err = because(cmp.Or(r.Header.Get(headerReason), string(control))); err != nil {
		return err
	}
	const see = "see GET /v2/batch-operations/{batchOperationKey}"
	variable := contract.VarActionSuspension
	switch {
	case found.State.Final():
		return refuse(http.StatusConflict, see, "the batch operation has ended")
	case control == CancelBatchOperation:
		variable = contract.VarActionCancellation
	case found.Cancellation != nil:
		return refuse(http.StatusConflict, see, "the batch operation is being cancelled")
	case control == SuspendBatchOperation && found.Suspended():
		return refuse(http.StatusConflict, see, "the batch operation is already suspended")
	case control == ResumeBatchOperation && !found.Suspended() && found.Result == nil: // with a result, an earlier resumption may have failed halfway
		return refuse(http.StatusConflict, see, "the batch operation is not suspended")
	}
	err = a.engine.SetVariables(r.Context(), found.InstanceKey, map[string]any{variable: change})
	if gone(err) {
		return refuse(http.StatusConflict, see, "the batch operation has ended")
	}
	if err != nil {
		return err
	}
	a.log.Info("batch operation "+string(control), "id", id, "by", r.actor)
	if control == SuspendBatchOperation {
		return nil
	}
	// The TTL covers a job that has seen the suspension but has not completed yet. A surplus message only runs the job again.
	_, err = a.engine.PublishRemembered(r.Context(), sdk.Message{
		Name: contract.MessageOperatorContinue, CorrelationKey: id, ID: uuid.NewString(), TimeToLive: time.Hour,
	}, time.Hour)
	return err
}

// interruption returns the outcome with which an action stops before its next target, or "" if it continues.
func (a *API) interruption(ctx context.Context, record contract.ActionRecord, acted int) (contract.ActionOutcome, error) {
	if acted%checkEvery != 0 || !slices.Contains(batchKinds, record.Action.Kind) {
		return "", nil
	}
	if acted > 0 {
		now, err := a.action(ctx, record.Action.ID)
		if passing(err) {
			return "", err
		}
		record = now.ActionRecord // empty for an action that could not be recorded
	}
	switch {
	case record.Cancellation != nil:
		return contract.ActionCancelled, nil
	case record.Suspended():
		return contract.ActionSuspended, nil
	}
	return "", nil
}
