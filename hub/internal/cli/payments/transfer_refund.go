package payments

import (
	"net/url"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

func transferRefundCommand(a *kit.App) *cobra.Command {
	var o kit.ActionFlags
	var amount, currency, tenant, despite, holder string
	var returnFees bool
	c := &cobra.Command{
		Use: "refund PAYMENT-ID", Short: "refund all or part of a payment", Args: kit.Arguments(1, 1, "one payment id"),
		Example: "  payhub payment refund 6f2d0c1e-… --reason 'paid twice'\n" +
			"  payhub payment refund 6f2d0c1e-… --amount 4.00 --currency USD --reason 'one of two was broken'\n" +
			"  payhub payment refund 0d7e55c2-… --tenant bluebank --reason 'sent to the wrong person'   # it came over a scheme",
		RunE: func(c *cobra.Command, args []string) error {
			body := map[string]any{}
			if (amount == "") != (currency == "") {
				return kit.Usage("payment refund", "--amount and --currency belong together", "omit both for a full refund")
			}
			if amount != "" {
				body["amount"] = map[string]string{"amount": amount, "currency": currency}
			}
			if returnFees {
				body["returnFees"] = true
			}
			if despite != "" {
				body["despite"] = despite
			}
			if holder != "" {
				body["holder"] = holder
			}
			if tenant != "" {
				body["tenantId"] = tenant
			}
			return a.Perform(c.Context(), "payment refund", "/api/v1/transfers/"+url.PathEscape(args[0])+"/refund", o, body)
		},
	}
	o.AddTo(c)
	c.Flags().StringVar(&amount, "amount", "", "amount to refund, such as 4.00; default: all")
	c.Flags().StringVar(&currency, "currency", "", "currency of the amount")
	c.Flags().BoolVar(&returnFees, "return-fees", false, "also return the payment's fees, in full")
	c.Flags().StringVar(&tenant, "tenant", "", "the tenant that was paid, when the payment came over a scheme; the id is then the scheme's transfer id")
	c.Flags().StringVar(&despite, "despite", "", "a rejected or abandoned refund that still counts, to refund anyway; needs an approver")
	c.Flags().StringVar(&holder, "holder", "", "the payment that has the money now, from payhub payment money; needs an approver")
	return c
}
