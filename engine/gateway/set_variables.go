package gateway

import (
	"context"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/engine/cluster"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/engine/record"
)

// SetVariables implements gatewaypb.GatewayServer.
func (s *Server) SetVariables(ctx context.Context, request *gatewaypb.SetVariablesRequest) (*gatewaypb.SetVariablesResponse, error) {
	variables, err := parseVariables(request.GetVariables())
	if err != nil {
		return nil, err
	}
	command := record.NewCommand(request.GetElementInstanceKey(), record.VariableDocumentUpdate, &record.VariableDocument{
		ScopeKey:  request.GetElementInstanceKey(),
		Local:     request.GetLocal(),
		Variables: variables,
		TenantID:  record.DefaultTenant,
	})
	if jobTypes, isLimited := ctx.Value(jobTypesKey{}).(string); isLimited {
		if command.Key, err = s.ownJob(ctx, request.GetElementInstanceKey(), jobTypes); err != nil {
			return nil, err
		}
	}
	command.OperationReference = request.GetOperationReference()
	answer, err := s.submitKeyed(ctx, command, "Expected to update variables for element with key '%d', but no such element was found")
	if err != nil {
		return nil, err
	}
	return &gatewaypb.SetVariablesResponse{Key: answer.Key}, nil
}

// ownJob returns the job of a task, if a worker of some job types may touch it.
func (s *Server) ownJob(ctx context.Context, task int64, jobTypes string) (job int64, err error) {
	ctx, cancel := context.WithTimeout(ctx, s.config.RequestTimeout)
	defer cancel()
	if _, unknown := s.router.PartitionForKey(task); unknown == nil {
		job, err = cluster.JobOfTask(ctx, s.router, task, jobTypes)
	}
	switch {
	case err != nil:
		return 0, technical(err)
	case job == 0:
		return 0, status.Error(codes.PermissionDenied, "a worker can set variables only on a task that waits for one of its job types")
	}
	return job, nil
}
