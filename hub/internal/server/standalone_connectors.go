package server

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/http"
	"github.com/payhub/payhub/connectors/notify"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/platform/failure"
)

// BuiltinConnector is a connector that `payhub connector run` can serve alone.
type BuiltinConnector struct {
	Name, Short string
	handlers    func(context.Context, *Host) ([]sdk.Handler, error)
	// Described returns every handler that it can have, for its description only.
	Described func() []sdk.Handler
}

// BuiltinConnectors lists them.
var BuiltinConnectors = []BuiltinConnector{
	{"ams", "the account-system jobs of hub.tenants; a tenant's own ledger is in engine.data", func(ctx context.Context, h *Host) (_ []sdk.Handler, err error) {
		if h.ledgers, err = openLedgers(ctx, h.node); err != nil {
			return nil, err
		}
		return accountSystemHandlers(h)
	}, describeAccountSystemJobs},
	{"general", "HTTP calls, webhooks and e-mail", func(_ context.Context, h *Host) ([]sdk.Handler, error) {
		return generalHandlers(h)
	}, func() []sdk.Handler {
		all := slices.DeleteFunc(http.Handlers(http.Options{}), func(h sdk.Handler) bool { return h.Type() == http.JobTypeCamunda }) // an alias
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

// RunConnectors runs a node that serves only the named BuiltinConnectors.
func RunConnectors(ctx context.Context, o Options, names []string) error {
	return run(ctx, o, func(ctx context.Context, p process) error { return serveBuiltins(ctx, p, names) })
}

// StartConnector serves one of the BuiltinConnectors, without listeners, until stop is called.
func StartConnector(ctx context.Context, o Options, name string) (stop func(), err error) {
	p := newProcess(o)
	if err := serveBuiltins(ctx, p, []string{name}); err != nil {
		return nil, errors.Join(err, p.drain())
	}
	return func() { _ = p.drain() }, nil
}

func serveBuiltins(ctx context.Context, p process, names []string) error {
	if _, err := dialGateway(p); err != nil {
		return err
	}
	return startGenerations(ctx, p, nil, func(ctx context.Context, h *Host) error { return startBuiltins(ctx, h, names) })
}

func startBuiltins(ctx context.Context, h *Host, names []string) error {
	h.refunds = refund.New(h.Client, nil, h.archive, time.Now)
	var all []sdk.Handler
	for _, name := range names {
		i := slices.IndexFunc(BuiltinConnectors, func(b BuiltinConnector) bool { return b.Name == name })
		if i < 0 {
			return failure.Usage("connector", fmt.Sprintf("there is no connector %q", name), "the connectors are: "+BuiltinNames())
		}
		handlers, err := BuiltinConnectors[i].handlers(ctx, h)
		if err != nil {
			return failure.AtStart(err)
		}
		all = append(all, handlers...)
	}
	h.workers.serve(strings.Join(names, "+"), all)
	return nil
}
