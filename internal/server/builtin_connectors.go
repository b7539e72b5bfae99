package server

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/adapters/ams/jobs"
	"github.com/payhub/payhub/connectors/http"
	"github.com/payhub/payhub/connectors/notify"
	"github.com/payhub/payhub/connectors/sdk"
)

// BuiltinConnector is a connector that payhub connector run can serve alone.
type BuiltinConnector struct {
	Name, Short string
	handlers    func(context.Context, *node, *sdk.Client) ([]sdk.Handler, error)
	// Described are all handlers that it can have, with nothing behind them.
	Described func() []sdk.Handler
}

// BuiltinConnectors are all of them; a connector more is a line more.
var BuiltinConnectors = []BuiltinConnector{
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

// BuiltinNames lists the BuiltinConnectors for messages.
func BuiltinNames() string {
	names := make([]string, len(BuiltinConnectors))
	for i, b := range BuiltinConnectors {
		names[i] = b.Name
	}
	return strings.Join(names, ", ")
}

// builtinHandlers are the handlers of the named connectors, and a client of hub.gateway to serve them with.
func (n *node) builtinHandlers(ctx context.Context, names []string) (all []sdk.Handler, client *sdk.Client, err error) {
	if client, err = n.dialGateway(); err != nil {
		return nil, nil, err
	}
	for _, name := range names {
		i := slices.IndexFunc(BuiltinConnectors, func(b BuiltinConnector) bool { return b.Name == name })
		if i < 0 {
			return nil, nil, usage("connector", fmt.Sprintf("there is no connector %q", name), "the connectors are: "+BuiltinNames())
		}
		handlers, err := BuiltinConnectors[i].handlers(ctx, n, client)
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
