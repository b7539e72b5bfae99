package cli

import (
	"net/url"

	"github.com/spf13/cobra"
)

func transferReturnCommand(a *app) *cobra.Command {
	var o act
	var relink bool
	c := &cobra.Command{
		Use: "return PAYMENT-ID", Short: "book a payout that a rail has returned, or a collection that it has reversed",
		Args:    arguments(1, 1, "one payment id"),
		Example: "  payhub payment return 6f2d0c1e-… --return-id RT26001 --amount 9.50 --reason 'it is on the statement'",
		RunE: func(c *cobra.Command, args []string) error {
			path := "/api/v1/transfers/" + url.PathEscape(args[0]) + "/return"
			body := map[string]any{"returnId": flagText(c, "return-id"), "amount": flagText(c, "amount")}
			if relink {
				body["relink"] = true
			}
			return a.perform(c.Context(), "payment return", path, o, body)
		},
	}
	o.flags(c)
	c.Flags().String("amount", "", "what came back, after any charge (default: all of it)")
	c.Flags().BoolVar(&relink, "relink", false, "move the return here from the payment on which it was booked by mistake")
	return required(c, "return-id", "the provider's id of the return, which is booked once")
}
