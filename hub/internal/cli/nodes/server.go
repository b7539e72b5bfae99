package nodes

import (
	"cmp"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/dev/demo"
	"github.com/payhub/payhub/hub/internal/server"
)

// ServerCommand builds `payhub server`.
func ServerCommand(a *kit.App) *cobra.Command {
	var file, addressesFile, drill string
	c := &cobra.Command{
		Use: "server", Short: "run a production node", Args: kit.NoArguments,
		Example: "  payhub server --config payhub.yaml\n  payhub server --roles '[engine, gateway]' --engine.data /var/lib/payhub",
		RunE: func(c *cobra.Command, _ []string) error {
			if c.Flags().Changed("drill") && drill == "" { // An unset variable must not start the real node.
				return kit.Usage("server", "--drill is empty", "name the folder that payhub backup replay --drill has made")
			}
			return runNode(a, c, config.Sources{File: file, Drill: drill}, addressesFile, nil)
		},
	}
	c.Flags().StringVar(&file, "config", "", "configuration file (PAYHUB_CONFIG)")
	c.Flags().StringVar(&addressesFile, "addresses-file", "", "file to write the bound addresses to, once everything is ready")
	c.Flags().StringVar(&drill, "drill", "", "rehearse: serve the folder of payhub backup replay --drill, and reach nothing else")
	config.AddFlags(c.Flags())
	return c
}

// runNode runs the node of `payhub server`, or of `payhub dev` if dev is set.
func runNode(a *kit.App, c *cobra.Command, sources config.Sources, addressesFile string, dev *server.Dev) error {
	load := func() (*config.Loaded, error) { return a.LoadSources(c, sources) }
	loaded, err := load()
	if err != nil {
		return err
	}
	isDemo := dev != nil && dev.Demo != nil
	if !isDemo && demo.Owns(loaded.Engine.Data) { // Real tenants must not get into a folder that the demo accepts.
		return kit.Usage("start", "the data folder "+loaded.Engine.Data+" is that of a demo", "use payhub dev --demo, or another folder")
	}
	return server.Run(c.Context(), server.Options{
		Config: loaded, Log: a.Raw.Err, Version: a.Version, AddressesFile: addressesFile, Dev: dev,
		Reload: load, ConfigFile: cmp.Or(sources.File, a.Env("PAYHUB_CONFIG")),
	})
}
