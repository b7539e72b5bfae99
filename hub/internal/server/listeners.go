package server

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"syscall"
	"time"

	"github.com/payhub/payhub/engine/cluster/gossip"
	"github.com/payhub/payhub/hub/internal/config/netconf"
	"github.com/payhub/payhub/hub/internal/connect"
	"github.com/payhub/payhub/hub/internal/server/access"
	"github.com/payhub/payhub/internal/platform/atomicfile"
	"github.com/payhub/payhub/internal/platform/certificate"
	"github.com/payhub/payhub/internal/platform/failure"
	"github.com/payhub/payhub/internal/platform/httpguard"
	"github.com/payhub/payhub/internal/platform/network"
	"github.com/payhub/payhub/internal/platform/rejection"
	"golang.org/x/net/netutil"
	"google.golang.org/grpc"
)

// The names of listeners, as in the addresses file.
const (
	listenGRPC       = "grpc"
	listenHTTP       = "http"
	listenManagement = "management"
	listenNode       = "node"
	listenGossip     = "gossip"
	listenScheme     = "scheme"
	listenCallbacks  = "callbacks"
	// The simulators of payhub dev.
	listenMojaloop = "mojaloop"
	listenGSMA     = "provider"
	listenMPESA    = "mpesa"
)

const (
	// requestDrain is the share of drainTimeout for HTTP requests in flight. A slow client must not use up the time that job handlers need.
	requestDrain = 2 * time.Second
	// requestTimeout bounds the reading of a request. The largest, a deployment, has 4 MiB.
	requestTimeout = 15 * time.Second
	// idleTimeout outlasts the pools of usual clients: 30 s in Camunda's Java client, 60 s in proxies, and 90 s in Go. A POST fails if
	// the server closes its connection just as the client reuses that.
	idleTimeout = 2 * time.Minute
)

// listeners binds a node's addresses and serves HTTP on them.
type listeners struct {
	node    *node
	bound   map[string]net.Listener
	boundMu *sync.Mutex // a later generation may bind a listener
	gossip  *gossip.Sockets
	access  *access.Control // set by secure
	// gossipPlan is set together with gossip.
	gossipPlan gossipPlan
	// inProcess spares the node's own gateway client the socket. It is set by startGateway.
	inProcess []grpc.DialOption
	// unmetered is inProcess for the node's own polls, without metrics and access control.
	unmetered grpc.DialOption
	// routes are those of the HTTP listener. Parts add theirs before serveRoutes.
	routes *http.ServeMux
	// common are the routes that every generation has.
	common map[string]http.Handler
	// endpoints collects what a generation serves, by listener. It is nil outside a generation.
	endpoints map[string]endpoint
	// rejections is nil unless the node has the role hub and an operations store.
	rejections *rejection.Recorder
	// draining ends when the first listener stops, so that long polls return.
	draining context.Context
	drain    context.CancelFunc
}

func newListeners(n *node) *listeners {
	l := &listeners{node: n, bound: map[string]net.Listener{}, access: &access.Control{}, routes: http.NewServeMux()}
	l.boundMu, l.common = &sync.Mutex{}, map[string]http.Handler{}
	l.draining, l.drain = context.WithCancel(context.Background())
	return l
}

// handleCommon adds a route that does not depend on the tenants' settings.
func (l *listeners) handleCommon(pattern string, handler http.Handler) {
	l.routes.Handle(pattern, handler)
	l.common[pattern] = handler
}

// bindRoles opens the listeners of the node's roles. It runs first, so that a port in use is found before anything starts.
func (l *listeners) bindRoles() (err error) {
	n := l.node
	for _, one := range []struct {
		name, address string
		wanted        bool
	}{
		{listenManagement, n.Management.Listen, true},
		{listenGRPC, n.GRPC.Listen, n.HasRole("gateway")},
		{listenNode, n.Node.Listen, n.Clustered()},
		{listenHTTP, n.HTTP.Listen, n.HasRole("hub") || n.HasRole("gateway")},
	} {
		if !one.wanted {
			continue
		}
		if err := l.bind(one.name, one.address); err != nil {
			return err
		}
	}
	if !n.Clustered() {
		return nil
	}
	if l.gossip, err = gossip.Bind(n.Gossip.Listen); err != nil {
		return failure.New("start", "gossip.listen: "+err.Error(), "choose another address with --gossip-listen; port 0 picks a free one")
	}
	l.bound[listenGossip] = l.gossip.TCP
	l.gossipPlan = systemResolver.planGossip(l.gossip.Addr(), n.Gossip.Advertise, n.Engine.InitialContactPoints)
	return nil
}

// bind opens a listener, once. If the port is in use, the error names its owner.
func (l *listeners) bind(name, address string) error {
	l.boundMu.Lock()
	defer l.boundMu.Unlock()
	if l.bound[name] != nil {
		return nil
	}
	listener, err := l.listen(name, address)
	if err != nil {
		key := name + ".listen"
		hint := "choose another address with --" + name + "-listen"
		if errors.Is(err, syscall.EADDRINUSE) {
			why := fmt.Sprintf("%s cannot listen on %s: the port is in use", key, address)
			if owner := network.PortOwner(address); owner != "" {
				why += " by " + owner
			}
			return failure.New("start", why, "stop that, or "+hint+"; port 0 picks a free one")
		}
		return failure.New("start", fmt.Sprintf("%s cannot listen on %s: %v", key, address, failure.Innermost(err)), hint)
	}
	l.bound[name] = listener
	return nil
}

