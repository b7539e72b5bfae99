package develop

import (
	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// ChaosCommand builds `payhub chaos`, which injects faults into a staging cluster.
func ChaosCommand(a *kit.App) *cobra.Command {
	return kit.Group("chaos", "inject faults into a staging cluster and verify that no work is lost or duplicated",
		"  payhub chaos run --nodes '[10.0.0.1:26500, 10.0.0.2:26500, 10.0.0.3:26500]' --every 30s --fault 'kubectl delete pod payhub-1 --now'",
		chaosRunCommand(a))
}
