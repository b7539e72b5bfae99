package nodes

import (
	"fmt"
	"net/http"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// RebalanceCommand builds `payhub rebalance`.
func RebalanceCommand(a *kit.App) *cobra.Command {
	m := &ManagementClient{App: a}
	c := &cobra.Command{
		Use: "rebalance", Short: "move leadership to the preferred nodes", Args: kit.NoArguments,
		Example: "  payhub rebalance   # best effort; payhub topology shows who leads",
		RunE: func(c *cobra.Command, _ []string) error {
			if err := m.Call(c.Context(), "rebalance", http.MethodPost, "/rebalance", nil, nil); err != nil {
				return err
			}
			if a.Output != "json" {
				fmt.Fprintln(a.Out, "rebalance: done")
			}
			return nil
		},
	}
	m.AddFlag(c)
	return c
}
