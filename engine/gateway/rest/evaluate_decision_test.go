package rest

import (
	"context"
	"testing"

	"github.com/payhub/payhub/engine/internal/gatewaytest"
	"github.com/payhub/payhub/engine/record"
)

func TestEvaluateDecision(t *testing.T) {
	router := &gatewaytest.Router{Answer: func(context.Context, int32, record.Record) (record.Record, error) {
		return gatewaytest.Event(9, record.DecisionEvaluationEvaluated, &record.DecisionEvaluation{
			DecisionID: "fee", DecisionName: "Fee", DecisionVersion: 2, DecisionKey: 7, DecisionRequirementsID: "fees", DecisionRequirementsKey: 6,
			DecisionOutput: "1.10", EvaluatedDecisions: []record.EvaluatedDecision{{
				DecisionID: "rate", DecisionName: "Rate", DecisionVersion: 3, DecisionKey: 8, DecisionType: "DECISION_TABLE", DecisionOutput: "1",
				DecisionEvaluationInstanceKey: "9-1", EvaluatedInputs: []record.EvaluatedInput{{InputID: "i", InputName: "I", InputValue: "5"}},
				MatchedRules: []record.MatchedRule{{RuleID: "r", RuleIndex: 4, EvaluatedOutputs: []record.EvaluatedOutput{{OutputID: "o", OutputName: "O", OutputValue: "1"}}}},
			}},
		}), nil
	}}
	handler := serve(t, router, nil)
	const request = "POST /v2/decision-definitions/evaluation"
	sameJSON(t, `{"decisionDefinitionId":"fee","decisionDefinitionName":"Fee","decisionDefinitionVersion":2,"decisionDefinitionKey":"7",
		"output":"1.10","tenantId":"<default>","decisionRequirementsId":"fees","decisionRequirementsKey":"6","decisionInstanceKey":"9",
		"decisionEvaluationKey":"9","failedDecisionDefinitionId":null,"failureMessage":"","evaluatedDecisions":[{"decisionDefinitionId":"rate",
		"decisionDefinitionName":"Rate","decisionDefinitionVersion":3,"decisionDefinitionKey":"8","output":"1","tenantId":"<default>",
		"decisionDefinitionType":"DECISION_TABLE","decisionEvaluationInstanceKey":"9-1",
		"evaluatedInputs":[{"inputId":"i","inputName":"I","inputValue":"5"}],
		"matchedRules":[{"ruleId":"r","ruleIndex":4,
		"evaluatedOutputs":[{"ruleId":null,"ruleIndex":null,"outputId":"o","outputName":"O","outputValue":"1"}]}]}]}`,
		send(handler, request, `{"decisionDefinitionKey":"7","variables":{"amount":5}}`).Body.String())
	if v := router.Sent()[0].Value.(*record.DecisionEvaluation); v.DecisionKey != 7 || string(v.Variables.AppendJSON(nil)) != `{"amount":5}` {
		t.Errorf("sent %+v", v)
	}
	for _, body := range []string{`{}`, `{"decisionDefinitionId":"a","decisionDefinitionKey":"7"}`, `{"decisionDefinitionId":"a","variables":[]}`} {
		if w := send(handler, request, body); w.Code != 400 {
			t.Errorf("%s: %d %s", body, w.Code, w.Body)
		}
	}
}
