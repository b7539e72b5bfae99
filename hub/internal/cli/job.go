package cli

import "github.com/spf13/cobra"

func jobCommand(a *app) *cobra.Command {
	return group("job", "list, activate and finish jobs", "  payhub job activate payment --max 1\n  payhub job complete 2251799813685260 --vars '{}'",
		jobListCommand(a), jobActivateCommand(a), jobCompleteCommand(a), jobFailCommand(a), jobThrowErrorCommand(a),
		jobUpdateRetriesCommand(a))
}
