package instances

import (
	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// InstanceCommand builds `payhub instance`.
func InstanceCommand(a *kit.App) *cobra.Command {
	return kit.Group("instance", "create, inspect and change process instances",
		"  payhub instance list --state ACTIVE\n  payhub instance show 2251799813685251",
		instanceListCommand(a), instanceShowCommand(a), instanceCreateCommand(a), instanceCancelCommand(a),
		instanceSetVariablesCommand(a), instanceMoveCommand(a),
		instanceMigrateCommand(a))
}
