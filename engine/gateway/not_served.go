package gateway

import (
	"context"

	"github.com/payhub/payhub/engine/gatewaypb"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// later is the answer of an RPC that is part of the protocol but not built yet.
func later(rpc string) error {
	return status.Errorf(codes.Unimplemented, "%s is not available in this version of payhub; it comes in a later one", rpc)
}

// MigrateProcessInstance implements gatewaypb.GatewayServer; not available yet.
func (s *Server) MigrateProcessInstance(context.Context, *gatewaypb.MigrateProcessInstanceRequest) (*gatewaypb.MigrateProcessInstanceResponse, error) {
	return nil, later("MigrateProcessInstance")
}

// DeleteResource implements gatewaypb.GatewayServer; not available yet.
func (s *Server) DeleteResource(context.Context, *gatewaypb.DeleteResourceRequest) (*gatewaypb.DeleteResourceResponse, error) {
	return nil, later("DeleteResource")
}
