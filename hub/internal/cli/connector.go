package cli

import "github.com/spf13/cobra"

func connectorCommand(a *app) *cobra.Command {
	return group("connector", "write, test and run connectors",
		"  payhub connector new acme-bank\n  payhub connector test acme-bank\n  payhub connector run ams --hub.tenants '[greenbank]'",
		connectorNewCommand(a), connectorTestCommand(a), connectorTryCommand(a), connectorRunCommand(a), connectorDescribeCommand(a))
}
