package cli

import (
	"context"
	"encoding/json"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/spf13/cobra"
)

func incidentResolveCommand(a *app) *cobra.Command {
	const what = "incident resolve"
	var vars string
	var retries int32
	c := keyCommand(a, what, "resolve KEY", "resolve an incident after fixing its cause",
		"  payhub incident resolve 2251799813685270 --reason 'the ledger is back'   # its job is tried again\n"+
			"  payhub job update-retries 2251799813685260 --retries 1 && payhub incident resolve 2251799813685270",
		func(ctx context.Context, g gatewayClient, key int64) error {
			if vars != "" || retries != 0 {
				return usage(what, "--vars and --retries need a --reason", "give a reason: it is kept with the action")
			}
			_, err := g.ResolveIncident(ctx, &gatewaypb.ResolveIncidentRequest{IncidentKey: key})
			return err
		})
	c.Flags().StringVar(&vars, "vars", "", "variables to set first, as a JSON object")
	c.Flags().Int32Var(&retries, "retries", 0, "retries for its job; 0 means 3")
	a.orPerform(c, what, "/api/v1/incidents/%d/resolve", func() (map[string]any, error) {
		body := map[string]any{}
		if vars != "" {
			body["variables"] = json.RawMessage(vars)
		}
		if retries != 0 {
			body["retries"] = retries
		}
		return body, checkVariables(what, vars)
	})
	return c
}
