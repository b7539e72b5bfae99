package server

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/trace"
	"github.com/payhub/payhub/engine/cluster/gossip"
	"github.com/payhub/payhub/engine/gateway"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/hub/operations"
	"github.com/payhub/payhub/internal/auth/guard"
	"github.com/payhub/payhub/internal/certificate"
	"github.com/payhub/payhub/internal/config"
	"github.com/payhub/payhub/internal/httpguard"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"golang.org/x/net/netutil"
)

// drainTime is how long a node may take to end after it was asked to; a second signal ends it at
// once.
const drainTime = 9 * time.Second

// fatalTime is how long a node may take to end after an error of its disk: until then callers wait for answers that
// others could give.
const fatalTime = 300 * time.Millisecond

// requestDrain is how much of it goes to HTTP requests that are under way. A caller that sends its
// request slowly must not use up the time of the handlers that have money in their hands.
const requestDrain = 2 * time.Second

// requestTime is how long a caller may take to send a request, head and body: one that never ends must not keep a
// connection for ever. The longest that is taken, a deployment, has 4 MiB.
const requestTime = 15 * time.Second

// node is one payhub process: its configuration, its listeners, and what runs in it. Parts
// register what ends them and what makes them ready; parts.go starts them.
type node struct {
	*config.Loaded
	log       *slog.Logger
	metrics   *prometheus.Registry
	outside   outside
	calls     *callMetrics
	record    trace.Recorder // nil while traces are not recorded
	listeners listeners
	gossip    *gossip.Sockets
	// clients are the certificates that the listeners for clients show and ask for; nil: they are open to everybody.
	clients *certificate.Source
	backups backupService
	joined  atomic.Pointer[enginenode.Gateway] // this gateway alone, once it has joined its cluster

	reloading
	simulating
	served
	// ending ends when HTTP listeners begin to: then nobody is left waiting for what may come.
	ending     context.Context
	endWaiting context.CancelFunc

	progress progress

	upkeep
	fatal  chan error
	failed atomic.Bool // something fatal has happened
}

// reloading is the source of the settings that may change while the node runs.
type reloading struct {
	version    string
	reread     func() (*config.Loaded, error) // nil if they cannot change
	configFile string                         // empty without one
}

// simulating is what only `payhub dev` has.
type simulating struct {
	// dev is set for `payhub dev`: simulators and two tenants with ledgers.
	dev   bool
	clock devClock
	// devScheme is what dev is told about the Mojaloop scheme that it simulates.
	devScheme *Dev
	// simulatedScheme serves that scheme; nil when no tenant takes part in it.
	simulatedScheme http.Handler
	// flowsDir is the folder of models that dev deploys and watches; empty is none.
	flowsDir string
}

// served is what a node's listeners serve. The gateway's parts are nil without one.
type served struct {
	guard    *guard.Guard // of all listeners for clients; nil in the mode none
	gateway  *gateway.Server
	rest     http.Handler             // the engine's REST API
	routes   *http.ServeMux           // of the hub's HTTP listener
	actions  *operations.API          // runs its batch operations; set by the hub before it serves
	bindings atomic.Pointer[bindings] // nil until the hub has started its tenants
}

// upkeep is what runs in a node, and how it is ended and checked.
type upkeep struct {
	lock    sync.Mutex
	stops   []stop
	checks  []check
	workers []*sdk.Worker // of connectors
}

type stop struct {
	what string
	do   func(context.Context) error
}

type check struct {
	what string
	do   func() error
}

func newNode(loaded *config.Loaded, log *slog.Logger) *node {
	n := &node{
		Loaded: loaded, log: log, metrics: prometheus.NewRegistry(), outside: newOutside(&loaded.Config), listeners: listeners{}, fatal: make(chan error, 1),
	}
	n.ending, n.endWaiting = context.WithCancel(context.Background())
	n.metrics.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	n.calls = newCallMetrics(n.metrics)
	return n
}

