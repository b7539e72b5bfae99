package cli

import (
	"io"
	"net/http"
	"strings"

	"github.com/payhub/payhub/engine/gateway/actuator"
	"github.com/spf13/cobra"
)

func (m *managementClient) gossipKeysCommand() *cobra.Command {
	var reload, force bool
	c := &cobra.Command{
		Use: "gossip-keys", Short: "show the names of the gossip keys, or have all nodes read theirs again", Args: noArguments,
		Long: "Shows by their names (8 digits of a hash) the keys that each node and each gateway alone has in force, the one that\n" +
			"encrypts first, and those that its configuration says. With --reload all take up what their configuration says; it is\n" +
			"refused while that would keep two of them from understanding each other.",
		Example: "  payhub cluster gossip-keys\n  payhub cluster gossip-keys --reload   # after gossip.keys was changed in each node's file",
		RunE: func(c *cobra.Command, _ []string) error {
			method, path := http.MethodGet, "/cluster/gossip-keys"
			if reload {
				method = http.MethodPost
			}
			if force {
				path += "?force"
			}
			var keys actuator.GossipKeys
			if err := m.call(c.Context(), "cluster gossip-keys", method, path, nil, &keys); err != nil {
				return err
			}
			return m.a.print(keys, func(w io.Writer) {
				var rows [][]string
				for _, k := range keys.Members {
					configured := strings.Join(k.Configured, ", ")
					if k.Problem != "" {
						configured = k.Problem
					}
					rows = append(rows, []string{k.Server, strings.Join(k.InForce, ", "), configured})
				}
				table(w, []string{"NODE", "IN FORCE", "CONFIGURED"}, rows)
			})
		},
	}
	c.Flags().BoolVar(&reload, "reload", false, "have all take up what their configuration says")
	c.Flags().BoolVar(&force, "force", false, "although nodes of the cluster are down")
	return c
}
