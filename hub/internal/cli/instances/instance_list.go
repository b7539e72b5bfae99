package instances

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/internal/ops"
)

func instanceListCommand(a *kit.App) *cobra.Command {
	return kit.ListCommand(a, kit.ListOf[ops.Instance]{
		What: "instance list", Short: "list process instances, newest first", Example: "  payhub instance list --state INCIDENT --limit 10",
		Path: "/api/v1/instances",
		Filters: map[string]kit.Filter{
			"state":   {Parameter: "state", Usage: "ACTIVE, INCIDENT, COMPLETED or TERMINATED"},
			"process": {Parameter: "processDefinitionId", Usage: "id of the flow"},
		},
		Heading: []string{"INSTANCE", "PROCESS", "VERSION", "STATE", "STARTED", "ENDED"},
		Row: func(i *ops.Instance) []string {
			state := i.State.String()
			if i.HasIncident {
				state += " (incident)"
			}
			return []string{fmt.Sprint(i.Key), i.ProcessID, fmt.Sprint(i.Version), state, kit.TimeText(i.StartedAt), kit.TimeText(i.EndedAt)}
		},
	})
}
