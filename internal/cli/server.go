package cli

import (
	"cmp"

	"github.com/payhub/payhub/internal/config"
	"github.com/spf13/cobra"
)

func (a *app) serverCommand() *cobra.Command {
	var file, addressesFile string
	c := &cobra.Command{
		Use: "server", Short: "run a production node", Args: noArguments,
		Example: "  payhub server --config payhub.yaml\n  payhub server --roles '[engine, gateway]' --engine.data /var/lib/payhub",
		RunE: func(c *cobra.Command, _ []string) error {
			loaded, err := a.loadConfig(c, file, nil)
			if err != nil {
				return err
			}
			if err := unsupported(loaded); err != nil {
				return err
			}
			n := newNode(loaded, newLog(a.Err, &loaded.Config))
			n.reread = func() (*config.Loaded, error) { return a.loadConfig(c, file, nil) }
			n.configFile = cmp.Or(file, a.env("PAYHUB_CONFIG"))
			return n.run(c.Context(), addressesFile, startParts)
		},
	}
	c.Flags().StringVar(&file, "config", "", "configuration file (PAYHUB_CONFIG)")
	c.Flags().StringVar(&addressesFile, "addresses-file", "", "file to write the bound addresses to, once everything is ready")
	config.AddFlags(c.Flags())
	return c
}

// unsupported refuses settings that are right and that this version cannot carry out.
func unsupported(c *config.Loaded) error {
	if c.HasRole("gateway") && !c.HasRole("engine") && len(c.Engine.InitialContactPoints) == 0 {
		return usage("start", "engine.initialContactPoints is empty, and this gateway has no engine of its own",
			"name the gossip addresses of the cluster's nodes, or add the role engine")
	}
	return nil
}
