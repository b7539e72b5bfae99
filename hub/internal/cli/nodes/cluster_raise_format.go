package nodes

import (
	"net/http"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

func (m *ManagementClient) raiseFormatCommand() *cobra.Command {
	f := changeFlags{whyNothing: ": the data format stays, because the running nodes read no newer one"}
	c := &cobra.Command{
		Use: "raise-format", Short: "finish an upgrade by raising the data format; this cannot be undone", Args: kit.NoArguments,
		Long: "Switches the cluster to the newest data format that all nodes and gateways can read. Fails if one is too old or down.\n" +
			"Afterwards, older versions of payhub can no longer be started on this data.\n" +
			"Data formats below 8 need no command: they are raised as soon as every node and gateway is upgraded.",
		Example: "  payhub cluster raise-format --dry-run\n  payhub cluster raise-format",
		RunE: func(c *cobra.Command, _ []string) error {
			return m.change(c.Context(), "cluster raise-format", http.MethodPost, "/cluster/format", nil, f)
		},
	}
	f.add(c)
	return c
}
