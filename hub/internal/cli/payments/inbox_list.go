package payments

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/internal/ops"
)

func inboxListCommand(a *kit.App) *cobra.Command {
	return kit.ListCommand(a, kit.ListOf[ops.Inbound]{
		What: "inbox list", Short: "list inbound messages, newest first", Example: "  payhub inbox list --open --age 10m",
		Path: "/api/v1/inbox",
		Filters: map[string]kit.Filter{
			"outcome": {Parameter: "outcome", Usage: "correlated, started, buffered, forwarded, duplicate, late or orphaned"},
			"tenant":  {Parameter: "tenant", Usage: "only this tenant's messages"},
			"open":    {Parameter: "open", Usage: "true: only messages that wait for an operator; --open=false lists the others"},
			"age":     {Parameter: "age", Usage: "minimum age, such as 10m"},
		},
		Heading: []string{"KEY", "OUTCOME", "OPEN", "TENANT", "CHANNEL", "FROM", "MESSAGE", "AMOUNT", "RECEIVED", "REASON"},
		Row: func(i *ops.Inbound) []string {
			open := ""
			if i.Open {
				open = "open"
			}
			return []string{
				i.Key, string(i.Outcome), open, i.Tenant, i.Channel, i.Source, i.Name,
				fmt.Sprintf("%s %s", i.Facts.Amount.Value, i.Facts.Amount.Currency), kit.TimeText(i.Since), i.Status.Reason,
			}
		},
	})
}
