package payments

import (
	"net/url"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// plainActionCommand returns the command of an action that takes nothing but a payment.
func plainActionCommand(a *kit.App, name, short string) *cobra.Command {
	var o kit.ActionFlags
	c := &cobra.Command{
		Use: name + " PAYMENT-ID", Short: short, Args: kit.Arguments(1, 1, "one payment id"),
		Example: "  payhub payment " + name + " 6f2d0c1e-… --reason 'the ledger is back'",
		RunE: func(c *cobra.Command, args []string) error {
			return a.Perform(c.Context(), "payment "+name, "/api/v1/transfers/"+url.PathEscape(args[0])+"/"+name, o, nil)
		},
	}
	o.AddTo(c)
	return c
}
