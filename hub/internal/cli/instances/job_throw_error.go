package instances

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

func jobThrowErrorCommand(a *kit.App) *cobra.Command {
	request := &gatewaypb.ThrowErrorRequest{}
	c := keyCommand(a, "job throw-error", "throw-error KEY", "end a job with a BPMN error",
		`  payhub job throw-error 2251799813685260 --code NO_FUNDS`,
		func(ctx context.Context, g kit.GatewayClient, key int64) error {
			if err := kit.CheckVariables("job throw-error", request.Variables); err != nil {
				return err
			}
			request.JobKey = key
			_, err := g.ThrowError(ctx, request)
			return err
		})
	c.Flags().StringVar(&request.ErrorCode, "code", "", "code of the error")
	c.Flags().StringVar(&request.ErrorMessage, "message", "", "what happened")
	c.Flags().StringVar(&request.Variables, "vars", "{}", "variables, a JSON object")
	return c
}
