package payments

import (
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// drawCommand returns a command that draws on one leg of a payment. fields are the rest of the request.
func drawCommand(a *kit.App, name, route, short, example string, fields func(*cobra.Command) map[string]any) *cobra.Command {
	var o kit.ActionFlags
	var byHand bool
	c := &cobra.Command{
		Use: name + " PAYMENT-ID", Short: short, Args: kit.Arguments(1, 1, "one payment id"),
		Example: "  payhub payment " + name + " 6f2d0c1e-… " + example,
		RunE: func(c *cobra.Command, args []string) error {
			body := map[string]any{"leg": kit.FlagText(c, "leg"), "amount": kit.FlagText(c, "amount")}
			maps.Copy(body, fields(c))
			if byHand {
				body["byHand"] = true
			}
			if owed, _ := c.Flags().GetBool("owed"); owed { // Only correct and undo have the flag.
				body["owed"] = true
			}
			return a.Perform(c.Context(), "payment "+name, "/api/v1/transfers/"+url.PathEscape(args[0])+"/"+route, o, body)
		},
	}
	o.AddTo(c)
	c.Flags().String("amount", "", "a part of the money (default: all that is left)")
	c.Flags().BoolVar(&byHand, "by-hand", false, "record a debit that staff have posted, at a loan or a credit-only system")
	c.Flags().String("leg", "", "a leg from payhub payment money (default: the payee's credit, or the first open receivable)")
	return c
}

func transferCorrectCommand(a *kit.App) *cobra.Command {
	c := drawCommand(a, "correct", "correct", "move money that a payment has credited to where it belongs",
		"--account green-1 --reason 'the payer typed another account'",
		func(c *cobra.Command) map[string]any {
			fields := map[string]any{"account": kit.FlagText(c, "account"), "to": kit.FlagText(c, "to")}
			if id := kit.FlagText(c, "break"); id != "" {
				fields["break"] = id
			}
			return fields
		})
	c.Flags().String("account", "", "the account that gets the money")
	c.Flags().String("break", "", "a break with another amount, whose difference is settled with the customer")
	c.Flags().String("to", "", "in place of an account: suspense, position if the money never came, or write-off for a surplus payout")
	return withOwed(c)
}

func withOwed(c *cobra.Command) *cobra.Command {
	c.Flags().Bool("owed", false, "the account has spent the money, and owes it as a receivable")
	return c
}

func transferUndoCommand(a *kit.App) *cobra.Command {
	c := drawCommand(a, "undo", "correct", "undo an assignment, a correction, a recovery, a write-off or a recorded return",
		"--reason 'it was the wrong account'", func(*cobra.Command) map[string]any { return map[string]any{"to": "source"} })
	return withOwed(c)
}

func transferRecoverCommand(a *kit.App) *cobra.Command {
	c := drawCommand(a, "recover", "recover", "debit an account for a payment's receivable",
		"--account green-2 --reason 'the customer has agreed'",
		func(c *cobra.Command) map[string]any {
			return map[string]any{"account": kit.FlagText(c, "account"), "from": kit.FlagText(c, "from")}
		})
	c.Flags().String("account", "", "the account to debit")
	c.Flags().String("from", "", "in place of an account: a payment whose money is in suspense")
	c.MarkFlagsOneRequired("account", "from")
	return c
}

func transferWriteOffCommand(a *kit.App) *cobra.Command {
	return drawCommand(a, "write-off", "write-off", "close a payment's receivable at the tenant's cost",
		"--reason 'the customer cannot be found'", func(*cobra.Command) map[string]any { return nil })
}

func transferMoneyCommand(a *kit.App) *cobra.Command {
	return &cobra.Command{
		Use: "money PAYMENT-ID", Short: "show where a payment's money is now, and every linked payment",
		Args: kit.Arguments(1, 1, "one payment id"), Example: "  payhub payment money 6f2d0c1e-…",
		RunE: func(c *cobra.Command, args []string) error {
			var found lineage.Whereabouts
			call := kit.HTTPCall{Method: http.MethodGet, Path: "/api/v1/transfers/" + url.PathEscape(args[0]) + "/money"}
			if err := a.CallHTTP(c.Context(), "payment money", call, &found); err != nil {
				return err
			}
			return a.Print(found, func(w io.Writer) { printWhereabouts(w, found) })
		},
	}
}

func printWhereabouts(w io.Writer, found lineage.Whereabouts) {
	var parts, links [][]string
	printStart(w, found.StartedBy, found.Grant)
	for _, p := range found.Held {
		parts = append(parts, []string{p.Account, p.Amount.String(), "", p.TransactionID, p.Leg})
	}
	for _, p := range found.Owed {
		parts = append(parts, []string{p.Account, "", p.Amount.String(), p.TransactionID, p.Leg})
	}
	for _, p := range found.PaidOut {
		fmt.Fprintf(w, "%s was paid out through %s by payment %s\n", p.Amount, p.Rail, p.TransactionID)
	}
	if len(parts) == 0 {
		fmt.Fprintln(w, "no account has or owes money of this payment")
	} else {
		kit.Table(w, []string{"ACCOUNT", "HAS", "OWES", "PAYMENT", "LEG"}, parts)
	}
	for _, l := range found.Linked {
		kind := string(l.Kind)
		if l.WriteOff {
			kind = "write-off"
		}
		if l.Grant != "" {
			kind += " (" + l.Grant + ")"
		}
		links = append(links, []string{l.TransactionID, kind, string(l.State), l.Amount.String(), l.Original})
	}
	if len(links) > 0 {
		fmt.Fprintln(w)
		kit.Table(w, []string{"LINKED PAYMENT", "KIND", "STATE", "AMOUNT", "DRAWS ON"}, links)
	}
}

func transferReceivablesCommand(a *kit.App) *cobra.Command {
	c := kit.ListCommand(a, kit.ListOf[ops.Receivable]{
		What: "payment receivables", Short: "list what accounts still owe for money that had to come back, oldest first",
		Example: "  payhub payment receivables --tenant greenbank", Path: "/api/v1/receivables",
		Filters: map[string]kit.Filter{"tenant": {Parameter: "tenant", Usage: "the tenant that is owed the money"}},
		Heading: []string{"PAYMENT", "LEG", "DEBTOR", "OWED", "OF", "SINCE"},
		Row: func(r *ops.Receivable) []string {
			return []string{r.TransactionID, r.Leg, r.Account, r.Owed.String(), r.Amount.String(), kit.TimeText(r.Since)}
		},
	})
	c.Use = "receivables"
	return c
}
