package payments

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/internal/ops"
)

// batchDecision is the output of the commands that decide a held batch.
type batchDecision struct {
	Outcome string `json:"outcome"`
	// ActionID is set while the approval is not carried out.
	ActionID string `json:"actionId,omitempty"`
}

func batchDecideCommand(a *kit.App, verb, short string) *cobra.Command {
	o := kit.ActionFlags{Timeout: batchTimeout}
	var leaveOut []int
	c := &cobra.Command{
		Use: verb + " BATCH-ID", Short: short, Args: kit.Arguments(1, 1, "one batch id"),
		Example: "  payhub batch " + verb + " 5b1e7c0a-… --reason 'wages for March'",
		RunE: func(c *cobra.Command, args []string) error {
			path, body := batchPath(args[0], "/"+verb), withoutRows(leaveOut)
			if o.DryRun {
				return a.Perform(c.Context(), "batch "+verb, path, o, body)
			}
			body["reason"] = cmp.Or(kit.FlagText(c, "reason"), "none was given")
			call := kit.HTTPCall{Method: http.MethodPost, Path: o.Confirming(path), Timeout: batchTimeout, Body: body}
			if by := kit.FlagText(c, "by"); by != "" {
				call.Header = map[string]string{"X-Operator": by}
			}
			decision, err := decideBatch(c.Context(), a, verb, call)
			if err != nil {
				return err
			}
			return a.Print(decision, func(w io.Writer) {
				fmt.Fprintf(w, "batch %s: %s\n", args[0], decision.Outcome)
				if strings.EqualFold(decision.Outcome, string(contract.ActionStateWaiting)) {
					fmt.Fprintf(w, "  a second operator runs: payhub action approve %s\n", decision.ActionID)
				}
			})
		},
	}
	c.Flags().String("reason", "", "reason, recorded with the decision")
	c.Flags().String("by", "", "operator name, in payhub dev")
	c.Flags().String("tenant", "", "has no effect, because the id names the batch")
	if verb != "reject" {
		o.AddPreviewTo(c)
		addLeaveOut(c, &leaveOut)
	}
	return c
}

// decideBatch sends a decision. An approval is an operator action, and a rejection takes effect at once.
func decideBatch(ctx context.Context, a *kit.App, verb string, call kit.HTTPCall) (batchDecision, error) {
	what := "batch " + verb
	if verb == "reject" {
		return batchDecision{Outcome: "rejected"}, a.CallHTTP(ctx, what, call, &struct{}{})
	}
	var approval ops.Action
	switch err := a.CallHTTP(ctx, what, call, &approval); {
	case err != nil:
		return batchDecision{}, err
	case approval.State == contract.ActionStateDone:
		return batchDecision{Outcome: "approved"}, nil
	case approval.State == contract.ActionStateRunning:
		a.Warn("the batch has not started yet: see payhub action show " + approval.Action.ID +
			". After a restore, an approval waits for payhub backup recover")
		fallthrough
	case !approval.State.Final():
		return batchDecision{Outcome: strings.ToLower(string(approval.State)), ActionID: approval.Action.ID}, nil
	}
	why := "the action is " + string(approval.State)
	if result := approval.Result; result != nil && len(result.Items) > 0 {
		why = result.Items[0].Detail
	}
	return batchDecision{}, kit.Failed(what, why, "see payhub action show "+approval.Action.ID)
}
