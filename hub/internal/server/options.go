package server

import (
	"context"
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/hub/internal/authoring/modelfiles"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/connect/systems"
	"github.com/payhub/payhub/hub/internal/durability/exporters"
)

// Option adds a part to the binary. The built-in parts and those of hub.Main come from the same With functions.
type Option func() (remove func())

// The parts of this binary. Register writes them, before any command runs.
var (
	accountSystemKinds = registry[systems.Kind]{}
	connectorKinds     = registry[connectorKind]{}
	sinkKinds          = registry[exporters.Kind]{}
	settingsKinds      = config.Kinds{AccountSystems: map[string]reflect.Type{}, Rails: map[string]reflect.Type{}}
	flowSources        []modelfiles.Source
)

// Exporters are the kinds of exporter of this binary.
var Exporters = exporters.Catalog{Kinds: sinkKinds, ZeebeVersion: gatewayVersion}

// Register adds parts. It panics on a kind that is empty or taken, which is a bug in the custom binary. Only tests call remove.
func Register(options ...Option) (remove func()) {
	var removals []func()
	for _, add := range options {
		removals = append(removals, add())
	}
	return func() {
		for _, remove := range slices.Backward(removals) {
			remove()
		}
	}
}

// WithAccountSystem adds a value of accountSystem.kind. A system that implements io.Closer is closed when the node stops.
func WithAccountSystem[C any](kind string, open func(systems.Tenant, C) (ams.System, error)) Option {
	add := accountSystemKinds.option("account system", kind, func(t systems.Tenant, settings map[string]any) (ams.System, error) {
		typed, err := decode[C](settings)
		if err != nil {
			return nil, err
		}
		system, err := open(t, typed)
		if closer, ok := system.(io.Closer); ok && err == nil && system != ams.System(t.Books) { // a ledger has its own stop
			t.Node.OnStop("account system of "+t.ID, func(context.Context) error { return closer.Close() })
		}
		return system, err
	})
	return declaring[C](add, settingsKinds.AccountSystems, kind)
}

// declaring makes an option also register the type of its settings, whose tags say which of them are public.
func declaring[C any](add Option, types registry[reflect.Type], kind string) Option {
	return func() func() { return Register(add, types.option("settings", kind, reflect.TypeFor[C]())) }
}

// WithConnector adds job handlers for the role connectors.
func WithConnector[C any](kind string, settings Settings[C], open func(*Host, C) ([]sdk.Handler, error)) Option {
	return connectorKinds.option("connector", kind, newConnectorKind(kind, settings, func(h *Host, c C) (Scheme, error) {
		handlers, err := open(h, c)
		return Scheme{Handlers: handlers}, err
	}))
}

// WithScheme adds the connector of a scheme or provider. It runs on hubs with tenants, where the inbox is.
func WithScheme[C any](kind string, settings Settings[C], open func(*Host, C) (Scheme, error)) Option {
	k := newConnectorKind(kind, settings, open)
	k.scheme = true
	return connectorKinds.option("connector", kind, k)
}

// WithExporter adds a kind of entry in exporters. The function that sinks returns is called each time the node starts to lead a partition.
func WithExporter[C any](kind string, sinks func(C) (func() audit.Sink, error)) Option {
	return sinkKinds.option("exporter", kind, exporters.KindOf(sinks))
}

// WithFlows adds models that hubs deploy at start. They replace the processes of earlier options.
func WithFlows(source modelfiles.Source) Option {
	return func() func() {
		before := flowSources
		flowSources = append(slices.Clip(before), source)
		return func() { flowSources = before }
	}
}

// registry holds the kinds of one part by their name in the configuration.
type registry[K any] map[string]K

func (r registry[K]) option(part, name string, kind K) Option {
	return func() func() {
		if _, taken := r[name]; taken || name == "" {
			panic(fmt.Sprintf("payhub: the %s kind %q is empty or already registered", part, name))
		}
		r[name] = kind
		return func() { delete(r, name) }
	}
}

func (r registry[K]) names() []string { return slices.Sorted(maps.Keys(r)) }

// decode rejects unknown keys.
func decode[C any](settings map[string]any) (typed C, err error) {
	err = config.Object(settings, &typed)
	return typed, err
}
