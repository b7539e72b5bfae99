package cli

import (
	"fmt"

	"github.com/payhub/payhub/internal/ops"
	"github.com/spf13/cobra"
)

func inboxListCommand(a *app) *cobra.Command {
	return listCommand(a, listOf[ops.Inbound]{
		what: "inbox list", short: "list inbound messages, newest first", example: "  payhub inbox list --open --age 10m",
		path: "/api/v1/inbox",
		filters: map[string]filter{
			"outcome": {"outcome", "correlated, started, buffered, forwarded, duplicate, late or orphaned"},
			"tenant":  {"tenant", "only this tenant's messages"},
			"open":    {"open", "true: only messages that wait for an operator; --open=false lists the others"},
			"age":     {"age", "minimum age, such as 10m"},
		},
		heading: []string{"KEY", "OUTCOME", "OPEN", "TENANT", "CHANNEL", "FROM", "MESSAGE", "AMOUNT", "RECEIVED", "REASON"},
		row: func(i *ops.Inbound) []string {
			open := ""
			if i.Open {
				open = "open"
			}
			return []string{
				i.Key, string(i.Outcome), open, i.Tenant, i.Channel, i.Source, i.Name,
				fmt.Sprintf("%s %s", i.Facts.Amount.Value, i.Facts.Amount.Currency), timeText(i.Since), i.Status.Reason,
			}
		},
	})
}
