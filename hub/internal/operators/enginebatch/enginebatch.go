package enginebatch

import (
	"errors"
	"net/http"

	"github.com/payhub/payhub/engine/gateway/rest"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/action/instances"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

var batchKinds = map[string]contract.ActionKind{
	rest.CancelBatch: contract.ActionCancel, rest.ResolveBatch: contract.ActionRetry, rest.MigrateBatch: contract.ActionMigrate, rest.ModifyBatch: contract.ActionMove,
}

var problemCodes = map[int]codes.Code{
	http.StatusBadRequest: codes.InvalidArgument, http.StatusForbidden: codes.PermissionDenied, http.StatusNotFound: codes.NotFound,
	http.StatusConflict: codes.FailedPrecondition, http.StatusNotImplemented: codes.Unimplemented,
}

var errNoBatches = status.Error(codes.Unimplemented, "batch operations need a node with the role hub")

// startBatch hands a batch operation of the REST API to the operations API, which checks permissions and approval.
func (g *ownGateway) startBatch(r *http.Request, b rest.BatchRequest) (string, error) {
	if g.operations.Load() == nil {
		return "", errNoBatches
	}
	id, err := g.operations.Load().StartBatchOperation(r, instances.BatchOperation{
		Kind: batchKinds[b.Type], Instances: b.Instances, Target: b.Target, Elements: b.Elements,
	}, append([]byte(b.Type), b.Body...))
	return id, batchStatus(err)
}

// controlBatch hands the cancellation, suspension or resumption of a batch operation to the operations API.
func (g *ownGateway) controlBatch(r *http.Request, key, control string) error {
	if g.operations.Load() == nil {
		return errNoBatches
	}
	return batchStatus(g.operations.Load().ControlBatchOperation(r, key, action.Control(control)))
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
