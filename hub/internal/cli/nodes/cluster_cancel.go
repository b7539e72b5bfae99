package nodes

import (
	"io"
	"net/http"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/engine/gateway/actuator"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

func (m *ManagementClient) cancelCommand() *cobra.Command {
	return &cobra.Command{
		Use: "cancel", Short: "cancel the running membership change", Args: kit.NoArguments,
		Example: "  payhub cluster cancel",
		RunE: func(c *cobra.Command, _ []string) error {
			var t actuator.Topology
			if err := m.Call(c.Context(), "cluster cancel", http.MethodDelete, "/cluster/changes/0", nil, &t); err != nil {
				return err
			}
			return m.App.Print(t, func(w io.Writer) { clusterText(w, t) })
		},
	}
}
