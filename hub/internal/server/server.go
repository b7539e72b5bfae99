package server

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/hub/internal/authoring/scenario"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/connect"
	"github.com/payhub/payhub/hub/internal/dev/processtest"
	"github.com/payhub/payhub/hub/internal/durability/restore"
	"github.com/payhub/payhub/hub/internal/execution/ledgers"
	"github.com/payhub/payhub/hub/internal/server/telemetry"
	"github.com/payhub/payhub/internal/platform/failure"
	"github.com/payhub/payhub/internal/sim/simhub"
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

	purger *processtest.Purger // nil outside `payhub dev --temporary`
	// mocks is nil outside a scenario's case.
	mocks *scenario.Mocks
}

// Dev configures what only `payhub dev` has.
type Dev struct {
	// FlowsDir is a folder of models to deploy and watch. It may be empty.
	FlowsDir string
	// Scheme creates the simulated Mojaloop scheme, which is served at SchemeListen.
	Scheme       func(simhub.Setup) (*simhub.Hub, error)
	SchemeListen string
	// TemporaryDir is the data folder of --temporary, which a purge empties. It needs Options.Reload.
	TemporaryDir string
	// Demo is nil without --demo.
	Demo Demo
	// Publish serves the HTTP port of a demo on all interfaces.
	Publish bool
	// KeyOutput is nil without --keys. Otherwise the payment API requires a key, and one is printed there.
	KeyOutput io.Writer
}

// node is what every part needs.
type node struct {
	*config.Loaded
	*lifecycle
	options   Options
	dev       bool
	log       *slog.Logger
	telemetry *telemetry.Telemetry
	// devActuator is nil outside `payhub dev`.
	devActuator *processtest.Actuator
	expiries    connect.Expiries
	// tenants is set once a hub watches their bindings, and rebound once it has reloaded them from that configuration.
	tenants atomic.Pointer[tenant.Directory]
	rebound atomic.Pointer[config.Loaded]
	// unwatched has the last result of currentTenants on a node that is no hub.
	unwatched atomic.Pointer[tenantsOfFile]
	// generations is shared by all views of the node.
	generations *generations
}

// process has the parts that exist before those of the roles start, because the management listener reports on them.
type process struct {
	*node
	listeners *listeners
	cluster   *membership
	workers   *workers
}

func newProcess(o Options) process {
	t := telemetry.New(&o.Config.Config, o.Log, o.Version)
	n := &node{Loaded: o.Config, lifecycle: newLifecycle(), options: o, dev: o.Dev != nil, log: t.Log, telemetry: t}
	if n.dev {
		n.devActuator = &processtest.Actuator{Settings: n.Loaded, Log: n.log, Purger: o.purger, HasStarted: n.started.Load}
	}
	p := process{node: n, listeners: newListeners(n), cluster: &membership{}, workers: &workers{node: n}}
	n.generations = &generations{root: p, durable: p, kept: map[any]any{}}
	return p
}

// Run runs a node until ctx ends or a fatal error occurs.
func Run(ctx context.Context, o Options) error {
	if err := restore.CheckDrill(o.Config); err != nil {
		return err
	}
	if err := checkRoles(o.Config); err != nil {
		return err
	}
	if o.Dev == nil {
		if err := checkSafeStart(ctx, o.Config); err != nil {
			return failure.Usage("configuration", err.Error(), "")
		}
	}
	if err := ledgers.CheckFiles(o.Config); err != nil {
		return err
	}
	if err := restore.CheckFirstStart(ctx, o.Config, o.Dev != nil); err != nil {
		return err
	}
	if o.Dev != nil && o.Dev.TemporaryDir != "" {
		return processtest.RunPurgeable(ctx, o.Dev.TemporaryDir, func(ctx context.Context, p *processtest.Purger) (err error) {
			if o.purger = p; p.HasPurged() { // A node writes the addresses of its simulators into its configuration.
				if o.Config, err = o.Reload(); err != nil {
					return err
				}
			}
			return run(ctx, o, startRoles)
		})
	}
	return run(ctx, o, startRoles)
}

func run(ctx context.Context, o Options, start func(context.Context, process) error) (err error) {
	p := newProcess(o)
	n := p.node
	defer p.listeners.close()
	defer func() { err = errors.Join(err, n.drain()) }()
	if err := p.listeners.bindRoles(); err != nil {
		return err
	}
	keepFilesPrivate(n)
	if err := p.listeners.secure(); err != nil {
		return err
	}
	n.log.Info("payhub starts", "version", o.Version, "roles", n.Roles, "data", n.Engine.Data, "cluster", n.Engine.ClusterID, "node", n.Engine.NodeID)
	p.listeners.serve(listenManagement, managementHandler(p))
	if err := startTracing(ctx, n); err != nil {
		return err
	}
	watchFile(p)
	watchAPIKeys(n)
	serveDemo(p)
	if err := start(ctx, p); err != nil {
		if ctx.Err() == nil {
			return err
		}
		n.log.Info("shutdown requested during startup", "start", err)
		return nil
	}
	n.phase.Store(nil)
	runDemo(p)
	return serve(ctx, n, p.listeners.addresses())
}

func startTracing(ctx context.Context, n *node) error {
	stop, err := n.telemetry.StartTracing(ctx)
	if err != nil {
		return failure.Usage("configuration", "tracing.endpoint: "+err.Error(), "")
	}
	n.onStop("tracing", stop)
	return nil
}

// notReadyLogInterval is how often a starting node logs what it waits for. A node of a cluster waits for the others without a timeout.
const notReadyLogInterval = 10 * time.Second

// serve waits until the node is ready, publishes its addresses, and waits for its end.
func serve(ctx context.Context, n *node, addresses map[string]string) error {
	poll := time.NewTicker(10 * time.Millisecond)
	defer poll.Stop()
	started, logged := time.Now(), time.Now()
	for reasons := n.notStarted(); len(reasons) > 0; reasons = n.notStarted() {
		if time.Since(started) > time.Minute && !n.Clustered() {
			return failure.New("start", fmt.Sprintf("not ready after a minute: %v", reasons), "see the log above")
		}
		if time.Since(logged) > notReadyLogInterval {
			logged = time.Now()
			n.log.Warn("payhub is not ready yet", "reasons", reasons)
		}
		select {
		case <-ctx.Done():
			return nil
		case err := <-n.fatal:
			return err
		case <-poll.C:
		}
	}
	if err := announceDrill(n, addresses); err != nil {
		return err
	}
	n.started.Store(true)
	if err := WriteAddresses(n.options.AddressesFile, addresses); err != nil {
		return err
	}
	n.log.Info("payhub is ready", "version", n.options.Version, "grpc", addresses[listenGRPC], "http", addresses[listenHTTP], "management", addresses[listenManagement])
	select {
	case <-ctx.Done():
		return leave(n)
	case err := <-n.fatal:
		return fatalFailure(err)
	}
}

// leave reports "not ready" for shutdown.delay, while the node still serves.
func leave(n *node) error {
	n.leaving.Store(true)
	n.log.Info("shutting down")
	select {
	case <-time.After(n.Shutdown.Delay):
		return nil
	case err := <-n.fatal:
		return fatalFailure(err)
	}
}

func fatalFailure(err error) error {
	return failure.New("payhub", err.Error(), "nothing is acknowledged after this; fix the cause and restart")
}