// onStop registers what ends a part. Parts end in the opposite order of their start.
func (n *node) onStop(what string, do func(context.Context) error) {
	n.lock.Lock()
	defer n.lock.Unlock()
	n.stops = append(n.stops, stop{what, do})
}

// onReady registers what must hold for the node to be ready; an error says what does not.
func (n *node) onReady(what string, do func() error) {
	n.lock.Lock()
	defer n.lock.Unlock()
	n.checks = append(n.checks, check{what, do})
}

// notReady lists the checks that do not pass, with their reasons.
func (n *node) notReady() []string {
	n.lock.Lock()
	checks := append([]check(nil), n.checks...)
	n.lock.Unlock()
	var reasons []string
	for _, c := range checks {
		if err := c.do(); err != nil {
			reasons = append(reasons, c.what+": "+err.Error())
		}
	}
	return reasons
}

// fail ends the node because of an error after which nothing may be acknowledged any more. It
// may be called from any goroutine; the first error counts.
func (n *node) fail(err error) {
	n.failed.Store(true)
	select {
	case n.fatal <- err:
	default:
	}
}

// serveHTTP serves a handler on a bound listener until the node ends, to the clients of gateway.security.
func (n *node) serveHTTP(name string, handler http.Handler) {
	var security *tls.Config
	if n.clients != nil {
		security = n.clients.Server(n.clientAuth(), "h2", "http/1.1")
	}
	n.serveSecured(name, handler, security)
}

// serveSecured does what serveHTTP does, with a security of the listener's own; nil is none.
func (n *node) serveSecured(name string, handler http.Handler, security *tls.Config) {
	s := n.Gateway.Security
	if name == listenHTTP {
		handler = httpguard.RateLimit(s.RateLimit, time.Now, handler)
		if n.guard != nil {
			handler = n.guard.HTTP(handler)
		}
	}
	// Schemes and providers call under names of their choosing, and a rejected callback would leave a payment in doubt.
	strict := name != listenScheme && name != listenCallbacks && (len(s.Hosts) > 0 || n.dev && security == nil)
	handler = httpguard.Browsers(httpguard.Hosts{Names: s.Hosts, Strict: strict}, handler)
	server := &http.Server{Handler: handler, TLSConfig: security, ReadTimeout: requestTime, ErrorLog: slog.NewLogLogger(n.log.Handler(), slog.LevelDebug)}
	server.RegisterOnShutdown(n.endWaiting)
	listener := n.listeners[name]
	if s.MaxConnections > 0 {
		listener = netutil.LimitListener(listener, s.MaxConnections)
	}
	go func() {
		if err := serveOn(server, listener); !errors.Is(err, http.ErrServerClosed) {
			n.fail(fmt.Errorf("the %s listener ended: %w", name, err))
		}
	}()
	n.onStop(name+" listener", func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, requestDrain)
		defer cancel()
		if err := server.Shutdown(ctx); err != nil {
			return server.Close()
		}
		return nil
	})
}

// run starts the node, writes its addresses once everything is ready, and ends it when the
// context ends or something fatal happens.
func (n *node) run(ctx context.Context, addressesFile string, start func(context.Context, *node) error) error {
	defer n.listeners.close()
	if err := n.bind(); err != nil {
		return err
	}
	n.keepFilesPrivate()
	if err := n.openCertificates(); err != nil {
		return err
	}
	if err := n.openGuard(); err != nil {
		return errors.Join(failed("start", err.Error(), ""), n.drain())
	}
	n.log.Info("payhub starts", "version", n.version, "roles", n.Roles, "data", n.Engine.Data, "cluster", n.Engine.ClusterID, "node", n.Engine.NodeID)
	starting := make(chan struct{})
	n.onReady("start", func() error {
		select {
		case <-starting:
			return nil
		default:
			return n.isStarting()
		}
	})
	n.serveHTTP(listenManagement, n.managementHandler())
	if err := n.startTracing(ctx); err != nil {
		return errors.Join(err, n.drain())
	}
	err := start(ctx, n)
	switch {
	case err == nil:
		close(starting)
		err = n.serve(ctx, addressesFile)
	case ctx.Err() != nil:
		n.log.Info("shutdown requested during startup", "start", err)
		err = nil
	}
	return errors.Join(err, n.drain())
}

