package cli

import (
	"net/url"

	"github.com/spf13/cobra"
)

func transferRetryCommand(a *app) *cobra.Command {
	var o act
	c := &cobra.Command{
		Use: "retry PAYMENT-ID", Short: "retry a payment's stuck step", Args: arguments(1, 1, "one payment id"),
		Example: "  payhub payment retry 6f2d0c1e-… --reason 'the ledger is back'",
		RunE: func(c *cobra.Command, args []string) error {
			return a.perform(c.Context(), "payment retry", "/api/v1/transfers/"+url.PathEscape(args[0])+"/retry", o, nil)
		},
	}
	o.flags(c)
	return c
}
