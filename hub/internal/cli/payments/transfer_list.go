package payments

import (
	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/internal/ops"
)

func transferListCommand(a *kit.App) *cobra.Command {
	return kit.ListCommand(a, kit.ListOf[ops.Transfer]{
		What: "payment list", Short: "list payments, newest first",
		Example: "  payhub payment list --state IN_DOUBT --any-tenant greenbank -o json", Path: "/api/v1/transfers",
		Filters: map[string]kit.Filter{
			"state": {Parameter: "state", Usage: "RECEIVED, RESERVED, COMMITTED (or paid), ABORTED (or failed) or IN_DOUBT"},
			"requests": {
				Parameter: "requests", Usage: "true: requests to pay and refunds instead, in the states RECEIVED, PENDING, ACCEPTED and REJECTED",
			},
			"tenant":     {Parameter: "tenant", Usage: "the payer's tenant, or the payee's for a deposit or a return"},
			"any-tenant": {Parameter: "anyTenant", Usage: "the payer's or the payee's tenant"},
			"client-ref": {Parameter: "clientRefId", Usage: "the caller's own reference"},
			"flow":       {Parameter: "flow", Usage: "id of the flow that the payment runs"},
			"version":    {Parameter: "version", Usage: "version of that flow"},
			"party":      {Parameter: "party", Usage: "the payer's or the payee's identifier, such as a phone number"},
			"from":       {Parameter: "from", Usage: "started at or after this date or time, such as 2026-01-31; UTC unless it has a zone"},
			"to":         {Parameter: "to", Usage: "started before this date or time"},
			"error":      {Parameter: "error", Usage: "error code, or part of the reason"},
		},
		Heading: []string{"PAYMENT", "STATE", "AMOUNT", "TENANT", "PAYER", "PAYEE TENANT", "PAYEE", "STARTED", "REASON"},
		Row: func(t *ops.Transfer) []string {
			return []string{
				t.TransactionID, t.State, t.Amount + " " + t.Currency, t.Tenant, t.Payer, t.PayeeTenant, t.Payee, kit.TimeText(t.StartedAt),
				ops.ReasonOf(t),
			}
		},
	})
}
