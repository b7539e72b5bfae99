package gateway

import (
	"context"

	"github.com/payhub/payhub/engine/cluster"
	"github.com/payhub/payhub/engine/enginepb"
)

// Describe implements enginepb.EngineServer.
func (s *Server) Describe(ctx context.Context, request *enginepb.DescribeRequest) (*enginepb.DescribeResponse, error) {
	response := &enginepb.DescribeResponse{DataFormat: int32(s.router.DataFormat())}
	if request.GetJobTypes() {
		types, err := cluster.JobTypesInUse(ctx, s.router)
		if err != nil {
			return nil, technical(err)
		}
		response.JobTypes = &enginepb.JobTypesInUse{Types: types}
	}
	if len(request.GetBpmnProcessIds()) == 0 {
		return response, nil
	}
	ctx, cancel := context.WithTimeout(ctx, s.config.RequestTimeout)
	defer cancel()
	latest, err := cluster.LatestProcesses(ctx, s.router, deploymentPartition, request.GetBpmnProcessIds())
	if err != nil {
		return nil, technical(err)
	}
	for _, p := range latest {
		response.Processes = append(response.Processes, &enginepb.LatestProcess{
			BpmnProcessId: p.ID, Version: p.Version, ResourceName: p.ResourceName, Checksum: p.Checksum,
		})
	}
	return response, nil
}
