package backoffice

import (
	"cmp"
	"net/http"

	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/action/instances"
)

// headerReason carries the reason of a batch operation, for which Camunda's request bodies have no field.
const headerReason = "X-Reason"

// StartBatchOperation starts an action with the permissions and approval of its kind, and returns its id. fingerprint identifies what
// the caller asked for, apart from the instances that matched, so that a repeat is recognized. An error is a *Problem.
func (a *API) StartBatchOperation(r *http.Request, b instances.BatchOperation, fingerprint []byte) (id string, err error) {
	if id, err = a.startBatchOperation(r, b, fingerprint); err != nil {
		return "", a.problem(r, err)
	}
	return id, nil
}

func (a *API) startBatchOperation(request *http.Request, b instances.BatchOperation, fingerprint []byte) (string, error) {
	r, err := a.enter(request, Repair)
	if err != nil {
		return "", err
	}
	if a.store == nil {
		return "", action.Unsupported("use a node that has one", "a batch operation needs the operations store")
	}
	caller := a.caller(r)
	if caller.ActionID, err = r.actionID(); err != nil {
		return "", err
	}
	caller.Fingerprint, b.Reason = fingerprint, cmp.Or(r.Header.Get(headerReason), "batch operation")
	return caller.ActionID, a.actions.Submit(r.Context(), caller, a.kinds.instances.InBatch(b))
}

// ControlBatchOperation cancels, suspends or resumes a batch operation. An error is a *Problem.
func (a *API) ControlBatchOperation(request *http.Request, id string, control action.Control) error {
	r, err := a.enter(request, Repair)
	if err == nil {
		err = a.actions.Control(r.Context(), a.caller(r), id, control, cmp.Or(r.Header.Get(headerReason), string(control)))
	}
	if err != nil {
		return a.problem(request, err)
	}
	return nil
}