func (l *listeners) listen(name, address string) (net.Listener, error) {
	if name == listenHTTP && l.node.dev && l.node.options.Dev.Publish {
		return l.listenPublished(address)
	}
	return l.openSocket(name, address)
}

func (l *listeners) openSocket(name, address string) (net.Listener, error) {
	if p := l.node.options.purger; p != nil {
		return p.Listen(name, address)
	}
	return network.Listen(address)
}

// secure opens the certificates and the access control of the gRPC, HTTP and management listeners.
func (l *listeners) secure() (err error) {
	var certificates *certificate.Source
	if s := l.node.Gateway.Security; s.Mode != "none" && s.Cert != "" {
		if certificates, err = openCertificates(l.node, "gateway", netconf.Certificates{Cert: s.Cert, Key: s.Key, CA: s.CA}); err != nil {
			return err
		}
	}
	l.access, err = openAccess(l.node, certificates)
	return failure.AtStart(err)
}

// serveRoutes serves the HTTP listener.
func (l *listeners) serveRoutes() {
	unknown := notFound
	if l.node.IsDrill {
		unknown = notFoundInDrill
	}
	l.routes.HandleFunc("/", unknown)
	handler := httpguard.RateLimit(l.node.Gateway.Security.RateLimit, time.Now, l.node.telemetry.Instrument(l.routes))
	handler = l.rejections.Watch(l.recordedRoute, l.access.HTTP(handler))
	// Payment Hub EE's callers end some of its paths in a slash.
	l.serve(listenHTTP, httpguard.TrimSlash(handler, "/channel/", "/batch", "/accounts/", "/api/v1/"))
}

// serveCallbacks serves callbacks.listen, which requires no client certificate. It has only the routes that authenticate callers in their
// own way: providers are queried about their callbacks, M-PESA's URLs contain a secret, and peer hubs sign.
func (l *listeners) serveCallbacks(paths []string) error {
	c := l.node.Callbacks
	if c.Listen == "" {
		return nil
	}
	var security *tls.Config
	if c.Security.Cert != "" {
		source, err := openCertificates(l.node, "callbacks", netconf.Certificates{Cert: c.Security.Cert, Key: c.Security.Key})
		if err != nil {
			return err
		}
		security = connect.ThirdPartyTLS(source, tls.NoClientCert)
	}
	mux := http.NewServeMux()
	for _, path := range paths {
		mux.Handle(path, l.routes)
	}
	mux.HandleFunc("/", notFound)
	if err := l.bind(listenCallbacks, c.Listen); err != nil {
		return err
	}
	l.serveTLS(listenCallbacks, l.rejections.Watch(l.recordedRoute, l.node.telemetry.Instrument(mux)), security)
	return nil
}

// serve serves a bound listener with the certificates of gateway.security, until the node stops.
func (l *listeners) serve(name string, handler http.Handler) {
	l.serveTLS(name, handler, l.access.TLS("h2", "http/1.1"))
}

// serveTLS is serve with other certificates; nil is plain HTTP.
func (l *listeners) serveTLS(name string, handler http.Handler, security *tls.Config) {
	if l.endpoints != nil {
		l.endpoints[name] = endpoint{handler, security}
		return
	}
	n, s := l.node, l.node.Gateway.Security
	// Schemes and providers call under names of their choosing, and a rejected callback would leave a payment in doubt.
	strict := name != listenScheme && name != listenCallbacks && (len(s.Hosts) > 0 || n.dev && security == nil)
	handler = httpguard.Browsers(httpguard.Hosts{Names: s.Hosts, Strict: strict}, handler)
	if name == listenHTTP || name == listenCallbacks || name == listenScheme {
		handler = httpguard.Identify(handler)
	}
	server := &http.Server{
		Handler: handler, TLSConfig: security, ReadTimeout: requestTimeout, IdleTimeout: idleTimeout,
		ErrorLog: slog.NewLogLogger(n.log.Handler(), slog.LevelDebug),
	}
	server.RegisterOnShutdown(l.drain)
	listener := l.bound[name]
	if s.MaxConnections > 0 {
		listener = netutil.LimitListener(listener, s.MaxConnections)
	}
	go func() {
		var err error
		if security == nil {
			err = server.Serve(listener)
		} else {
			err = server.ServeTLS(listener, "", "")
		}
		if !errors.Is(err, http.ErrServerClosed) {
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

// close closes the listeners that were bound and never served.
func (l *listeners) close() {
	for _, listener := range l.bound {
		listener.Close()
	}
}

// addresses returns the bound addresses by name.
func (l *listeners) addresses() map[string]string {
	l.boundMu.Lock()
	defer l.boundMu.Unlock()
	list := map[string]string{}
	for name, listener := range l.bound {
		list[name] = listener.Addr().String()
	}
	return list
}

// address is empty for a listener that is not bound.
func (l *listeners) address(name string) string { return l.addresses()[name] }

// WriteAddresses writes the file of --addresses-file, if one is named. A reader never sees a partial file.
func WriteAddresses(file string, addresses map[string]string) error {
	if file == "" {
		return nil
	}
	text, _ := json.Marshal(addresses) // strings cannot fail
	if err := atomicfile.Write(file, append(text, '\n')); err != nil {
		return failure.New("start", fmt.Sprintf("the addresses cannot be written: %v", err), "name another file with --addresses-file")
	}
	return nil
}

func notFound(w http.ResponseWriter, r *http.Request) {
	httpguard.Reject(w, http.StatusNotFound, r.Method+" "+r.URL.Path+" is not available in this version; /openapi.yaml lists what is")
}
