package payments

import (
	"net/url"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

func transferRetryCommand(a *kit.App) *cobra.Command {
	var o kit.ActionFlags
	c := &cobra.Command{
		Use: "retry PAYMENT-ID", Short: "retry a payment's stuck step", Args: kit.Arguments(1, 1, "one payment id"),
		Example: "  payhub payment retry 6f2d0c1e-… --reason 'the ledger is back'",
		RunE: func(c *cobra.Command, args []string) error {
			return a.Perform(c.Context(), "payment retry", "/api/v1/transfers/"+url.PathEscape(args[0])+"/retry", o, nil)
		},
	}
	o.AddTo(c)
	return c
}
