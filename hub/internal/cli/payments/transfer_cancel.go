package payments

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment/public"
)

const paymentCancel = "payment cancel"

func transferCancelCommand(a *kit.App) *cobra.Command {
	var o kit.ActionFlags
	c := &cobra.Command{
		Use: "cancel PAYMENT-ID", Short: "cancel a payment that has not been sent", Args: kit.Arguments(1, 1, "one payment id"),
		Long: "Without --reason, the side that has ordered a payment cancels it. That fails if the payment may still be paid.\n" +
			"With --reason, an operator stops the payment's flow. The payment is still completed if its money has moved.",
		Example: "  payhub payment cancel 6f2d0c1e-… --tenant greenbank\n" +
			"  payhub payment cancel 6f2d0c1e-… --reason 'the customer has called'   # as an operator",
		RunE: func(c *cobra.Command, args []string) error {
			if o == (kit.ActionFlags{}) {
				return cancelAsClient(c.Context(), a, args[0], kit.FlagText(c, "tenant"))
			}
			return cancelAsOperator(c.Context(), a, args[0], o)
		},
	}
	o.AddTo(c)
	c.Flags().String("tenant", "", "the tenant that has ordered the payment; not needed with --reason, or if the credential has only one")
	return c
}

func cancelAsClient(ctx context.Context, a *kit.App, id, tenant string) error {
	call := kit.HTTPCall{Method: http.MethodPost, Path: "/v1/payments/" + url.PathEscape(id) + "/cancel"}
	call.Header = map[string]string{"Prefer": "wait=5"}
	if tenant != "" {
		call.Header["Platform-TenantId"] = tenant
	}
	var p public.Payment
	if err := a.CallHTTP(ctx, paymentCancel, call, &p); err != nil {
		if f := kit.AsFailure(err); f.HTTPStatus == http.StatusForbidden {
			f.Hint = cmp.Or(f.Hint, "an operator cancels a payment with --reason")
		}
		return err
	}
	return a.Print(p, func(w io.Writer) {
		fmt.Fprintf(w, "payment %s: %s\n", p.ID, p.State)
		if !p.State.Final() {
			fmt.Fprintf(w, "the cancellation is recorded; follow it with: payhub payment show %s\n", p.ID)
		}
	})
}

func cancelAsOperator(ctx context.Context, a *kit.App, id string, o kit.ActionFlags) error {
	var t ops.Transfer
	call := kit.HTTPCall{Method: http.MethodGet, Path: "/api/v1/transfers/" + url.PathEscape(id)}
	if err := a.CallHTTP(ctx, paymentCancel, call, &t); err != nil {
		return err
	}
	// Only the hub can recognize a repeat, whose first request may have ended the payment.
	if contract.State(t.State).Final() && o.ID == "" {
		return kit.Failed(paymentCancel, "the payment is already "+t.State, "")
	}
	if err := a.Perform(ctx, paymentCancel, fmt.Sprintf("/api/v1/instances/%d/cancel", t.InstanceKey), o, nil); err != nil {
		return err
	}
	if a.Output == "text" && !o.DryRun {
		fmt.Fprintf(a.Out, "the payment may still be paid, until it is ABORTED: payhub payment show %s\n", id)
	}
	return nil
}
