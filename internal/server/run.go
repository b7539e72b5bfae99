// Package server runs a payhub node: it wires the parts that the node's roles need, reports their health and stops them in order.
package server

import (
	"context"
	"errors"
	"io"
	"net"

	"github.com/payhub/payhub/adapters/mojaloop/simhub"
	"github.com/payhub/payhub/internal/config"
)

// Options configure a node.
type Options struct {
	Config  *config.Loaded
	Log     io.Writer
	Version string
	// AddressesFile receives the bound addresses once the node is ready. It may be empty.
	AddressesFile string
	// Reload reads the configuration again; nil if it cannot change. ConfigFile, if set, is watched for changes.
	Reload     func() (*config.Loaded, error)
	ConfigFile string
	// Dev is nil outside `payhub dev`.
	Dev *Dev
}

// Dev configures what only `payhub dev` has.
type Dev struct {
	// FlowsDir is a folder of models to deploy and watch. It may be empty.
	FlowsDir string
	// Scheme creates the simulated Mojaloop scheme, which is served at SchemeListen.
	Scheme       func(simhub.Setup) (*simhub.Hub, error)
	SchemeListen string
}

func (o Options) node() *node {
	n := newNode(o.Config, NewLog(o.Log, &o.Config.Config))
	n.version, n.reread, n.configFile = o.Version, o.Reload, o.ConfigFile
	n.metrics.MustRegister(buildMetric(o.Version))
	if o.Dev != nil {
		n.dev, n.devScheme, n.flowsDir = true, o.Dev, o.Dev.FlowsDir
	}
	return n
}

// Run runs a node until ctx ends or a fatal error occurs.
func Run(ctx context.Context, o Options) error {
	if err := unsupported(o.Config); err != nil {
		return err
	}
	return o.node().run(ctx, o.AddressesFile, startParts)
}

// RunConnectors runs a node that serves only the named BuiltinConnectors.
func RunConnectors(ctx context.Context, o Options, names []string) error {
	return o.node().run(ctx, o.AddressesFile, func(ctx context.Context, n *node) error { return n.serveBuiltins(ctx, names) })
}

// StartConnector serves one of the BuiltinConnectors, without listeners, until stop is called.
func StartConnector(ctx context.Context, o Options, name string) (stop func(), err error) {
	n := o.node()
	if err := n.serveBuiltins(ctx, []string{name}); err != nil {
		return nil, errors.Join(err, n.end(drainTime))
	}
	return func() { _ = n.end(drainTime) }, nil
}

// OwnProcess lets nodes change process-wide settings: the garbage collector and the umask.
func OwnProcess() {
	ownsProcess = true
	tuneCollector()
}

// AccountSystemKinds returns the values of accountSystem.kind.
func AccountSystemKinds() []string { return accountSystemKinds.names() }

// WriteAddress writes an addresses file with one listener.
func WriteAddress(file, name string, l net.Listener) error { return listeners{name: l}.write(file) }

// ReadExporterEntry decodes an entry of exporters, with its secrets resolved.
func ReadExporterEntry(ctx context.Context, c *config.Loaded, settings map[string]any) (entry ExporterEntry, err error) {
	resolved, err := withSecrets(ctx, (&node{Loaded: c}).secrets(), settings)
	if err != nil {
		return entry, err
	}
	return entry, config.Object(resolved.(map[string]any), &entry)
}
