package instances

import (
	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// JobCommand builds `payhub job`.
func JobCommand(a *kit.App) *cobra.Command {
	return kit.Group("job", "list, activate and finish jobs",
		"  payhub job activate payment --max 1\n  payhub job complete 2251799813685260 --vars '{}'",
		jobListCommand(a), jobActivateCommand(a), jobCompleteCommand(a), jobFailCommand(a), jobThrowErrorCommand(a),
		jobUpdateRetriesCommand(a))
}
