package instances

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/internal/ops"
)

func jobListCommand(a *kit.App) *cobra.Command {
	return kit.ListCommand(a, kit.ListOf[ops.Job]{
		What: "job list", Short: "list open jobs, newest first", Example: "  payhub job list --type hold-funds",
		Path:    "/api/v1/jobs",
		Filters: map[string]kit.Filter{"type": {Parameter: "type", Usage: "job type"}},
		Heading: []string{"JOB", "TYPE", "INSTANCE", "ELEMENT", "RETRIES", "WORKER", "CREATED", "ERROR"},
		Row: func(j *ops.Job) []string {
			return []string{
				fmt.Sprint(j.Key), j.Type, fmt.Sprint(j.InstanceKey), j.ElementID, fmt.Sprint(j.Retries), j.Worker, kit.TimeText(j.CreatedAt), j.Error,
			}
		},
	})
}
