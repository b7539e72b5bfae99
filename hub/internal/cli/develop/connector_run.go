package develop

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/server"
)

func connectorRunCommand(a *kit.App) *cobra.Command {
	var addressesFile string
	c := &cobra.Command{
		Use: "run NAME…", Short: "serve built-in connectors alone, against a remote gateway", Args: kit.Arguments(1, -1, "names of connectors"),
		Long:    "The connectors are:\n" + describeBuiltins(),
		Example: "  payhub connector run ams general --address payhub.example.org:26500 --hub.tenants '[greenbank]' --engine.data ./books",
		RunE: func(c *cobra.Command, args []string) error {
			o, err := builtinNode(a, c, a.Address)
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
func builtinNode(a *kit.App, c *cobra.Command, address string) (server.Options, error) {
	file, _ := c.Flags().GetString("config")
	loaded, err := a.LoadConfig(c, file, map[string]any{
		"roles": []string{"connectors"}, "hub.gateway": kit.BareAddress(address), "management.listen": "127.0.0.1:0",
	})
	return server.Options{Config: loaded, Log: a.Raw.Err, Version: a.Version}, err
}
