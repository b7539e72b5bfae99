package instances

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

const signalExample = `  payhub signal broadcast cut-off --vars '{"day": "2030-01-31"}'`

// SignalCommand builds `payhub signal`.
func SignalCommand(a *kit.App) *cobra.Command {
	return kit.Group("signal", "broadcast signals", signalExample, signalBroadcastCommand(a))
}

// signalResult is the output of signal broadcast.
type signalResult struct {
	SignalKey int64 `json:"signalKey,string"`
}

func signalBroadcastCommand(a *kit.App) *cobra.Command {
	const what = "signal broadcast"
	request := &gatewaypb.BroadcastSignalRequest{}
	c := &cobra.Command{
		Use: "broadcast NAME", Short: "broadcast a signal to every event that waits for it", Args: kit.Arguments(1, 1, "one signal name"),
		Example: signalExample,
		RunE: func(c *cobra.Command, args []string) error {
			if err := kit.CheckVariables(what, request.Variables); err != nil {
				return err
			}
			request.SignalName = args[0]
			return a.WithGateway(c.Context(), what, func(ctx context.Context, g kit.GatewayClient) error {
				r, err := g.BroadcastSignal(ctx, request)
				if err != nil {
					return err
				}
				return a.Print(signalResult{r.GetKey()}, func(w io.Writer) { fmt.Fprintf(w, "signal %d broadcast\n", r.GetKey()) })
			})
		},
	}
	c.Flags().StringVar(&request.Variables, "vars", "{}", "variables, a JSON object")
	return c
}
