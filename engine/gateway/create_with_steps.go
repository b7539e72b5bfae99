package gateway

import (
	"context"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/engine/record"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// CreateWithSteps implements enginepb.EngineServer.
func (s *Server) CreateWithSteps(ctx context.Context, request *enginepb.CreateOnceRequest) (*enginepb.CreateOnceResponse, error) {
	steps := request.GetJournal().GetRules().GetSteps()
	if steps.GetJobTypePrefix() == "" || steps.GetSettlementProcessId() == "" {
		return nil, status.Error(codes.InvalidArgument, "journal.rules.steps needs job_type_prefix and settlement_process_id")
	}
	if request.GetProcessDefinitionKey() > 0 {
		return nil, status.Error(codes.InvalidArgument, "CreateWithSteps takes bpmn_process_id and version, and no process_definition_key")
	}
	return s.createOnce(ctx, request, record.StepRules{
		JobTypePrefix: steps.GetJobTypePrefix(), Settlement: steps.GetSettlementProcessId(), Forbidden: steps.GetForbiddenJobTypes(),
	})
}