// bind opens every listener of the node before anything is started, so that a used port is
// found while nothing has happened yet.
func (n *node) bind() error {
	wanted := []struct{ name, address string }{{listenManagement, n.Management.Listen}}
	if n.HasRole("gateway") {
		wanted = append(wanted, struct{ name, address string }{listenGRPC, n.GRPC.Listen})
	}
	if n.clustered() {
		wanted = append(wanted, struct{ name, address string }{listenNode, n.Node.Listen})
	}
	if n.HasRole("hub") || n.HasRole("gateway") {
		wanted = append(wanted, struct{ name, address string }{listenHTTP, n.HTTP.Listen})
	}
	for _, l := range wanted {
		if err := n.listeners.bind(l.name, l.address); err != nil {
			return err
		}
	}
	if n.clustered() {
		return n.bindGossip()
	}
	return nil
}

// bindGossip opens gossip's two sockets, which have the same port.
func (n *node) bindGossip() error {
	sockets, err := gossip.Bind(n.Gossip.Listen)
	if err != nil {
		return failed("start", "gossip.listen: "+err.Error(), "choose another address with --gossip-listen; port 0 picks a free one")
	}
	n.gossip, n.listeners[listenGossip] = sockets, sockets.TCP
	return nil
}

// waitingSaid is how often a node that is not ready says what it waits for. One of a cluster waits for the others
// however long they take.
const waitingSaid = 10 * time.Second

// serve waits until the node is ready, says where it is, and waits for its end.
func (n *node) serve(ctx context.Context, addressesFile string) error {
	poll := time.NewTicker(10 * time.Millisecond)
	defer poll.Stop()
	said := time.Now()
	for started := time.Now(); ; {
		reasons := n.notReady()
		if len(reasons) == 0 {
			break
		}
		if time.Since(started) > time.Minute && !n.clustered() {
			return failed("start", fmt.Sprintf("not ready after a minute: %v", reasons), "see the log above")
		}
		if time.Since(said) > waitingSaid {
			said = time.Now()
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
	n.progress.started.Store(true)
	if addressesFile != "" {
		if err := n.listeners.write(addressesFile); err != nil {
			return err
		}
	}
	addresses := n.listeners.addresses()
	n.log.Info("payhub is ready", "version", n.version, "grpc", addresses[listenGRPC], "http", addresses[listenHTTP], "management", addresses[listenManagement])
	select {
	case <-ctx.Done():
		n.log.Info("shutting down")
		return nil
	case err := <-n.fatal:
		return failed("payhub", err.Error(), "nothing is acknowledged after this; fix the cause and restart")
	}
}

// drain ends the parts, last started first. After a fatal error there is nothing left to wait for: what takes longer
// than fatalTime is left as it is, as a crash would.
func (n *node) drain() error {
	if !n.failed.Load() {
		return n.end(drainTime)
	}
	ended := make(chan error, 1)
	go func() { ended <- n.end(fatalTime) }()
	select {
	case err := <-ended:
		return err
	case <-time.After(fatalTime):
		return nil
	}
}

// end ends the parts, last started first, within a time.
func (n *node) end(within time.Duration) error {
	ctx, cancel := context.WithTimeout(context.Background(), within)
	defer cancel()
	n.lock.Lock()
	stops := n.stops
	n.stops = nil
	n.lock.Unlock()
	var errs []error
	for i := len(stops) - 1; i >= 0; i-- {
		if err := stops[i].do(ctx); err != nil {
			errs = append(errs, fmt.Errorf("%s did not stop cleanly: %w", stops[i].what, err))
		}
	}
	return errors.Join(errs...)
}
