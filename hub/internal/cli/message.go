package cli

import "github.com/spf13/cobra"

func messageCommand(a *app) *cobra.Command {
	return group("message", "publish and list messages", "  payhub message publish payment-confirmed --correlation-key 42 --ttl 1h",
		messageListCommand(a), messagePublishCommand(a))
}
