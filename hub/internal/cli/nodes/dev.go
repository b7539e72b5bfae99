package nodes

import (
	"os"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/develop"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/dev/demo"
	"github.com/payhub/payhub/hub/internal/server"
)

// DevCommand builds `payhub dev`.
func DevCommand(a *kit.App) *cobra.Command {
	var file, data, flowsDir, addressesFile string
	var temporary, asDemo, publish, needsKeys bool
	scheme := develop.SimMojaloop{Command: "dev", Prefix: "mojaloop-"}
	c := &cobra.Command{
		Use: "dev", Short: "run everything in one process on loopback, with two tenants and their ledgers", Args: kit.NoArguments,
		Long: "Runs engine, gateway, payment API, connectors, the tenants greenbank (pays) and bluebank (is paid) with ledgers, " +
			"their simulated faults under /sim, and the operations store. Mojaloop tenants without a mojaloop.hub join " +
			"a simulated scheme: the flags --mojaloop-* are those of payhub sim mojaloop, and its state is under /sim/mojaloop.",
		Example: "  payhub dev                 # keeps its data in ./payhub-data\n  payhub dev --temporary     # a folder that is deleted at the end\n" +
			"  payhub dev --keys          # a sandbox for a payment client: prints the key that its requests need\n" +
			"  payhub dev --demo          # with payments and work to try in the console; keeps its data in ./payhub-demo\n" +
			"  payhub dev --temporary --hub.tenants '[{id: greenbank, scheme: mojaloop}, {id: bluebank, scheme: mojaloop}]'",
		RunE: func(c *cobra.Command, _ []string) error {
			defaults := map[string]any{"hub.tenants": []any{"greenbank", "bluebank"}}
			dev := &server.Dev{FlowsDir: flowsDir, Scheme: scheme.Hub, SchemeListen: scheme.Listen, Publish: publish}
			if publish && !asDemo {
				return kit.Usage("dev", "--publish needs --demo", "only the demo is sure to reach no real account")
			}
			if needsKeys && asDemo {
				return kit.Usage("dev", "--keys and --demo exclude each other", "leave one out")
			}
			if needsKeys {
				dev.KeyOutput = a.Out
			}
			if temporary {
				if data != "" || c.Flags().Changed("engine.data") {
					return kit.Usage("dev", "--temporary and a data folder exclude each other", "leave one out")
				}
				folder, err := os.MkdirTemp("", "payhub-dev-")
				if err != nil {
					return kit.Failed("dev", err.Error(), "")
				}
				defer os.RemoveAll(folder)
				data, dev.TemporaryDir = folder, folder
			}
			if data != "" {
				if err := c.Flags().Set("engine.data", data); err != nil {
					return kit.Failed("dev", err.Error(), "")
				}
			}
			sources := config.Sources{File: file, Defaults: defaults, Simulators: true}
			if asDemo {
				return runDemo(a, c, sources, addressesFile, dev)
			}
			return runNode(a, c, sources, addressesFile, dev)
		},
	}
	c.Flags().StringVar(&file, "config", "", "configuration file (PAYHUB_CONFIG)")
	c.Flags().StringVar(&data, "data", "", "data folder (default ./payhub-data)")
	c.Flags().StringVar(&flowsDir, "flows", "", "folder of models to deploy at start and on every save")
	c.Flags().BoolVar(&temporary, "temporary", false, "keep the data in a folder that is deleted at the end")
	c.Flags().BoolVar(&asDemo, "demo", false, "fill greenbank with payments and open work; accepts only a data folder and listen addresses")
	c.Flags().BoolVar(&needsKeys, "keys", false, "require an API key for the payment API, and print one")
	c.Flags().BoolVar(&publish, "publish", false, "with --demo in a container: serve the HTTP port on all interfaces, without a login")
	c.Flags().StringVar(&addressesFile, "addresses-file", "", "file to write the bound addresses to, once everything is ready")
	scheme.AddFlags(c.Flags(), "127.0.0.1:0")
	config.AddFlags(c.Flags())
	return c
}

// runDemo runs the node of `payhub dev --demo`.
func runDemo(a *kit.App, c *cobra.Command, sources config.Sources, addressesFile string, dev *server.Dev) error {
	// The node would watch a file or a folder, and what is added there later might lead to a real place.
	if sources.File != "" || a.Env("PAYHUB_CONFIG") != "" || dev.FlowsDir != "" {
		return kit.Usage("dev", "--demo accepts no configuration file and no --flows", "leave them out, and unset PAYHUB_CONFIG")
	}
	d := demo.New(a.Out)
	sources.Defaults, dev.Demo = d.Defaults(), d
	loaded, err := a.LoadSources(c, sources)
	if err != nil {
		return err
	}
	if err := d.Claim(loaded); err != nil {
		return kit.Usage("dev", err.Error(), "run payhub dev --demo --temporary without further settings, or leave out --demo")
	}
	return runNode(a, c, sources, addressesFile, dev)
}
