package nodes

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/engine/gateway/actuator"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

func (m *ManagementClient) repairCommand() *cobra.Command {
	var node, partition int32
	var f changeFlags
	c := &cobra.Command{
		Use: "repair", Short: "replace a corrupt replica", Args: kit.NoArguments,
		Long: "Removes the node from the partition and adds it again with a fresh replica. Other partitions are not affected.\n" +
			"A node that cannot start because of the corruption can be started once it is removed. The command is safe to repeat.",
		Example: "  payhub cluster repair --partition 2 --node 1",
		RunE: func(c *cobra.Command, _ []string) error {
			if !c.Flags().Changed("partition") || !c.Flags().Changed("node") {
				return kit.Usage("cluster repair", "--partition and --node are needed", "see payhub cluster repair --help")
			}
			return m.repair(c.Context(), node, partition, f)
		},
	}
	c.Flags().Int32Var(&partition, "partition", 0, "partition that is damaged")
	c.Flags().Int32Var(&node, "node", 0, "node whose replica is corrupt")
	c.Flags().BoolVar(&f.dryRun, "dry-run", false, "print the first half of the plan and change nothing")
	return c
}

// repair has a node leave a partition, unless it has left already, and join it again.
func (m *ManagementClient) repair(ctx context.Context, node, partition int32, f changeFlags) error {
	const what = "cluster repair"
	var now actuator.Topology
	if err := m.Call(ctx, what, http.MethodGet, "/cluster", nil, &now); err != nil {
		return err
	}
	has := slices.ContainsFunc(now.Brokers, func(b actuator.Broker) bool {
		return b.ID == node && slices.ContainsFunc(b.Partitions, func(p actuator.BrokerPartition) bool { return p.ID == partition })
	})
	path := fmt.Sprintf("/cluster/brokers/%d/partitions/%d", node, partition)
	if has || f.dryRun {
		if err := m.change(ctx, what, http.MethodDelete, path, nil, f); err != nil || f.dryRun {
			return err
		}
	}
	fmt.Fprintf(m.App.Err, "node %d is out of partition %d; start it now if it does not run\n", node, partition)
	return m.change(ctx, what, http.MethodPost, path, nil, f)
}
