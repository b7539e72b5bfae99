package develop

import (
	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// ConnectorCommand builds `payhub connector`.
func ConnectorCommand(a *kit.App) *cobra.Command {
	return kit.Group("connector", "write, test and run connectors",
		"  payhub connector new acme-bank\n  payhub connector test acme-bank\n  payhub connector run ams --hub.tenants '[greenbank]'",
		connectorNewCommand(a), connectorTestCommand(a), connectorTryCommand(a), connectorRunCommand(a), connectorDescribeCommand(a))
}
