package guard

import (
	"context"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/engine/gateway"
	pb "github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/auth"
)

// Engine is the gateway as /v2 calls it, with the checks of the gRPC interceptors. A call that it does not list is unimplemented.
type Engine struct {
	pb.UnimplementedGatewayServer
	enginepb.UnimplementedEngineServer
	guard *Guard
	inner *gateway.Server
}

// Engine guards a gateway for the handlers behind [Guard.HTTP].
func (g *Guard) Engine(inner *gateway.Server) *Engine { return &Engine{guard: g, inner: inner} }

var errUnguarded = status.Error(codes.Unauthenticated, "the request was not authenticated")

func guarded[Q, R any](ctx context.Context, e *Engine, method string, request Q, rpc func(context.Context, Q) (R, error)) (R, error) {
	var response R
	access, ok := auth.FromContext(ctx)
	if !ok {
		return response, errUnguarded
	}
	_, err := e.guard.call(ctx, access.Subject, method, request, func(ctx context.Context, _ any) (_ any, err error) {
		response, err = rpc(ctx, request)
		return nil, err
	})
	return response, err
}

// activateAdHoc names the one command of /v2 that has no RPC.
const activateAdHoc = "/v2/ActivateAdHocElements"

// ActivateAdHocElements implements rest.AdHocCommands.
func (e *Engine) ActivateAdHocElements(ctx context.Context, key int64, elements []*pb.JobResultActivateElement, cancelRemaining bool) error {
	request := &pb.CompleteJobRequest{JobKey: key, Result: &pb.JobResult{ActivateElements: elements, IsCancelRemainingInstances: &cancelRemaining}}
	_, err := guarded(ctx, e, activateAdHoc, request, func(ctx context.Context, _ *pb.CompleteJobRequest) (any, error) {
		return nil, e.inner.ActivateAdHocElements(ctx, key, elements, cancelRemaining)
	})
	return err
}

// ActivateJobs implements gatewaypb.GatewayServer.
func (e *Engine) ActivateJobs(r *pb.ActivateJobsRequest, stream grpc.ServerStreamingServer[pb.ActivateJobsResponse]) error {
	_, err := guarded(stream.Context(), e, pb.Gateway_ActivateJobs_FullMethodName, r, func(context.Context, *pb.ActivateJobsRequest) (any, error) {
		return nil, e.inner.ActivateJobs(r, stream)
	})
	return err
}

// PublishWithOutcome implements enginepb.EngineServer.
func (e *Engine) PublishWithOutcome(ctx context.Context, r *enginepb.PublishWithOutcomeRequest) (*enginepb.PublishWithOutcomeResponse, error) {
	return guarded(ctx, e, enginepb.Engine_PublishWithOutcome_FullMethodName, r, e.inner.PublishWithOutcome)
}

// BroadcastSignal implements gatewaypb.GatewayServer.
func (e *Engine) BroadcastSignal(ctx context.Context, r *pb.BroadcastSignalRequest) (*pb.BroadcastSignalResponse, error) {
	return guarded(ctx, e, pb.Gateway_BroadcastSignal_FullMethodName, r, e.inner.BroadcastSignal)
}

// CancelProcessInstance implements gatewaypb.GatewayServer.
func (e *Engine) CancelProcessInstance(ctx context.Context, r *pb.CancelProcessInstanceRequest) (*pb.CancelProcessInstanceResponse, error) {
	return guarded(ctx, e, pb.Gateway_CancelProcessInstance_FullMethodName, r, e.inner.CancelProcessInstance)
}

// CompleteJob implements gatewaypb.GatewayServer.
func (e *Engine) CompleteJob(ctx context.Context, r *pb.CompleteJobRequest) (*pb.CompleteJobResponse, error) {
	return guarded(ctx, e, pb.Gateway_CompleteJob_FullMethodName, r, e.inner.CompleteJob)
}

// CreateProcessInstance implements gatewaypb.GatewayServer.
func (e *Engine) CreateProcessInstance(ctx context.Context, r *pb.CreateProcessInstanceRequest) (*pb.CreateProcessInstanceResponse, error) {
	return guarded(ctx, e, pb.Gateway_CreateProcessInstance_FullMethodName, r, e.inner.CreateProcessInstance)
}

// CreateProcessInstanceWithResult implements gatewaypb.GatewayServer.
func (e *Engine) CreateProcessInstanceWithResult(ctx context.Context, r *pb.CreateProcessInstanceWithResultRequest) (*pb.CreateProcessInstanceWithResultResponse, error) {
	return guarded(ctx, e, pb.Gateway_CreateProcessInstanceWithResult_FullMethodName, r, e.inner.CreateProcessInstanceWithResult)
}

