package payments

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/internal/ops"
)

const breaksPath = "/api/v1/breaks"

// BreakCommand builds `payhub break`.
func BreakCommand(a *kit.App) *cobra.Command {
	return kit.Group("break", "inspect and resolve reconciliation breaks", "  payhub break list --state OPEN",
		breakListCommand(a), breakShowCommand(a), breakBookCommand(a), breakRulesCommand(a), breakEndRuleCommand(a),
		breakActionCommand(a, "reverse", "undo the bookings of breaks, and reopen their rows; a second operator approves the action",
			"--reason 'it was no charge'"),
		breakActionCommand(a, "assign", "give breaks an owner", "--to amina --reason 'she has the statement'"),
		breakActionCommand(a, "note", "add the reason to breaks as a note", "--reason 'the provider is looking into it'"),
		breakActionCommand(a, "dismiss", "close breaks without moving money", "--reason 'corrected by the bank'"),
		breakActionCommand(a, "compensate", "debit the payer of an aborted payment that was paid", "--reason 'the payee has the money'"),
		breakActionCommand(a, "refund", "reverse the credit of an aborted payment", "--reason 'it was never paid for'"),
	)
}

func breakListCommand(a *kit.App) *cobra.Command {
	return kit.ListCommand(a, kit.ListOf[ops.BreakCase]{
		What: "break list", Short: "list breaks, newest first", Example: "  payhub break list --tenant greenbank --state OPEN --age 24h",
		Path: breaksPath,
		Filters: map[string]kit.Filter{
			"tenant": {Parameter: "tenant", Usage: "only this tenant's breaks"},
			"state":  {Parameter: "state", Usage: "OPEN, CLEARED or CLOSED"},
			"kind":   {Parameter: "kind", Usage: "such as missing-in-statement"},
			"date":   {Parameter: "date", Usage: "the day whose run found them"},
			"owner":  {Parameter: "owner", Usage: "only this operator's breaks"},
			"age":    {Parameter: "age", Usage: "minimum age, such as 24h"},
		},
		Heading: []string{"ID", "STATE", "TENANT", "DAY", "KIND", "PLACE", "PAYMENT", "HUB", "FOUND", "OWNER"},
		Row: func(c *ops.BreakCase) []string {
			b := c.Break
			return []string{
				c.ID, string(c.State), c.Tenant, c.Date, string(b.Kind), b.Place, b.TransactionID,
				b.Amount + " " + b.Currency, b.FoundAmount + " " + b.FoundCurrency, c.Owner,
			}
		},
	})
}

func breakShowCommand(a *kit.App) *cobra.Command {
	return &cobra.Command{
		Use: "show ID", Short: "show a break with its notes", Example: "  payhub break show 3f9a…", Args: kit.Arguments(1, 1, "one break id"),
		RunE: func(c *cobra.Command, args []string) error {
			var found ops.BreakCase
			call := kit.HTTPCall{Method: http.MethodGet, Path: breaksPath + "/" + url.PathEscape(args[0])}
			if err := a.CallHTTP(c.Context(), "break show", call, &found); err != nil {
				return err
			}
			return a.Print(found, func(w io.Writer) {
				b := found.Break
				rows := [][]string{
					{"break", b.Detail},
					{"tenant", found.Tenant},
					{"day", found.Date},
					{"owner", found.Owner},
					{"payment", b.TransactionID},
					{"in the hub", strings.TrimSpace(b.Amount + " " + b.Currency + " " + b.State)},
					{"in the " + b.Source, strings.TrimSpace(b.FoundAmount + " " + b.FoundCurrency + " " + b.Evidence)},
					{"actions", strings.Trim(fmt.Sprint(found.Actions), "[]")},
				}
				if item := b.Item; item != nil {
					rows = append(rows, []string{"difference", item.Amount + " " + item.Currency}, []string{"direction", item.Direction},
						[]string{"text", strconv.Quote(item.Text)}, []string{"bookings", strings.Trim(fmt.Sprint(item.Bookings), "[]")})
				}
				for _, n := range found.Notes {
					rows = append(rows, []string{n.What, fmt.Sprintf("%s, %s: %s", n.By, kit.TimeText(n.At), n.Text)})
				}
				kit.Table(w, []string{string(found.State), string(b.Kind)}, rows)
			})
		},
	}
}

func breakActionCommand(a *kit.App, action, short, example string) *cobra.Command {
	var o kit.ActionFlags
	var assignee string
	c := &cobra.Command{
		Use: action + " ID...", Short: short, Example: "  payhub break " + action + " 3f9a… " + example,
		Args: kit.Arguments(1, 200, "1 to 200 break ids"),
		RunE: func(c *cobra.Command, args []string) error {
			body := map[string]any{"ids": args}
			if action == "assign" {
				body["assignee"] = assignee
			}
			return a.Perform(c.Context(), "break "+action, breaksPath+"/"+action, o, body)
		},
	}
	o.AddTo(c)
	if action == "assign" {
		c.Flags().StringVar(&assignee, "to", "", "the new owner; without it the breaks have none")
	}
	return c
}
