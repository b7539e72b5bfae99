package server

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/engine/gateway/rest"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/operations"
)

var batchKinds = map[string]contract.ActionKind{
	rest.CancelBatch: contract.ActionCancel, rest.ResolveBatch: contract.ActionRetry, rest.MigrateBatch: contract.ActionMigrate, rest.ModifyBatch: contract.ActionMove,
}

var problemCodes = map[int]codes.Code{
	http.StatusBadRequest: codes.InvalidArgument, http.StatusForbidden: codes.PermissionDenied, http.StatusNotFound: codes.NotFound,
	http.StatusConflict: codes.FailedPrecondition, http.StatusNotImplemented: codes.Unimplemented,
}

// startBatch hands a batch operation of the REST API to the operations API, which checks permissions and approval.
func (n *node) startBatch(r *http.Request, b rest.BatchRequest) (string, error) {
	if n.actions == nil {
		return "", status.Error(codes.Unimplemented, "batch operations need a node with the role hub")
	}
	id, err := n.actions.StartBatchOperation(r, operations.BatchOperation{
		Kind: batchKinds[b.Type], Instances: b.Instances, Target: b.Target, Elements: b.Elements, Request: append([]byte(b.Type), b.Body...),
	})
	var p *operations.Problem
	if !errors.As(err, &p) {
		return id, err
	}
	code, known := problemCodes[p.Status()]
	if !known {
		code = codes.Aborted // the action may have been recorded, so clients must not simply repeat the request
	}
	return "", status.Errorf(code, "%s (%s)", p.What, p.Cure)
}

// Migrate implements operations.Migrator.
func (o operator) Migrate(ctx context.Context, instance, definition int64, elements map[string]string) error {
	_, err := o.Gateway().MigrateProcessInstance(ctx, MigrationRequest(instance, definition, elements))
	return err
}

// MigrationRequest maps elements, source to target, in a stable order.
func MigrationRequest(instance, definition int64, elements map[string]string) *gatewaypb.MigrateProcessInstanceRequest {
	plan := &gatewaypb.MigrateProcessInstanceRequest_MigrationPlan{TargetProcessDefinitionKey: definition}
	for _, source := range slices.Sorted(maps.Keys(elements)) {
		plan.MappingInstructions = append(plan.MappingInstructions,
			&gatewaypb.MigrateProcessInstanceRequest_MappingInstruction{SourceElementId: source, TargetElementId: elements[source]})
	}
	return &gatewaypb.MigrateProcessInstanceRequest{ProcessInstanceKey: instance, MigrationPlan: plan}
}
