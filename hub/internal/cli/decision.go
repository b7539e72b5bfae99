package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"io"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/spf13/cobra"
)

const decisionExample = `  payhub decision evaluate fee --vars '{"amount": 120}'`

func decisionCommand(a *app) *cobra.Command {
	return group("decision", "evaluate deployed decisions", decisionExample, decisionEvaluateCommand(a))
}

// decisionResult is the answer of decision evaluate.
type decisionResult struct {
	DecisionID    string          `json:"decisionId"`
	Version       int32           `json:"version"`
	EvaluationKey int64           `json:"decisionEvaluationKey,string"`
	Output        json.RawMessage `json:"output"`
}

func decisionEvaluateCommand(a *app) *cobra.Command {
	const what = "decision evaluate"
	request := &gatewaypb.EvaluateDecisionRequest{}
	c := &cobra.Command{
		Use: "evaluate ID", Short: "evaluate the latest version of a decision and print its result", Args: arguments(1, 1, "one decision id"),
		Example: decisionExample,
		RunE: func(c *cobra.Command, args []string) error {
			if err := checkVariables(what, request.Variables); err != nil {
				return err
			}
			request.DecisionId = args[0]
			var r *gatewaypb.EvaluateDecisionResponse
			err := a.withGateway(c.Context(), what, func(ctx context.Context, g gatewayClient) (err error) {
				r, err = g.EvaluateDecision(ctx, request)
				return err
			})
			if err != nil {
				return err
			}
			if r.GetFailureMessage() != "" {
				return failed(what, r.GetFailureMessage(), "")
			}
			answer := decisionResult{r.GetDecisionId(), r.GetDecisionVersion(), r.GetDecisionEvaluationKey(), json.RawMessage(r.GetDecisionOutput())}
			return a.print(answer, func(w io.Writer) { fmt.Fprintln(w, r.GetDecisionOutput()) })
		},
	}
	c.Flags().StringVar(&request.Variables, "vars", "{}", "variables, a JSON object")
	return c
}
