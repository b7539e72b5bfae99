package payments

import (
	"net/url"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// actionAnswerCommand makes the command that approves or rejects an action. route is its name in the API.
func actionAnswerCommand(a *kit.App, answer, route, short string) *cobra.Command {
	var o kit.ActionFlags
	var leaveOut []int
	what := "action " + answer
	c := &cobra.Command{
		Use: answer + " ID", Short: short, Args: kit.Arguments(1, 1, "one action id"),
		Example: "  payhub action " + answer + " 0c0b1c8e-… --by grace --reason 'confirmed by the customer'",
		RunE: func(c *cobra.Command, args []string) error {
			return a.Perform(c.Context(), what, "/api/v1/actions/"+url.PathEscape(args[0])+"/"+route, o, withoutRows(leaveOut))
		},
	}
	c.Flags().StringVar(&o.Reason, "reason", "", "reason (required)")
	c.Flags().StringVar(&o.By, "by", "", "operator name, in payhub dev")
	if route == "approve" {
		o.Timeout = batchTimeout
		o.AddPreviewTo(c)
		addLeaveOut(c, &leaveOut)
	}
	return c
}

func addLeaveOut(c *cobra.Command, rows *[]int) {
	c.Flags().IntSliceVar(rows, "leave-out", nil, "numbers of the rows of a batch that are not paid, such as 3,17")
}

// withoutRows returns the body of an approval. It has no leaveOut without rows, because a rejection has no such field.
func withoutRows(rows []int) map[string]any {
	if len(rows) == 0 {
		return map[string]any{}
	}
	return map[string]any{"leaveOut": rows}
}
