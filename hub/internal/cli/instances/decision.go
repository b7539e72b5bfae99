package instances

import (
	"context"
	"encoding/json"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

const decisionExample = `  payhub decision evaluate fee --vars '{"amount": 120}'`

// DecisionCommand builds `payhub decision`.
func DecisionCommand(a *kit.App) *cobra.Command {
	return kit.Group("decision", "evaluate deployed decisions", decisionExample, decisionEvaluateCommand(a))
}

// decisionResult is the answer of decision evaluate.
type decisionResult struct {
	DecisionID    string          `json:"decisionId"`
	Version       int32           `json:"version"`
	EvaluationKey int64           `json:"decisionEvaluationKey,string"`
	Output        json.RawMessage `json:"output"`
}

func decisionEvaluateCommand(a *kit.App) *cobra.Command {
	const what = "decision evaluate"
	request := &gatewaypb.EvaluateDecisionRequest{}
	c := &cobra.Command{
		Use: "evaluate ID", Short: "evaluate the latest version of a decision and print its result", Args: kit.Arguments(1, 1, "one decision id"),
		Example: decisionExample,
		RunE: func(c *cobra.Command, args []string) error {
			if err := kit.CheckVariables(what, request.Variables); err != nil {
				return err
			}
			request.DecisionId = args[0]
			var r *gatewaypb.EvaluateDecisionResponse
			err := a.WithGateway(c.Context(), what, func(ctx context.Context, g kit.GatewayClient) (err error) {
				r, err = g.EvaluateDecision(ctx, request)
				return err
			})
			if err != nil {
				return err
			}
			if r.GetFailureMessage() != "" {
				return kit.Failed(what, r.GetFailureMessage(), "")
			}
			answer := decisionResult{r.GetDecisionId(), r.GetDecisionVersion(), r.GetDecisionEvaluationKey(), json.RawMessage(r.GetDecisionOutput())}
			return a.Print(answer, func(w io.Writer) { fmt.Fprintln(w, r.GetDecisionOutput()) })
		},
	}
	c.Flags().StringVar(&request.Variables, "vars", "{}", "variables, a JSON object")
	return c
}
