package instances

import (
	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// MessageCommand builds `payhub message`.
func MessageCommand(a *kit.App) *cobra.Command {
	return kit.Group("message", "publish and list messages", "  payhub message publish payment-confirmed --correlation-key 42 --ttl 1h",
		messageListCommand(a), messagePublishCommand(a))
}
