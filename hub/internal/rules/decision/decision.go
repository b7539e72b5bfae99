// Package decision evaluates a deployed DMN decision before a payment has a flow. An unknown field or a type error fails it.
package decision

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/engine/record"
)

// Evaluate decodes the result of the decision's latest version into output. It leaves output as it is if no rule matches.
func Evaluate(ctx context.Context, gateway gatewaypb.GatewayClient, id string, input Input, output any) error {
	variables, err := input.Strict()
	if err != nil {
		return err
	}
	response, err := gateway.EvaluateDecision(ctx, &gatewaypb.EvaluateDecisionRequest{DecisionId: id, Variables: string(variables)})
	if err != nil {
		return fmt.Errorf("the decision %q: %w", id, err)
	}
	if _, cause, strict := strings.Cut(response.GetFailureMessage(), record.StrictFailure); strict {
		return fmt.Errorf("the decision %q failed at %q: %s", id, response.GetFailedDecisionId(), cause)
	}
	if response.GetFailureMessage() != "" { // the message may quote the input
		return fmt.Errorf("the decision %q failed at %q", id, response.GetFailedDecisionId())
	}
	if json.Unmarshal([]byte(response.GetDecisionOutput()), output) != nil {
		return fmt.Errorf("the decision %q has a result of the wrong type", id)
	}
	return nil
}
