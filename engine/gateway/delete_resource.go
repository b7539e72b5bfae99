package gateway

import (
	"context"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/engine/record"
)

// DeleteResource implements gatewaypb.GatewayServer. Every other partition first checks for running instances; then the
// deployment partition checks, deletes and distributes the deletion.
func (s *Server) DeleteResource(ctx context.Context, request *gatewaypb.DeleteResourceRequest) (*gatewaypb.DeleteResourceResponse, error) {
	command := record.NewCommand(-1, record.ResourceDeletionDelete, &record.ResourceDeletion{
		ResourceKey: request.GetResourceKey(), TenantID: record.DefaultTenant,
	})
	command.OperationReference = request.GetOperationReference()
	for _, partition := range s.router.PartitionIDs() {
		if partition == deploymentPartition {
			continue
		}
		if _, err := s.submit(ctx, partition, command); err != nil {
			return nil, err
		}
	}
	if _, err := s.submit(ctx, deploymentPartition, command); err != nil {
		return nil, err
	}
	return &gatewaypb.DeleteResourceResponse{}, nil
}
