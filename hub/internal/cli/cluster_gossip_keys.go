package cli

import (
	"context"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/gateway/actuator"
	"github.com/spf13/cobra"
)

func (m *managementClient) gossipKeysCommand() *cobra.Command {
	var reload, force bool
	c := &cobra.Command{
		Use: "gossip-keys", Short: "show or reload the gossip keys", Args: noArguments,
		Long: "Shows the fingerprints of the active and the configured gossip keys of each node and gateway, primary key first.\n" +
			"--reload activates the configured keys, unless that would leave two members without a common key.",
		Example: "  payhub cluster gossip-keys\n  payhub cluster gossip-keys --reload   # after each step of payhub rotate gossip-key",
		RunE: func(c *cobra.Command, _ []string) error {
			method, path := http.MethodGet, "/cluster/gossip-keys"
			if reload {
				method = http.MethodPost
			}
			if force {
				path += "?force"
			}
			if reload {
				m.warnOfUnchangedKeys(c.Context())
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
	c.Flags().BoolVar(&reload, "reload", false, "reload the keys from each node's configuration")
	c.Flags().BoolVar(&force, "force", false, "reload even if nodes are down")
	return c
}

// warnOfUnchangedKeys names the members for which a reload does nothing. That is no error, because a reload may be repeated.
func (m *managementClient) warnOfUnchangedKeys(ctx context.Context) {
	var keys actuator.GossipKeys
	_ = m.call(ctx, "", http.MethodGet, "/cluster/gossip-keys", nil, &keys) // The reload reports the same failure.
	for _, k := range keys.Members {
		if len(k.InForce) > 0 && slices.Equal(k.InForce, k.Configured) {
			m.a.warn("the files of " + k.Server + " have no other keys; those of the environment or a flag change only with a restart")
		}
	}
}
