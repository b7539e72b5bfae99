package gateway

import (
	"context"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/engine/record"
)

// BroadcastSignal implements gatewaypb.GatewayServer. The signal goes to partition 1, which knows a deployment first. Success
// means that it is in that partition's log; the others get it from there.
func (s *Server) BroadcastSignal(ctx context.Context, request *gatewaypb.BroadcastSignalRequest) (*gatewaypb.BroadcastSignalResponse, error) {
	if err := checkTenant("BroadcastSignal", request.GetTenantId()); err != nil {
		return nil, err
	}
	variables, err := parseVariables(request.GetVariables())
	if err != nil {
		return nil, err
	}
	answer, err := s.submit(ctx, deploymentPartition, record.NewCommand(-1, record.SignalBroadcast, &record.Signal{
		SignalName: request.GetSignalName(), Variables: variables, TenantID: record.DefaultTenant,
	}))
	if err != nil {
		return nil, err
	}
	return &gatewaypb.BroadcastSignalResponse{Key: answer.Key, TenantId: record.DefaultTenant}, nil
}
