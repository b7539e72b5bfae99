package cli

import (
	"context"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/spf13/cobra"
)

func resourceCommand(a *app) *cobra.Command {
	const example = "  payhub resource delete 2251799813685249"
	return group("resource", "delete deployed processes, DMN resources and forms", example,
		keyCommand(a, "resource delete", "delete KEY", "delete a process definition, a DMN resource or a form", example,
			func(ctx context.Context, g gatewayClient, key int64) error {
				_, err := g.DeleteResource(ctx, &gatewaypb.DeleteResourceRequest{ResourceKey: key})
				return err
			}))
}
