// Package enginebatch runs the batch operations of the engine's REST API as operators' actions.
package enginebatch

import (
	"errors"
	"net/http"
	"sync/atomic"

	"github.com/payhub/payhub/engine/gateway/rest"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/action/instances"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

var batchKinds = map[string]contract.ActionKind{
	rest.CancelBatch: contract.ActionCancel, rest.ResolveBatch: contract.ActionRetry,
	rest.MigrateBatch: contract.ActionMigrate, rest.ModifyBatch: contract.ActionMove,
}

var problemCodes = map[int]codes.Code{
	http.StatusBadRequest: codes.InvalidArgument, http.StatusForbidden: codes.PermissionDenied, http.StatusNotFound: codes.NotFound,
	http.StatusConflict: codes.FailedPrecondition, http.StatusNotImplemented: codes.Unimplemented,
}

var errNoBatches = status.Error(codes.Unimplemented, "batch operations need a node with the role hub")

// Operations serves the batch operations once a hub has stored its API.
type Operations struct {
	API atomic.Pointer[backoffice.API]
}

// Start hands a batch operation of the REST API to the operations API, which checks permissions and approval.
func (o *Operations) Start(r *http.Request, b rest.BatchRequest) (string, error) {
	if o.API.Load() == nil {
		return "", errNoBatches
	}
	id, err := o.API.Load().StartBatchOperation(r, instances.BatchOperation{
		Kind: batchKinds[b.Type], Instances: b.Instances, Target: b.Target, Elements: b.Elements,
	}, append([]byte(b.Type), b.Body...))
	return id, batchStatus(err)
}

// Control hands the cancellation, suspension or resumption of a batch operation to the operations API.
func (o *Operations) Control(r *http.Request, key, control string) error {
	if o.API.Load() == nil {
		return errNoBatches
	}
	return batchStatus(o.API.Load().ControlBatchOperation(r, key, action.Control(control)))
}

func batchStatus(err error) error {
	var p *backoffice.Problem
	if !errors.As(err, &p) {
		return err
	}
	code, known := problemCodes[p.Status()]
	if !known {
		code = codes.Aborted // the action may have been recorded, so clients must not simply repeat the request
	}
	return status.Errorf(code, "%s (%s)", p.What, p.Cure)
}
