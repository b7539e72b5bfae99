package server

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/platform/failure"
)

// Scheme is an opened connector of a scheme or provider.
type Scheme struct {
	Handlers []sdk.Handler
	// Callbacks, which may be nil, serves the requests below Path on the HTTP and callback listeners.
	Callbacks http.Handler
	Path      string
}

// Inbox stores inbound messages durably and delivers them to flows.
type Inbox interface {
	Receive(ctx context.Context, message contract.Inbound) (contract.Receipt, error)
}

// Settings locate the configuration of a connector. The zero value is its entry of connectors.custom.
type Settings[C any] struct {
	keys string // for messages
	read func(*config.Config) C
}

// connectorKind is a connector that the binary has.
type connectorKind struct {
	scheme bool
	keys   string // of a built-in kind
	open   func(*Host) (Scheme, error)
}

func newConnectorKind[C any](kind string, from Settings[C], open func(*Host, C) (Scheme, error)) connectorKind {
	return connectorKind{keys: from.keys, open: func(h *Host) (s Scheme, err error) {
		if from.read != nil {
			return open(h, from.read(&h.Config))
		}
		settings, err := customSettings[C](h.Loaded, kind)
		if err == nil {
			s, err = open(h, settings)
		}
		if err != nil {
			return s, fmt.Errorf("connectors.custom: %s: %w", kind, err)
		}
		return s, nil
	}}
}

// customSettings decodes a kind's entry of connectors.custom. Without one, they are the zero value.
func customSettings[C any](c *config.Loaded, kind string) (settings C, err error) {
	var entry map[string]any
	if i := slices.IndexFunc(c.Connectors.Custom, func(e map[string]any) bool { return e["kind"] == kind }); i >= 0 {
		entry = c.Connectors.Custom[i]
	}
	if entry, err = c.ResolveSecrets(context.Background(), entry); err != nil {
		return settings, err
	}
	delete(entry, "kind")
	return decode[C](entry)
}

// openConnectors validates connectors.custom and opens the kinds that are wanted, in the order of their names.
func openConnectors(h *Host, wanted func(connectorKind) bool, use func(name string, c Scheme)) error {
	seen := map[string]bool{}
	for i, entry := range h.Connectors.Custom {
		name, _ := entry["kind"].(string)
		switch kind, known := connectorKinds[name]; {
		case !known || seen[name]:
			return fmt.Errorf("connectors.custom: entry %d has the kind %q, which is unknown or repeated (this binary has %q)", i+1, name, connectorKinds.names())
		case kind.keys != "":
			return fmt.Errorf("connectors.custom: %s is built in: use %s", name, kind.keys)
		}
		seen[name] = true
	}
	for _, name := range connectorKinds.names() {
		if kind := connectorKinds[name]; wanted(kind) {
			c, err := kind.open(h)
			if err != nil {
				return err
			}
			use(name, c)
		}
	}
	return nil
}

// generalHandlers returns the handlers of all connectors that are not schemes.
func generalHandlers(h *Host) (all []sdk.Handler, err error) {
	err = openConnectors(h, func(k connectorKind) bool { return !k.scheme }, func(_ string, c Scheme) { all = append(all, c.Handlers...) })
	return all, err
}

// startSchemes serves the jobs and the callbacks of each scheme connector. It returns the paths of the callbacks.
func startSchemes(h *Host) (paths []string, err error) {
	err = openConnectors(h, func(k connectorKind) bool { return k.scheme }, func(name string, c Scheme) {
		if path := c.Path + "/"; c.Callbacks != nil {
			h.listeners.routes.Handle(path, c.Callbacks)
			paths = append(paths, path)
		}
		if len(c.Handlers) > 0 {
			h.workers.serve(name, h.phee.AwaitRecovery(restored.NewBarrier(h.Client), c.Handlers))
		}
	})
	return paths, failure.AtStart(err)
}