// DeleteResource implements gatewaypb.GatewayServer.
func (e *Engine) DeleteResource(ctx context.Context, r *pb.DeleteResourceRequest) (*pb.DeleteResourceResponse, error) {
	return guarded(ctx, e, pb.Gateway_DeleteResource_FullMethodName, r, e.inner.DeleteResource)
}

// DeployResource implements gatewaypb.GatewayServer.
func (e *Engine) DeployResource(ctx context.Context, r *pb.DeployResourceRequest) (*pb.DeployResourceResponse, error) {
	return guarded(ctx, e, pb.Gateway_DeployResource_FullMethodName, r, e.inner.DeployResource)
}

// EvaluateConditional implements gatewaypb.GatewayServer.
func (e *Engine) EvaluateConditional(ctx context.Context, r *pb.EvaluateConditionalRequest) (*pb.EvaluateConditionalResponse, error) {
	return guarded(ctx, e, pb.Gateway_EvaluateConditional_FullMethodName, r, e.inner.EvaluateConditional)
}

// EvaluateDecision implements gatewaypb.GatewayServer.
func (e *Engine) EvaluateDecision(ctx context.Context, r *pb.EvaluateDecisionRequest) (*pb.EvaluateDecisionResponse, error) {
	return guarded(ctx, e, pb.Gateway_EvaluateDecision_FullMethodName, r, e.inner.EvaluateDecision)
}

// FailJob implements gatewaypb.GatewayServer.
func (e *Engine) FailJob(ctx context.Context, r *pb.FailJobRequest) (*pb.FailJobResponse, error) {
	return guarded(ctx, e, pb.Gateway_FailJob_FullMethodName, r, e.inner.FailJob)
}

// MigrateProcessInstance implements gatewaypb.GatewayServer.
func (e *Engine) MigrateProcessInstance(ctx context.Context, r *pb.MigrateProcessInstanceRequest) (*pb.MigrateProcessInstanceResponse, error) {
	return guarded(ctx, e, pb.Gateway_MigrateProcessInstance_FullMethodName, r, e.inner.MigrateProcessInstance)
}

// ModifyProcessInstance implements gatewaypb.GatewayServer.
func (e *Engine) ModifyProcessInstance(ctx context.Context, r *pb.ModifyProcessInstanceRequest) (*pb.ModifyProcessInstanceResponse, error) {
	return guarded(ctx, e, pb.Gateway_ModifyProcessInstance_FullMethodName, r, e.inner.ModifyProcessInstance)
}

// PublishMessage implements gatewaypb.GatewayServer.
func (e *Engine) PublishMessage(ctx context.Context, r *pb.PublishMessageRequest) (*pb.PublishMessageResponse, error) {
	return guarded(ctx, e, pb.Gateway_PublishMessage_FullMethodName, r, e.inner.PublishMessage)
}

// ResolveIncident implements gatewaypb.GatewayServer.
func (e *Engine) ResolveIncident(ctx context.Context, r *pb.ResolveIncidentRequest) (*pb.ResolveIncidentResponse, error) {
	return guarded(ctx, e, pb.Gateway_ResolveIncident_FullMethodName, r, e.inner.ResolveIncident)
}

// SetVariables implements gatewaypb.GatewayServer.
func (e *Engine) SetVariables(ctx context.Context, r *pb.SetVariablesRequest) (*pb.SetVariablesResponse, error) {
	return guarded(ctx, e, pb.Gateway_SetVariables_FullMethodName, r, e.inner.SetVariables)
}

// ThrowError implements gatewaypb.GatewayServer.
func (e *Engine) ThrowError(ctx context.Context, r *pb.ThrowErrorRequest) (*pb.ThrowErrorResponse, error) {
	return guarded(ctx, e, pb.Gateway_ThrowError_FullMethodName, r, e.inner.ThrowError)
}

// Topology implements gatewaypb.GatewayServer.
func (e *Engine) Topology(ctx context.Context, r *pb.TopologyRequest) (*pb.TopologyResponse, error) {
	return guarded(ctx, e, pb.Gateway_Topology_FullMethodName, r, e.inner.Topology)
}

// UpdateJobRetries implements gatewaypb.GatewayServer.
func (e *Engine) UpdateJobRetries(ctx context.Context, r *pb.UpdateJobRetriesRequest) (*pb.UpdateJobRetriesResponse, error) {
	return guarded(ctx, e, pb.Gateway_UpdateJobRetries_FullMethodName, r, e.inner.UpdateJobRetries)
}

// UpdateJobTimeout implements gatewaypb.GatewayServer.
func (e *Engine) UpdateJobTimeout(ctx context.Context, r *pb.UpdateJobTimeoutRequest) (*pb.UpdateJobTimeoutResponse, error) {
	return guarded(ctx, e, pb.Gateway_UpdateJobTimeout_FullMethodName, r, e.inner.UpdateJobTimeout)
}
