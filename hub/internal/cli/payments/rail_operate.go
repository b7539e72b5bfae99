package payments

import (
	"fmt"
	"net/url"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
)

// RailListCommand builds `payhub rail list`.
func RailListCommand(a *kit.App) *cobra.Command {
	return kit.ListCommand(a, kit.ListOf[backoffice.Rail]{
		What: "rail list", Short: "list the tenants' rails with their health and float", Example: "  payhub rail list", Path: "/api/v1/rails",
		Heading: []string{"TENANT", "RAIL", "STATE", "FLOAT", "DONE", "REJECTED", "P50", "OPEN", "IN DOUBT", "PAUSED BECAUSE"},
		Row: func(r *backoffice.Rail) []string {
			balance, reason := "", ""
			if r.Balance != nil {
				balance = r.Balance.Available.Value + " " + r.Balance.Available.Currency
			}
			if r.Balance != nil && r.Balance.Low {
				balance += " (low)"
			}
			if r.Pause != nil {
				reason = r.Pause.Reason
			}
			return []string{
				r.Tenant, r.ID, r.State, balance, strconv.Itoa(r.Done), strconv.Itoa(r.Rejected), fmt.Sprintf("%d ms", r.P50Millis),
				strconv.Itoa(r.Open), strconv.Itoa(r.InDoubt), reason,
			}
		},
	})
}

// RailAction makes a command that posts an operator's action on one rail.
func RailAction(a *kit.App, verb, short string) *cobra.Command {
	var o kit.ActionFlags
	c := &cobra.Command{
		Use: verb + " RAIL", Short: short, Args: kit.Arguments(1, 1, "one rail"),
		Example: fmt.Sprintf("  payhub rail %s mpesa --tenant greenbank --reason 'ticket 4711'", verb),
		RunE: func(c *cobra.Command, args []string) error {
			path := "/api/v1/rails/" + url.PathEscape(kit.FlagText(c, "tenant")) + "/" + url.PathEscape(args[0]) + "/" + verb
			return a.Perform(c.Context(), "rail "+verb, path, o, nil)
		},
	}
	o.AddTo(c)
	return kit.RequireFlag(c, "tenant", "the tenant that has the rail")
}

func transferAssignCommand(a *kit.App) *cobra.Command {
	var o kit.ActionFlags
	c := &cobra.Command{
		Use: "assign PAYMENT-ID", Short: "move a payment's money from the suspense account to an account",
		Args:    kit.Arguments(1, 1, "one payment id"),
		Example: "  payhub payment assign 6f2d0c1e-… --account green-1 --reason 'the customer mistyped it'",
		RunE: func(c *cobra.Command, args []string) error {
			path := "/api/v1/transfers/" + url.PathEscape(args[0]) + "/assign"
			body := map[string]any{"account": kit.FlagText(c, "account")}
			if amount := kit.FlagText(c, "amount"); amount != "" {
				body["amount"] = amount
			}
			return a.Perform(c.Context(), "payment assign", path, o, body)
		},
	}
	o.AddTo(c)
	c.Flags().String("amount", "", "the part to assign, such as 9.50; without it, all that is left")
	return kit.RequireFlag(c, "account", "the id of the account at the tenant's account system")
}
