package cli

import (
	"fmt"
	"strings"

	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/server"
	"github.com/spf13/cobra"
)

func connectorRunCommand(a *app) *cobra.Command {
	var addressesFile string
	c := &cobra.Command{
		Use: "run NAME…", Short: "serve built-in connectors alone, against a remote gateway", Args: arguments(1, -1, "names of connectors"),
		Long:    "The connectors are:\n" + describeBuiltins(),
		Example: "  payhub connector run ams general --address payhub.example.org:26500 --hub.tenants '[greenbank]' --engine.data ./books",
		RunE: func(c *cobra.Command, args []string) error {
			o, err := builtinNode(a, c, a.address)
			if err != nil {
				return err
			}
			o.AddressesFile = addressesFile
			return server.RunConnectors(c.Context(), o, args)
		},
	}
	c.Flags().StringVar(&addressesFile, "addresses-file", "", "file to write the bound addresses to, once everything is ready")
	addBuiltinFlags(c)
	return c
}

func describeBuiltins() string {
	var b strings.Builder
	for _, connector := range server.BuiltinConnectors {
		fmt.Fprintf(&b, "  %-10s %s\n", connector.Name, connector.Short)
	}
	return b.String()
}

func addBuiltinFlags(c *cobra.Command) {
	c.Flags().String("config", "", "configuration file (PAYHUB_CONFIG)")
	config.AddFlags(c.Flags())
}

// builtinNode configures a node that has only connectors.
func builtinNode(a *app, c *cobra.Command, address string) (server.Options, error) {
	file, _ := c.Flags().GetString("config")
	loaded, err := a.loadConfig(c, file, map[string]any{
		"roles": []string{"connectors"}, "hub.gateway": bareAddress(address), "management.listen": "127.0.0.1:0",
	})
	return server.Options{Config: loaded, Log: a.raw.Err, Version: version}, err
}
