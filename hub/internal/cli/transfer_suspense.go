package cli

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/internal/ops"
)

func transferSuspenseCommand(a *app) *cobra.Command {
	c := listCommand(a, listOf[ops.Transfer]{
		what: "payment suspense", short: "list the payments that still have money in suspense, oldest first",
		example: "  payhub payment suspense --tenant greenbank", path: "/api/v1/suspense",
		filters: map[string]filter{"tenant": {"tenant", "the tenant of the suspense account"}},
		heading: []string{"PAYMENT", "REMAINING", "PAYER", "NAME", "PAID TO", "RECEIVED"},
		row: func(t *ops.Transfer) []string {
			var remaining []string
			for _, s := range t.Details.Suspense {
				remaining = append(remaining, s.Remaining.String())
			}
			return []string{t.TransactionID, strings.Join(remaining, ", "), t.Payer, t.Details.Payer.Name, t.Details.Payee.ID, timeText(t.StartedAt)}
		},
	})
	c.Use = "suspense"
	return c
}
