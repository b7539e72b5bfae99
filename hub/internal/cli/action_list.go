package cli

import (
	"github.com/payhub/payhub/hub/internal/cli/actiontext"
	"github.com/payhub/payhub/internal/ops"
	"github.com/spf13/cobra"
)

func actionListCommand(a *app) *cobra.Command {
	return listCommand(a, listOf[ops.Action]{
		what: "action list", short: "list operator actions, newest first", example: "  payhub action list --state WAITING -o json",
		path: "/api/v1/actions",
		filters: map[string]filter{
			"state": {"state", "WAITING, RUNNING, DONE, PARTLY, FAILED, REFUSED (or rejected), EXPIRED, SUSPENDED or CANCELLED"},
			"kind":  {"kind", "kind of action, such as retry, decide or refund"},
			"by":    {"by", "only this operator's actions"},
		},
		heading: []string{"ACTION", "KIND", "STATE", "BY", "AT", "TOUCHES", "REASON"},
		row: func(r *ops.Action) []string {
			target := ""
			if len(r.Action.Targets) > 0 {
				target = actiontext.Target(r.Action.Targets[0])
			}
			if n := len(r.Action.Targets); n > 1 {
				target += " and others"
			}
			return []string{r.Action.ID, string(r.Action.Kind), string(r.State), r.Action.By, timeText(r.Action.At.UnixMilli()), target, r.Action.Reason}
		},
	})
}
