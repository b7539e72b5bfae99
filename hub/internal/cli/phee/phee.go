// Package phee has the commands by which a site moves from Payment Hub EE.
package phee

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/grpc"
	"google.golang.org/grpc/keepalive"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/internal/phee/imported"
	"github.com/payhub/payhub/internal/phee/sidecar"
)

// Command returns payhub phee.
func Command(a *kit.App) *cobra.Command {
	return kit.Group("phee", "move from Payment Hub EE", "  payhub phee import greenbank.csv --tenant greenbank --dry-run",
		queryCommand(a), importCommand(a), sidecarCommand(a))
}

func queryCommand(a *kit.App) *cobra.Command {
	return &cobra.Command{
		Use: "query", Short: "print the SQL that exports a tenant's payments from the operations database", Args: kit.NoArguments,
		Example: "  payhub phee query > export.sql",
		RunE: func(*cobra.Command, []string) error {
			_, err := fmt.Fprint(a.Out, imported.Query)
			return err
		},
	}
}

func sidecarCommand(a *kit.App) *cobra.Command {
	const what = "phee sidecar"
	var address string
	c := &cobra.Command{
		Use: "sidecar", Short: "forward a connector's plaintext gRPC to a secured hub, with the key in PAYHUB_TOKEN", Args: kit.NoArguments,
		Example: "  payhub phee sidecar --address hub.example:26500 --ca ca.crt",
		RunE: func(c *cobra.Command, _ []string) error {
			ctx := c.Context()
			check := func(ctx context.Context, hub kit.GatewayClient) error { return sidecar.Check(ctx, hub) }
			if err := a.WithGateway(ctx, what, check); err != nil {
				return err
			}
			options, err := a.GatewayOptions(ctx)
			if err != nil {
				return err
			}
			options = append(options, grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 45 * time.Second, Timeout: 10 * time.Second}))
			hub, err := grpc.NewClient("passthrough:///"+kit.BareAddress(a.Address), options...)
			if err != nil {
				return err
			}
			defer hub.Close()
			listener, err := sidecar.Listen(address)
			if err != nil {
				return kit.Usage("--listen", err.Error(), "run the sidecar beside its connector, on a free port of 127.0.0.1")
			}
			fmt.Fprintf(a.Out, "forwarding %s to %s\n", listener.Addr(), a.Address)
			return sidecar.Serve(ctx, listener, gatewaypb.NewGatewayClient(hub), a.Warn)
		},
	}
	c.Flags().StringVar(&address, "listen", "127.0.0.1:26500", "loopback address for the connector")
	return c
}
