package gateway

import (
	"context"

	"github.com/payhub/payhub/engine/cluster"
	"github.com/payhub/payhub/engine/enginepb"
)

// Describe implements enginepb.EngineServer.
func (s *Server) Describe(ctx context.Context, request *enginepb.DescribeRequest) (*enginepb.DescribeResponse, error) {
	response := &enginepb.DescribeResponse{DataFormat: int32(dataFormat(s.router))}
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

// dataFormat returns the format whose commands every node can decode. A router outside a cluster may state it.
func dataFormat(router Router) int {
	if r, ok := router.(*cluster.Router); ok {
		return cluster.DataFormat(r)
	}
	if r, ok := router.(interface{ DataFormat() int }); ok {
		return r.DataFormat()
	}
	return 1
}
