package payments

import (
	"net/url"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// actionAnswerCommand makes the command that approves or rejects an action. route is its name in the API.
func actionAnswerCommand(a *kit.App, answer, route, short string) *cobra.Command {
	var o kit.ActionFlags
	what := "action " + answer
	c := &cobra.Command{
		Use: answer + " ID", Short: short, Args: kit.Arguments(1, 1, "one action id"),
		Example: "  payhub action " + answer + " 0c0b1c8e-… --by grace --reason 'confirmed by the customer'",
		RunE: func(c *cobra.Command, args []string) error {
			return a.Perform(c.Context(), what, "/api/v1/actions/"+url.PathEscape(args[0])+"/"+route, o, nil)
		},
	}
	c.Flags().StringVar(&o.Reason, "reason", "", "reason (required)")
	c.Flags().StringVar(&o.By, "by", "", "operator name, in payhub dev")
	return c
}
