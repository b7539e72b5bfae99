package cli

import (
	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// idleCommand keeps a container running, because the image has no other program. The chart reserves machines with it during a restore.
func idleCommand() *cobra.Command {
	return &cobra.Command{
		Use: "idle", Short: "do nothing until SIGTERM", Args: kit.NoArguments, Hidden: true, Example: "  payhub idle",
		Run: func(c *cobra.Command, _ []string) { <-c.Context().Done() },
	}
}
