package instances

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// ResourceCommand builds `payhub resource`.
func ResourceCommand(a *kit.App) *cobra.Command {
	const example = "  payhub resource delete 2251799813685249"
	return kit.Group("resource", "delete deployed processes, DMN resources and forms", example,
		keyCommand(a, "resource delete", "delete KEY", "delete a process definition, a DMN resource or a form", example,
			func(ctx context.Context, g kit.GatewayClient, key int64) error {
				_, err := g.DeleteResource(ctx, &gatewaypb.DeleteResourceRequest{ResourceKey: key})
				return err
			}))
}
