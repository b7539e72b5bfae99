package cli

import "github.com/spf13/cobra"

func instanceCommand(a *app) *cobra.Command {
	return group("instance", "create, inspect and change process instances", "  payhub instance list --state ACTIVE\n  payhub instance show 2251799813685251",
		instanceListCommand(a), instanceShowCommand(a), instanceCreateCommand(a), instanceCancelCommand(a),
		instanceSetVariablesCommand(a), instanceMoveCommand(a),
		instanceMigrateCommand(a))
}
