package payments

import (
	"cmp"
	"net/url"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

func transferDecideCommand(a *kit.App) *cobra.Command {
	var o kit.ActionFlags
	var operation, reference string
	c := &cobra.Command{
		Use: "decide PAYMENT-ID succeeded|failed|retry|resend", Short: "decide the outcome of a payment in doubt",
		Long: "Decide the outcome of a payment in doubt. The decisions succeeded and failed are also called done and rejected.",
		Args: kit.Arguments(2, 2, "a payment id and a decision"),
		Example: "  payhub payment decide 6f2d0c1e-… succeeded --reference 4711 --reason 'seen in the ledger'\n" +
			"  payhub payment decide 6f2d0c1e-… failed --operation payout --reason 'the provider has cancelled it'",
		RunE: func(c *cobra.Command, args []string) error {
			body := map[string]any{"decision": cmp.Or(decisionNames[args[1]], args[1]), "operation": operation, "reference": reference}
			return a.Perform(c.Context(), "payment decide", "/api/v1/transfers/"+url.PathEscape(args[0])+"/decide", o, body)
		},
	}
	o.AddTo(c)
	c.Flags().StringVar(&operation, "operation", "",
		"such as credit, payout or fee:credit; the one in doubt when empty; a pending one must be named")
	c.Flags().StringVar(&reference, "reference", "", "the place's reference, such as the receipt of a collection")
	return c
}

// decisionNames has the console's words for the decisions about an operation.
var decisionNames = map[string]string{"succeeded": string(contract.DecideDone), "failed": string(contract.DecideRejected)}
