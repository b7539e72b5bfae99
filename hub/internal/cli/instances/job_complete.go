package instances

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

func jobCompleteCommand(a *kit.App) *cobra.Command {
	var vars string
	c := keyCommand(a, "job complete", "complete KEY", "complete a job", `  payhub job complete 2251799813685260 --vars '{"paid": true}'`,
		func(ctx context.Context, g kit.GatewayClient, key int64) error {
			if err := kit.CheckVariables("job complete", vars); err != nil {
				return err
			}
			_, err := g.CompleteJob(ctx, &gatewaypb.CompleteJobRequest{JobKey: key, Variables: vars})
			return err
		})
	c.Flags().StringVar(&vars, "vars", "{}", "variables, a JSON object")
	return c
}
