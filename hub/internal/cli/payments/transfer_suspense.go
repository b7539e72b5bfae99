package payments

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/internal/ops"
)

func transferSuspenseCommand(a *kit.App) *cobra.Command {
	c := kit.ListCommand(a, kit.ListOf[ops.Transfer]{
		What: "payment suspense", Short: "list the payments that still have money in suspense, oldest first",
		Example: "  payhub payment suspense --tenant greenbank", Path: "/api/v1/suspense",
		Filters: map[string]kit.Filter{"tenant": {Parameter: "tenant", Usage: "the tenant of the suspense account"}},
		Heading: []string{"PAYMENT", "REMAINING", "PAYER", "NAME", "PAID TO", "RECEIVED"},
		Row: func(t *ops.Transfer) []string {
			var remaining []string
			for _, s := range t.Details.Suspense {
				remaining = append(remaining, s.Remaining.String())
			}
			return []string{
				t.TransactionID, strings.Join(remaining, ", "), t.Payer, t.Details.Payer.Name, t.Details.Payee.ID, kit.TimeText(t.StartedAt),
			}
		},
	})
	c.Use = "suspense"
	return c
}
