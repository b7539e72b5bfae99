package instances

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

func jobFailCommand(a *kit.App) *cobra.Command {
	request := &gatewaypb.FailJobRequest{}
	var backOff time.Duration
	c := keyCommand(a, "job fail", "fail KEY", "fail a job; with no retries left, an incident is raised",
		`  payhub job fail 2251799813685260 --retries 2 --back-off 10s --message 'bank is down'`,
		func(ctx context.Context, g kit.GatewayClient, key int64) error {
			request.JobKey, request.RetryBackOff = key, backOff.Milliseconds()
			_, err := g.FailJob(ctx, request)
			return err
		})
	c.Flags().Int32Var(&request.Retries, "retries", 0, "attempts left")
	c.Flags().StringVar(&request.ErrorMessage, "message", "", "why it failed")
	c.Flags().DurationVar(&backOff, "back-off", 0, "time before the next attempt")
	return c
}
