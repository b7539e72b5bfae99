package payments

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/internal/ops"
)

func actionShowCommand(a *kit.App) *cobra.Command {
	return &cobra.Command{
		Use: "show ID", Short: "print an action with its result per target", Args: kit.Arguments(1, 1, "one action id"),
		Example: "  payhub action show 0c0b1c8e-…",
		RunE: func(c *cobra.Command, args []string) error {
			var r ops.Action
			call := kit.HTTPCall{Method: http.MethodGet, Path: "/api/v1/actions/" + url.PathEscape(args[0])}
			if err := a.CallHTTP(c.Context(), "action show", call, &r); err != nil {
				return err
			}
			return a.Print(r, func(w io.Writer) {
				kit.PrintAction(w, r)
				if r.State == contract.ActionStateWaiting && len(r.Action.Targets) == 1 {
					printSubject(c.Context(), a, w, r.Action.Targets[0])
				}
			})
		},
	}
}

// printSubject shows an approver the amount and the parties of a payment, or the totals of a batch.
func printSubject(ctx context.Context, a *kit.App, w io.Writer, target contract.ActionTarget) {
	read := func(path string, into any) bool {
		err := a.CallHTTP(ctx, "action show", kit.HTTPCall{Method: http.MethodGet, Path: path, Timeout: batchTimeout}, into)
		if err != nil {
			a.Warn("the action's target cannot be shown: " + err.Error())
		}
		return err == nil
	}
	var preview backoffice.BatchPreview
	var t ops.Transfer
	switch {
	case target.Batch != "" && read(batchPath(target.Batch, "/preview"), &preview):
		printBatchTotals(w, preview)
	case target.TransactionID != "" && read("/api/v1/transfers/"+url.PathEscape(target.TransactionID), &t):
		fmt.Fprintf(w, "payment %s: %s, %s %s from %s to %s\n", t.TransactionID, t.State, t.Amount, t.Currency, t.Payer, t.Payee)
	}
}
