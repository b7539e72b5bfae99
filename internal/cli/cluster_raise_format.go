package cli

import (
	"net/http"

	"github.com/spf13/cobra"
)

func (m *managementClient) raiseFormatCommand() *cobra.Command {
	var f changeFlags
	c := &cobra.Command{
		Use: "raise-format", Short: "end an upgrade: have the cluster write the newest data format that all of it reads", Args: noArguments,
		Long: "Has the cluster write the newest data format that all of its nodes and gateways read. It is refused while one of them does not\n" +
			"read a newer one, or is down. Afterwards there is no way back to a program that does not read it: until then there is.",
		Example: "  payhub cluster raise-format --dry-run\n  payhub cluster raise-format",
		RunE: func(c *cobra.Command, _ []string) error {
			return m.change(c.Context(), "cluster raise-format", http.MethodPost, "/cluster/format", nil, f)
		},
	}
	f.add(c)
	return c
}
