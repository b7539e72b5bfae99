package nodes

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/engine/gateway/rest"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// TopologyCommand builds `payhub topology`.
func TopologyCommand(a *kit.App) *cobra.Command {
	return a.Watchable(&cobra.Command{
		Use: "topology", Short: "print nodes, partitions and leaders", Args: kit.NoArguments,
		Example: "  payhub topology -o json   # the response of GET /v2/topology",
		RunE: func(c *cobra.Command, _ []string) error {
			return a.WithGateway(c.Context(), "topology", func(ctx context.Context, g kit.GatewayClient) error {
				response, err := g.Topology(ctx, &gatewaypb.TopologyRequest{})
				if err != nil {
					return err
				}
				answer := rest.TopologyOf(response)
				return a.Print(answer, func(w io.Writer) { printTopology(w, answer) })
			})
		},
	})
}

func printTopology(w io.Writer, t rest.Topology) {
	fmt.Fprintf(w, "cluster of %d node(s), %d partition(s), replication factor %d, gateway %s\n", t.ClusterSize, t.PartitionsCount, t.ReplicationFactor, t.GatewayVersion)
	var rows [][]string
	for _, b := range t.Brokers {
		for _, p := range b.Partitions {
			rows = append(rows, []string{fmt.Sprint(b.NodeID), fmt.Sprintf("%s:%d", b.Host, b.Port), fmt.Sprint(p.PartitionID), p.Role, p.Health})
		}
	}
	kit.Table(w, []string{"NODE", "ADDRESS", "PARTITION", "ROLE", "HEALTH"}, rows)
}
