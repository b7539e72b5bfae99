package payments

import (
	"net/url"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/internal/ops"
)

// StatementCommand builds `payhub statement`.
func StatementCommand(a *kit.App) *cobra.Command {
	return kit.Group("statement", "list, accept and withdraw the statements of reconciliations", "  payhub statement list --date 2026-05-31",
		statementListCommand(a), layoutCommand(a),
		statementActionCommand(a, "withdraw", "take the statement of a run out of the reconciliation", "--reason 'the file of another account'"),
		statementActionCommand(a, "accept", "request the approval of a held statement", "--reason 'downloaded from the portal'"),
	)
}

func statementListCommand(a *kit.App) *cobra.Command {
	return kit.ListCommand(a, kit.ListOf[ops.Reconciliation]{
		What: "statement list", Short: "list reconciliation runs and their statements, newest first", Path: reconciliationsPath,
		Example: "  payhub statement list --tenant greenbank --date 2026-05-31",
		Filters: map[string]kit.Filter{
			"tenant": {Parameter: "tenant", Usage: "only this tenant's runs"}, "date": {Parameter: "date", Usage: "only the runs of this day"},
		},
		Heading: []string{"RUN", "STATE", "TENANT", "DAY", "BY", "FILE", "STATEMENT"},
		Row: func(r *ops.Reconciliation) []string {
			row := []string{r.ID, string(r.State), r.Tenant, r.Date, r.By, "", ""}
			if r.Held != nil { // Its run has only checked the file, and has not failed at that.
				row[1] = "-"
			}
			if r.DryRun { // It has not reconciled the day.
				row[1] = "dry run"
			}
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

func statementActionCommand(a *kit.App, action, short, example string) *cobra.Command {
	var o kit.ActionFlags
	c := &cobra.Command{
		Use: action + " RUN", Short: short, Example: "  payhub statement " + action + " 0b6e… " + example,
		Args: kit.Arguments(1, 1, "one run id"),
		RunE: func(c *cobra.Command, args []string) error {
			return a.Perform(c.Context(), "statement "+action, reconciliationsPath+"/"+url.PathEscape(args[0])+"/"+action, o, nil)
		},
	}
	o.AddTo(c)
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
