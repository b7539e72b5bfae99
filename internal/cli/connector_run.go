package cli

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/adapters/ams/jobs"
	"github.com/payhub/payhub/connectors/http"
	"github.com/payhub/payhub/connectors/notify"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/config"
	"github.com/spf13/cobra"
)

// builtinConnector is a connector that payhub connector run can serve alone.
type builtinConnector struct {
	name, short string
	handlers    func(context.Context, *node, *sdk.Client) ([]sdk.Handler, error)
	// described are all handlers that it can have, with nothing behind them.
	described func() []sdk.Handler
}

// builtinConnectors are all of them; a connector more is a line more.
var builtinConnectors = []builtinConnector{
	{"ams", "the account-system jobs of hub.tenants; a tenant's own ledger is in engine.data", func(ctx context.Context, n *node, client *sdk.Client) ([]sdk.Handler, error) {
		l, err := n.openLedgers(ctx)
		if err != nil {
			return nil, err
		}
		systems, err := n.accountSystems(client, l)
		if err != nil {
			return nil, err
		}
		return n.accountSystemHandlers(n.fenced(systems, client)), nil
	}, func() []sdk.Handler { return jobs.Handlers(nil) }},
	{"general", "HTTP calls, webhooks and e-mail", func(_ context.Context, n *node, _ *sdk.Client) ([]sdk.Handler, error) {
		return n.generalHandlers()
	}, func() []sdk.Handler {
		all := slices.DeleteFunc(http.Handlers(http.Options{}), func(h sdk.Handler) bool { return h.Type() == http.JobTypeCamunda }) // the same under another name
		return append(all, notify.Handlers(notify.Options{Mail: notify.Mail{Host: "localhost"}, WebhookKey: make([]byte, 32)})...)
	}},
}

func builtinNames() string {
	names := make([]string, len(builtinConnectors))
	for i, b := range builtinConnectors {
		names[i] = b.name
	}
	return strings.Join(names, ", ")
}

func (a *app) connectorRunCommand() *cobra.Command {
	var addressesFile string
	c := &cobra.Command{
		Use: "run NAME…", Short: "serve built-in connectors alone, against a remote gateway", Args: arguments(1, -1, "names of connectors"),
		Long:    "The connectors are:\n" + describeBuiltins(),
		Example: "  payhub connector run ams general --address payhub.example.org:26500 --hub.tenants '[greenbank]' --engine.data ./books",
		RunE: func(c *cobra.Command, args []string) error {
			n, err := a.builtinNode(c, a.address)
			if err != nil {
				return err
			}
			return n.run(c.Context(), addressesFile, func(ctx context.Context, n *node) error { return n.serveBuiltins(ctx, args) })
		},
	}
	c.Flags().StringVar(&addressesFile, "addresses-file", "", "file to write the bound addresses to, once everything is ready")
	addBuiltinFlags(c)
	return c
}

func describeBuiltins() string {
	var b strings.Builder
	for _, connector := range builtinConnectors {
		fmt.Fprintf(&b, "  %-10s %s\n", connector.name, connector.short)
	}
	return b.String()
}

func addBuiltinFlags(c *cobra.Command) {
	c.Flags().String("config", "", "configuration file (PAYHUB_CONFIG)")
	config.AddFlags(c.Flags())
}

// builtinNode is a node that has nothing but connectors.
func (a *app) builtinNode(c *cobra.Command, address string) (*node, error) {
	file, _ := c.Flags().GetString("config")
	loaded, err := a.loadConfig(c, file, map[string]any{
		"roles": []string{"connectors"}, "hub.gateway": bareAddress(address), "management.listen": "127.0.0.1:0",
	})
	if err != nil {
		return nil, err
	}
	return newNode(loaded, newLog(a.Err, &loaded.Config)), nil
}

// builtinHandlers are the handlers of the named connectors, and a client of hub.gateway to serve them with.
func (n *node) builtinHandlers(ctx context.Context, names []string) (all []sdk.Handler, client *sdk.Client, err error) {
	if client, err = n.dialGateway(); err != nil {
		return nil, nil, err
	}
	for _, name := range names {
		i := slices.IndexFunc(builtinConnectors, func(b builtinConnector) bool { return b.name == name })
		if i < 0 {
			return nil, nil, usage("connector", fmt.Sprintf("there is no connector %q", name), "the connectors are: "+builtinNames())
		}
		handlers, err := builtinConnectors[i].handlers(ctx, n, client)
		if err != nil {
			return nil, nil, err
		}
		all = append(all, handlers...)
	}
	return all, client, nil
}

// serveBuiltins serves the named connectors at hub.gateway.
func (n *node) serveBuiltins(ctx context.Context, names []string) error {
	handlers, client, err := n.builtinHandlers(ctx, names)
	if err != nil {
		return err
	}
	n.serveJobs(ctx, client, strings.Join(names, "+"), handlers)
	return nil
}
