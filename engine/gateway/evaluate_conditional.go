package gateway

import (
	"context"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/engine/record"
)

// EvaluateConditional implements gatewaypb.GatewayServer. It goes to partition 1, which knows a deployment first: another one
// could report that nothing matched.
func (s *Server) EvaluateConditional(ctx context.Context, request *gatewaypb.EvaluateConditionalRequest) (*gatewaypb.EvaluateConditionalResponse, error) {
	if err := checkTenant("EvaluateConditional", request.GetTenantId()); err != nil {
		return nil, err
	}
	variables, err := parseVariables(request.GetVariables())
	if err != nil {
		return nil, err
	}
	answer, err := s.submit(ctx, deploymentPartition, record.NewCommand(-1, record.ConditionalEvaluationEvaluate, &record.ConditionalEvaluation{
		ProcessDefinitionKey: keyOrNone(request.GetProcessDefinitionKey()), Variables: variables, TenantID: record.DefaultTenant,
	}))
	if err != nil {
		return nil, err
	}
	v, err := valueOf[*record.ConditionalEvaluation](&answer)
	if err != nil {
		return nil, err
	}
	response := &gatewaypb.EvaluateConditionalResponse{}
	for _, started := range v.StartedProcessInstances {
		response.ProcessInstances = append(response.ProcessInstances, &gatewaypb.ProcessInstanceReference{
			ProcessDefinitionKey: started.ProcessDefinitionKey, ProcessInstanceKey: started.ProcessInstanceKey,
		})
	}
	return response, nil
}
