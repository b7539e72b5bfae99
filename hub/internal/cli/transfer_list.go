package cli

import (
	"github.com/payhub/payhub/internal/ops"
	"github.com/spf13/cobra"
)

func transferListCommand(a *app) *cobra.Command {
	return listCommand(a, listOf[ops.Transfer]{
		what: "payment list", short: "list payments, newest first",
		example: "  payhub payment list --state IN_DOUBT --any-tenant greenbank -o json", path: "/api/v1/transfers",
		filters: map[string]filter{
			"state":      {"state", "RECEIVED, RESERVED, COMMITTED (or paid), ABORTED (or failed) or IN_DOUBT"},
			"requests":   {"requests", "true: requests to pay and refunds instead, in the states RECEIVED, PENDING, ACCEPTED and REJECTED"},
			"tenant":     {"tenant", "the payer's tenant; money from a rail has none"},
			"any-tenant": {"anyTenant", "the payer's or the payee's tenant"},
			"client-ref": {"clientRefId", "the caller's own reference"},
			"error":      {"error", "error code, or part of the reason"},
		},
		heading: []string{"PAYMENT", "STATE", "AMOUNT", "TENANT", "PAYER", "PAYEE TENANT", "PAYEE", "STARTED", "REASON"},
		row: func(t *ops.Transfer) []string {
			return []string{
				t.TransactionID, t.State, t.Amount + " " + t.Currency, t.Tenant, t.Payer, t.PayeeTenant, t.Payee, timeText(t.StartedAt),
				ops.ReasonOf(t),
			}
		},
	})
}
