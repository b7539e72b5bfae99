package payments

import (
	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/actiontext"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/internal/ops"
)

func actionListCommand(a *kit.App) *cobra.Command {
	return kit.ListCommand(a, kit.ListOf[ops.Action]{
		What: "action list", Short: "list operator actions, newest first", Example: "  payhub action list --state WAITING -o json",
		Path: "/api/v1/actions",
		Filters: map[string]kit.Filter{
			"state": {Parameter: "state", Usage: "WAITING, RUNNING, DONE, PARTLY, FAILED, REFUSED (or rejected), EXPIRED, SUSPENDED or CANCELLED"},
			"kind":  {Parameter: "kind", Usage: "kind of action, such as retry, decide or refund"},
			"by":    {Parameter: "by", Usage: "only this operator's actions"},
		},
		Heading: []string{"ACTION", "KIND", "STATE", "BY", "AT", "TOUCHES", "REASON"},
		Row: func(r *ops.Action) []string {
			target := ""
			if len(r.Action.Targets) > 0 {
				target = actiontext.Target(r.Action.Targets[0])
			}
			if n := len(r.Action.Targets); n > 1 {
				target += " and others"
			}
			return []string{
				r.Action.ID, string(r.Action.Kind), string(r.State), r.Action.By, kit.TimeText(r.Action.At.UnixMilli()), target, r.Action.Reason,
			}
		},
	})
}
