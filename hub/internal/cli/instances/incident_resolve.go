package instances

import (
	"context"
	"encoding/json"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

func incidentResolveCommand(a *kit.App) *cobra.Command {
	const what = "incident resolve"
	var vars string
	var retries int32
	c := keyCommand(a, what, "resolve KEY", "resolve an incident after fixing its cause",
		"  payhub incident resolve 2251799813685270 --reason 'the ledger is back'   # its job is tried again\n"+
			"  payhub job update-retries 2251799813685260 --retries 1 && payhub incident resolve 2251799813685270",
		func(ctx context.Context, g kit.GatewayClient, key int64) error {
			if vars != "" || retries != 0 {
				return kit.Usage(what, "--vars and --retries need a --reason", "give a reason: it is kept with the action")
			}
			_, err := g.ResolveIncident(ctx, &gatewaypb.ResolveIncidentRequest{IncidentKey: key})
			return err
		})
	c.Flags().StringVar(&vars, "vars", "", "variables to set first, as a JSON object")
	c.Flags().Int32Var(&retries, "retries", 0, "retries for its job; 0 means 3")
	orPerform(a, c, what, "/api/v1/incidents/%d/resolve", func() (map[string]any, error) {
		body := map[string]any{}
		if vars != "" {
			body["variables"] = json.RawMessage(vars)
		}
		if retries != 0 {
			body["retries"] = retries
		}
		return body, kit.CheckVariables(what, vars)
	})
	return c
}
