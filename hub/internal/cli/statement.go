package cli

import (
	"net/url"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/internal/ops"
)

func statementCommand(a *app) *cobra.Command {
	return group("statement", "list, accept and withdraw the statements of reconciliations", "  payhub statement list --date 2026-05-31",
		statementListCommand(a),
		statementActionCommand(a, "withdraw", "take the statement of a run out of the reconciliation", "--reason 'the file of another account'"),
		statementActionCommand(a, "accept", "request the approval of a held statement", "--reason 'downloaded from the portal'"),
	)
}

func statementListCommand(a *app) *cobra.Command {
	return listCommand(a, listOf[ops.Reconciliation]{
		what: "statement list", short: "list reconciliation runs and their statements, newest first", path: reconciliationsPath,
		example: "  payhub statement list --tenant greenbank --date 2026-05-31",
		filters: map[string]filter{"tenant": {"tenant", "only this tenant's runs"}, "date": {"date", "only the runs of this day"}},
		heading: []string{"RUN", "STATE", "TENANT", "DAY", "BY", "FILE", "STATEMENT"},
		row: func(r *ops.Reconciliation) []string {
			row := []string{r.ID, string(r.State), r.Tenant, r.Date, r.By, "", ""}
			if r.Statement != nil {
				row[5], row[6] = r.Statement.Name, statementState(r)
			}
			return row
		},
	})
}

func statementState(r *ops.Reconciliation) string {
	switch {
	case r.Withdrawn:
		return "withdrawn"
	case r.Held != nil && r.Held.AcceptedAs != "":
		return "accepted"
	case r.Held != nil:
		return "held"
	case r.Result == nil || r.DryRun:
		return "not stored"
	}
	return "stored"
}

func statementActionCommand(a *app, action, short, example string) *cobra.Command {
	var o act
	c := &cobra.Command{
		Use: action + " RUN", Short: short, Example: "  payhub statement " + action + " 0b6e… " + example, Args: arguments(1, 1, "one run id"),
		RunE: func(c *cobra.Command, args []string) error {
			return a.perform(c.Context(), "statement "+action, reconciliationsPath+"/"+url.PathEscape(args[0])+"/"+action, o, nil)
		},
	}
	o.flags(c)
	return c
}

// heldHint says how the statement of a failed run can still be stored. It is empty unless the run is held.
func heldHint(r *ops.Reconciliation) string {
	switch {
	case r.Held == nil:
		return ""
	case r.Held.Statement != nil:
		return "request it with payhub statement accept " + r.ID + " --reason …"
	}
	return "to add the account " + r.Held.NewAccounts[0] + ", send it again with --new-account"
}
