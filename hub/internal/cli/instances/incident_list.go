package instances

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/internal/ops"
)

func incidentListCommand(a *kit.App) *cobra.Command {
	return kit.ListCommand(a, kit.ListOf[ops.Incident]{
		What: "incident list", Short: "list incidents, newest first", Example: "  payhub incident list --state OPEN",
		Path: "/api/v1/incidents",
		Filters: map[string]kit.Filter{
			"state": {Parameter: "state", Usage: "OPEN or RESOLVED"}, "process": {Parameter: "processDefinitionId", Usage: "only of this flow"},
			"element": {Parameter: "elementId", Usage: "only at this element"}, "error-type": {Parameter: "errorType", Usage: "only of this type"},
		},
		Heading: []string{"INCIDENT", "TYPE", "INSTANCE", "ELEMENT", "JOB", "CREATED", "RESOLVED", "ERROR"},
		Row: func(i *ops.Incident) []string {
			job := ""
			if i.JobKey > 0 {
				job = fmt.Sprint(i.JobKey)
			}
			return []string{
				fmt.Sprint(i.Key), i.ErrorType, fmt.Sprint(i.InstanceKey), i.ElementID, job, kit.TimeText(i.CreatedAt), kit.TimeText(i.ResolvedAt),
				i.Error,
			}
		},
	})
}
