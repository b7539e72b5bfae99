package nodes

import (
	"net/http"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

func (m *ManagementClient) replaceCommand() *cobra.Command {
	var f changeFlags
	var request struct {
		Node int32 `json:"node"`
		By   int32 `json:"by"`
	}
	c := &cobra.Command{
		Use: "replace", Short: "replace a node with a new one", Args: kit.NoArguments,
		Example: "  payhub cluster replace --node 1 --by 3",
		RunE: func(c *cobra.Command, _ []string) error {
			if !c.Flags().Changed("node") || !c.Flags().Changed("by") {
				return kit.Usage("cluster replace", "--node and --by are needed", "see payhub cluster replace --help")
			}
			return m.change(c.Context(), "cluster replace", http.MethodPost, "/cluster/replace", request, f)
		},
	}
	c.Flags().Int32Var(&request.Node, "node", 0, "the node to replace")
	c.Flags().Int32Var(&request.By, "by", 0, "the new node; it must be up")
	f.add(c)
	return c
}
