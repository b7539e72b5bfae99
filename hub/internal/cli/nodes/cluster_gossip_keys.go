package nodes

import (
	"context"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/engine/gateway/actuator"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

func (m *ManagementClient) gossipKeysCommand() *cobra.Command {
	var reload, force bool
	c := &cobra.Command{
		Use: "gossip-keys", Short: "show or reload the gossip keys", Args: kit.NoArguments,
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
			if err := m.Call(c.Context(), "cluster gossip-keys", method, path, nil, &keys); err != nil {
				return err
			}
			return m.App.Print(keys, func(w io.Writer) {
				var rows [][]string
				for _, k := range keys.Members {
					configured := strings.Join(k.Configured, ", ")
					if k.Problem != "" {
						configured = k.Problem
					}
					rows = append(rows, []string{k.Server, strings.Join(k.InForce, ", "), configured})
				}
				kit.Table(w, []string{"NODE", "IN FORCE", "CONFIGURED"}, rows)
			})
		},
	}
	c.Flags().BoolVar(&reload, "reload", false, "reload the keys from each node's configuration")
	c.Flags().BoolVar(&force, "force", false, "reload even if nodes are down")
	return c
}

// warnOfUnchangedKeys names the members for which a reload does nothing. That is no error, because a reload may be repeated.
func (m *ManagementClient) warnOfUnchangedKeys(ctx context.Context) {
	var keys actuator.GossipKeys
	_ = m.Call(ctx, "", http.MethodGet, "/cluster/gossip-keys", nil, &keys) // The reload reports the same failure.
	for _, k := range keys.Members {
		if len(k.InForce) > 0 && slices.Equal(k.InForce, k.Configured) {
			m.App.Warn("the files of " + k.Server + " have no other keys; those of the environment or a flag change only with a restart")
		}
	}
}
