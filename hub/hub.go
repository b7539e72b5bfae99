// Package hub builds a payhub binary with your own account systems, rails, connectors, exporters and flows:
//
//	func main() {
//		hub.Main(
//			hub.WithAccountSystem("acme", acme.Open),
//			hub.WithConnector("screening", screening.Handlers),
//			hub.WithFlows(models),
//		)
//	}
//
// The binary has every command, setting and built-in part of payhub.
//
// # Settings
//
// Each part declares its settings as a struct C whose fields have koanf tags. payhub decodes the part's entry in the configuration
// into it, without the key kind. An unknown key is an error, a time.Duration is written as 5s, and {{secrets.NAME}} in a string is
// replaced with the secret. `payhub config show` masks all of these values.
//
// `payhub config apply` stores the settings of rails and account systems in the log, so it accepts a literal text or number only in a
// field with the tag setting:"public", "user", "url" or "file". Any other counts as a secret, and must be a reference.
//
// A part's constructor validates its settings and must not connect to anything: `payhub config show` calls it too, and a system
// that is down must not keep the hub from starting. `payhub config apply` calls the constructors again, and closes the previous parts
// after their calls have ended. Main panics if a kind is empty or registered twice.
//
// # Reading the source
//
// The model of a payment is internal/payment, at the root of the module. hub/internal/orders starts payments, and
// hub/internal/execution moves their money.
package hub

import (
	"context"
	"io"
	"io/fs"
	"net/http"
	_ "time/tzdata" // tenants' time zones work on a machine or in an image without a zone database

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/authoring/modelfiles"
	"github.com/payhub/payhub/hub/internal/cli"
	"github.com/payhub/payhub/hub/internal/connect/rails"
	"github.com/payhub/payhub/hub/internal/connect/systems"
	"github.com/payhub/payhub/hub/internal/server"
)

// Option adds a part to the binary.
type Option struct{ part server.Option }

// Main runs the payhub command line with the options' parts and exits the process.
func Main(options ...Option) {
	register(options)
	cli.Main()
}

// Run runs one payhub command line in this process, with empty input, and returns its exit code. It is meant for tests. The arguments
// exclude the program's name, environ replaces the environment, and cancelling ctx acts as SIGTERM.
//
// The options' parts are registered for the whole process until Run returns. A call with options must therefore not start or end
// while another call runs.
func Run(ctx context.Context, args, environ []string, stdout, stderr io.Writer, options ...Option) int {
	unregister := register(options)
	defer unregister()
	return cli.Run(ctx, args, environ, stdout, stderr)
}

func register(options []Option) (unregister func()) {
	var parts []server.Option
	for _, o := range options {
		if o.part != nil {
			parts = append(parts, o.part)
		}
	}
	return server.Register(parts...)
}

// Tenant is the institution that an account system is opened for.
type Tenant struct {
	// ID is the tenant's id in the configuration.
	ID string
	// Notes are the tenant's durable write-once registers, for guard.New. The constructor must not read or write them.
	Notes guard.Notes
}

// WithAccountSystem adds a value of a tenant's accountSystem.kind. Each node that serves jobs calls open once per such tenant.
// A system that implements io.Closer is closed when the node stops.
func WithAccountSystem[C any](kind string, open func(Tenant, C) (ams.System, error)) Option {
	return Option{server.WithAccountSystem(kind, func(t systems.Tenant, settings C) (ams.System, error) {
		return open(Tenant{ID: t.ID, Notes: t.Notes}, settings)
	})}
}

// RailEntry is the entry of a tenant's rails that a rail is opened for.
type RailEntry struct {
	// Tenant is the tenant's id, and ID is the rail's.
	Tenant, ID string
}

// WithRail adds a value of kind in a tenant's rails. Each node with the role hub or connectors calls open once per such entry. The keys
// id, pollEvery, maxPending, incomingKeys, references and lowBalance belong to payhub. A rail that implements io.Closer is closed when
// the node stops.
func WithRail[C any](kind string, open func(RailEntry, C) (rail.Rail, error)) Option {
	return Option{server.WithRail(kind, func(e rails.Entry, settings C) (rail.Rail, error) {
		return open(RailEntry{Tenant: e.Tenant, ID: e.ID}, settings)
	})}
}

// WithConnector adds job handlers, which nodes with the role connectors serve. Their settings are the entry of connectors.custom
// with this kind; without an entry they are the zero value.
func WithConnector[C any](kind string, handlers func(C) ([]sdk.Handler, error)) Option {
	return Option{server.WithConnector(kind, server.Settings[C]{}, func(_ *server.Host, settings C) ([]sdk.Handler, error) {
		return handlers(settings)
	})}
}

// Node is what a scheme connector uses of the node that runs it. Its constructor must not call either field, and both are nil
// in `payhub config show`.
type Node struct {
	// Engine is the client of the node's gateway.
	Engine *sdk.Client
	// Inbox stores an inbound message durably and delivers it to the flow that waits for it. Acknowledge a callback only after
	// Receive has succeeded.
	Inbox interface {
		Receive(context.Context, contract.Inbound) (contract.Receipt, error)
	}
}

// Scheme is the connector of a payment scheme or provider.
type Scheme struct {
	Handlers []sdk.Handler
	// Callbacks serves the requests below /callbacks/KIND/ on the HTTP and callback listeners, with that prefix removed. It may be nil.
	// payhub requires no credentials there, so the handler must authenticate the sender.
	Callbacks http.Handler
}

// WithScheme adds a connector that also receives callbacks, as those of Mojaloop, GSMA and M-PESA do. It runs on nodes with the role hub
// that have tenants. Its settings are as for WithConnector.
func WithScheme[C any](kind string, open func(Node, C) (Scheme, error)) Option {
	return Option{server.WithScheme(kind, server.Settings[C]{}, func(h *server.Host, settings C) (server.Scheme, error) {
		s, err := open(Node{Engine: h.Client, Inbox: h.Inbox}, settings)
		opened := server.Scheme{Handlers: s.Handlers, Path: "/callbacks/" + kind}
		if s.Callbacks != nil {
			opened.Callbacks = http.StripPrefix(opened.Path, s.Callbacks)
		}
		return opened, err
	})}
}

// WithExporter adds a kind of entry in exporters. The function that sinks returns is called each time the node starts to lead a
// partition. The keys id, filter, mask and required belong to payhub.
func WithExporter[C any](kind string, sinks func(C) (func() audit.Sink, error)) Option {
	return Option{server.WithExporter(kind, sinks)}
}

// WithFlows adds the BPMN, DMN, form and YAML workflow files in files. Nodes with the role hub deploy them at start. A process with the
// id of a ready flow replaces that flow.
func WithFlows(files fs.FS) Option { return Option{server.WithFlows(modelfiles.In(files))} }
