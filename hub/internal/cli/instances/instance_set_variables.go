package instances

import (
	"context"
	"encoding/json"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

func instanceSetVariablesCommand(a *kit.App) *cobra.Command {
	var vars string
	var local bool
	const what = "instance set-variables"
	c := keyCommand(a, what, "set-variables KEY", "set variables of an instance or an element instance",
		`  payhub instance set-variables 2251799813685251 --vars '{"approved": true}'`,
		func(ctx context.Context, g kit.GatewayClient, key int64) error {
			if err := kit.CheckVariables(what, vars); err != nil {
				return err
			}
			_, err := g.SetVariables(ctx, &gatewaypb.SetVariablesRequest{ElementInstanceKey: key, Variables: vars, Local: local})
			return err
		})
	c.Flags().StringVar(&vars, "vars", "{}", "variables, a JSON object")
	c.Flags().BoolVar(&local, "local", false, "set them in this scope only")
	orPerform(a, c, what, "/api/v1/instances/%d/variables", func() (map[string]any, error) {
		if local {
			return nil, kit.Usage(what, "--local and --reason exclude each other", "leave one of them out")
		}
		return map[string]any{"variables": json.RawMessage(vars)}, kit.CheckVariables(what, vars)
	})
	return c
}
