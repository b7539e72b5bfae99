package server

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"slices"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/internal/config"
)

// registry holds the kinds of one part by their name in the configuration. It is written only before a command runs.
type registry[K any] map[string]K

// add panics on a name that is empty or taken, which is a bug in the custom binary.
func (r registry[K]) add(part, name string, kind K) (remove func()) {
	if _, taken := r[name]; taken || name == "" {
		panic(fmt.Sprintf("payhub: the %s kind %q is empty or already registered", part, name))
	}
	r[name] = kind
	return func() { delete(r, name) }
}

func (r registry[K]) names() []string { return slices.Sorted(maps.Keys(r)) }

// connectorKind makes job handlers from an entry of connectors.custom, which is nil if there is none.
type connectorKind func(n *node, entry map[string]any) ([]sdk.Handler, error)

// connectorKinds are the connectors that belong to no scheme and no account system.
var connectorKinds = registry[connectorKind]{"http": builtIn((*node).httpHandlers), "notify": builtIn((*node).notifyHandlers)}

// builtIn makes the kind of a connector that has its own keys in the configuration.
func builtIn(handlers func(*node) ([]sdk.Handler, error)) connectorKind {
	return func(n *node, entry map[string]any) ([]sdk.Handler, error) {
		if entry != nil {
			return nil, fmt.Errorf("connectors.custom: %s is built in: use connectors.http, connectors.mail and connectors.webhook", entry["kind"])
		}
		return handlers(n)
	}
}

// RegisteredFlows are the models of a custom binary.
var RegisteredFlows []fs.FS

// RegisterAccountSystem adds a value of accountSystem.kind.
func RegisterAccountSystem[C any](kind string, open func(tenant string, notes guard.Notes, settings C) (ams.System, error)) (remove func()) {
	return accountSystemKinds.add("account system", kind, systemOf(func(t tenantSetup, settings C) (ams.System, error) {
		system, err := open(t.id, t.notes, settings)
		if closer, ok := system.(io.Closer); ok && err == nil {
			t.node.onStop("account system of "+t.id, func(context.Context) error { return closer.Close() })
		}
		return system, err
	}))
}

// RegisterExporter adds a kind of entry in exporters.
func RegisterExporter[C any](kind string, sinks func(C) (func() audit.Sink, error)) (remove func()) {
	return sinkKinds.add("exporter", kind, sinksOf(sinks))
}

// RegisterConnector adds job handlers, which an entry of connectors.custom configures.
func RegisterConnector[C any](kind string, handlers func(C) ([]sdk.Handler, error)) (remove func()) {
	return connectorKinds.add("connector", kind, func(n *node, entry map[string]any) (made []sdk.Handler, err error) {
		settings, err := n.resolved(entry)
		if err == nil {
			delete(settings, "kind")
			made, err = withSettings(settings, handlers)
		}
		if err != nil {
			return nil, fmt.Errorf("connectors.custom: %s: %w", kind, err)
		}
		return made, nil
	})
}

// RegisterFlows adds models that are deployed at start.
func RegisterFlows(files fs.FS) { RegisteredFlows = append(RegisteredFlows, files) }

// withSettings decodes settings into the type that open takes.
func withSettings[C, T any](settings map[string]any, open func(C) (T, error)) (part T, err error) {
	var typed C
	if err := config.Object(settings, &typed); err != nil {
		return part, err
	}
	return open(typed)
}

// resolved returns a copy of settings with each {{secrets.NAME}} replaced.
func (n *node) resolved(settings map[string]any) (map[string]any, error) {
	copied, err := withSecrets(context.Background(), n.secrets(), settings)
	if err != nil {
		return nil, err
	}
	return copied.(map[string]any), nil
}

// registeredHandlers returns the handlers of all connectorKinds. A custom one without an entry in connectors.custom gets zero settings.
func (n *node) registeredHandlers() (all []sdk.Handler, err error) {
	entries := map[string]map[string]any{}
	for i, entry := range n.Connectors.Custom {
		kind, _ := entry["kind"].(string)
		if connectorKinds[kind] == nil || entries[kind] != nil {
			return nil, fmt.Errorf("connectors.custom: entry %d has the kind %q, which is unknown or repeated (this binary has %q)", i+1, kind, connectorKinds.names())
		}
		entries[kind] = entry
	}
	for _, kind := range connectorKinds.names() {
		handlers, err := connectorKinds[kind](n, entries[kind])
		if err != nil {
			return nil, err
		}
		all = append(all, handlers...)
	}
	return all, nil
}
