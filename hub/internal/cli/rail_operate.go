package cli

import (
	"fmt"
	"net/url"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/operators/backoffice"
)

func railListCommand(a *app) *cobra.Command {
	return listCommand(a, listOf[backoffice.Rail]{
		what: "rail list", short: "list the tenants' rails with their health and float", example: "  payhub rail list", path: "/api/v1/rails",
		heading: []string{"TENANT", "RAIL", "STATE", "FLOAT", "DONE", "REJECTED", "P50", "OPEN", "IN DOUBT", "PAUSED BECAUSE"},
		row: func(r *backoffice.Rail) []string {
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

// railAction makes a command that posts an operator's action on one rail.
func railAction(a *app, verb, short string) *cobra.Command {
	var o act
	c := &cobra.Command{
		Use: verb + " RAIL", Short: short, Args: arguments(1, 1, "one rail"),
		Example: fmt.Sprintf("  payhub rail %s mpesa --tenant greenbank --reason 'ticket 4711'", verb),
		RunE: func(c *cobra.Command, args []string) error {
			path := "/api/v1/rails/" + url.PathEscape(flagText(c, "tenant")) + "/" + url.PathEscape(args[0]) + "/" + verb
			return a.perform(c.Context(), "rail "+verb, path, o, nil)
		},
	}
	o.flags(c)
	return required(c, "tenant", "the tenant that has the rail")
}

func transferAssignCommand(a *app) *cobra.Command {
	var o act
	c := &cobra.Command{
		Use: "assign PAYMENT-ID", Short: "move a payment's money from the suspense account to an account",
		Args:    arguments(1, 1, "one payment id"),
		Example: "  payhub payment assign 6f2d0c1e-… --account green-1 --reason 'the customer mistyped it'",
		RunE: func(c *cobra.Command, args []string) error {
			path := "/api/v1/transfers/" + url.PathEscape(args[0]) + "/assign"
			body := map[string]any{"account": flagText(c, "account")}
			if amount := flagText(c, "amount"); amount != "" {
				body["amount"] = amount
			}
			return a.perform(c.Context(), "payment assign", path, o, body)
		},
	}
	o.flags(c)
	c.Flags().String("amount", "", "the part to assign, such as 9.50; without it, all that is left")
	return required(c, "account", "the id of the account at the tenant's account system")
}
