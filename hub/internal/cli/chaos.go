package cli

import "github.com/spf13/cobra"

// chaosCommand groups what proves a staging cluster under faults.
func chaosCommand(a *app) *cobra.Command {
	return group("chaos", "inject faults into a staging cluster and verify that no work is lost or duplicated",
		"  payhub chaos run --nodes '[10.0.0.1:26500, 10.0.0.2:26500, 10.0.0.3:26500]' --every 30s --fault 'kubectl delete pod payhub-1 --now'",
		chaosRunCommand(a))
}
