package payments

import (
	"net/url"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

func transferReturnCommand(a *kit.App) *cobra.Command {
	var o kit.ActionFlags
	var relink bool
	c := &cobra.Command{
		Use: "return PAYMENT-ID", Short: "book a payout that a rail has returned, or a collection that it has reversed",
		Args:    kit.Arguments(1, 1, "one payment id"),
		Example: "  payhub payment return 6f2d0c1e-… --return-id RT26001 --amount 9.50 --reason 'it is on the statement'",
		RunE: func(c *cobra.Command, args []string) error {
			path := "/api/v1/transfers/" + url.PathEscape(args[0]) + "/return"
			body := map[string]any{"returnId": kit.FlagText(c, "return-id"), "amount": kit.FlagText(c, "amount")}
			if relink {
				body["relink"] = true
			}
			return a.Perform(c.Context(), "payment return", path, o, body)
		},
	}
	o.AddTo(c)
	c.Flags().String("amount", "", "what came back, after any charge (default: all of it)")
	c.Flags().BoolVar(&relink, "relink", false, "move the return here from the payment on which it was booked by mistake")
	return kit.RequireFlag(c, "return-id", "the provider's id of the return, which is booked once")
}
