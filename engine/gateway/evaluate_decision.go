package gateway

import (
	"context"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/engine/record"
)

// EvaluateDecision implements gatewaypb.GatewayServer. A failed evaluation is a response with a failure message, not an error.
func (s *Server) EvaluateDecision(ctx context.Context, request *gatewaypb.EvaluateDecisionRequest) (*gatewaypb.EvaluateDecisionResponse, error) {
	if err := checkTenant("EvaluateDecision", request.GetTenantId()); err != nil {
		return nil, err
	}
	variables, err := parseVariables(request.GetVariables())
	if err != nil {
		return nil, err
	}
	answer, err := s.submitAnywhere(ctx, record.NewCommand(-1, record.DecisionEvaluationEvaluate, &record.DecisionEvaluation{
		DecisionID: request.GetDecisionId(), DecisionKey: keyOrNone(request.GetDecisionKey()), Variables: variables,
		ProcessDefinitionKey: -1, ProcessInstanceKey: -1, ElementInstanceKey: -1, TenantID: record.DefaultTenant,
	}), s.config.RequestTimeout)
	if err != nil {
		return nil, err
	}
	v, err := valueOf[*record.DecisionEvaluation](&answer)
	if err != nil {
		return nil, err
	}
	response := &gatewaypb.EvaluateDecisionResponse{
		DecisionKey: v.DecisionKey, DecisionId: v.DecisionID, DecisionName: v.DecisionName, DecisionVersion: v.DecisionVersion,
		DecisionRequirementsId: v.DecisionRequirementsID, DecisionRequirementsKey: v.DecisionRequirementsKey, DecisionOutput: v.DecisionOutput,
		FailedDecisionId: v.FailedDecisionID, FailureMessage: v.EvaluationFailureMessage, TenantId: record.DefaultTenant,
		DecisionInstanceKey: answer.Key, DecisionEvaluationKey: answer.Key,
	}
	for i := range v.EvaluatedDecisions {
		response.EvaluatedDecisions = append(response.EvaluatedDecisions, evaluatedDecision(&v.EvaluatedDecisions[i]))
	}
	return response, nil
}

func evaluatedDecision(d *record.EvaluatedDecision) *gatewaypb.EvaluatedDecision {
	one := &gatewaypb.EvaluatedDecision{
		DecisionKey: d.DecisionKey, DecisionId: d.DecisionID, DecisionName: d.DecisionName, DecisionVersion: d.DecisionVersion,
		DecisionType: d.DecisionType, DecisionOutput: d.DecisionOutput, TenantId: record.DefaultTenant,
		DecisionEvaluationInstanceKey: d.DecisionEvaluationInstanceKey,
	}
	for _, in := range d.EvaluatedInputs {
		one.EvaluatedInputs = append(one.EvaluatedInputs, &gatewaypb.EvaluatedDecisionInput{InputId: in.InputID, InputName: in.InputName, InputValue: in.InputValue})
	}
	for _, r := range d.MatchedRules {
		rule := &gatewaypb.MatchedDecisionRule{RuleId: r.RuleID, RuleIndex: r.RuleIndex}
		for _, out := range r.EvaluatedOutputs {
			rule.EvaluatedOutputs = append(rule.EvaluatedOutputs, &gatewaypb.EvaluatedDecisionOutput{
				OutputId: out.OutputID, OutputName: out.OutputName, OutputValue: out.OutputValue,
			})
		}
		one.MatchedRules = append(one.MatchedRules, rule)
	}
	return one
}
