package server

import (
	"context"
	"net"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/platform/failure"
	"github.com/payhub/payhub/internal/platform/network"
	"google.golang.org/grpc/credentials"
)

// workers runs the job workers of a node.
type workers struct {
	node    *node
	client  *sdk.Client // set by dialGateway, with metrics
	metrics *sdk.Metrics
	// polling is the client of the node's own periodic reads, which its gateway's metrics leave out. A scenario has none.
	polling *sdk.Client

	// handlers are those of a generation, by the name of their worker. names has the order in which the workers start.
	handlers map[string][]sdk.Handler
	names    []string
	// served has those handlers and the ones that start on demand.
	served map[subscription]func() sdk.Handler
	// onDemand has the groups without job streams so far, under each of their job types. Only subscribeOnDemand changes it later.
	onDemand map[string]*handlerGroup
	// life is the parent of the running workers' contexts, and stopAll ends it.
	life    context.Context
	stopAll context.CancelFunc
}

// beginGeneration removes all handlers.
func (w *workers) beginGeneration() {
	w.handlers, w.served, w.onDemand = map[string][]sdk.Handler{}, map[subscription]func() sdk.Handler{}, map[string]*handlerGroup{}
}

// serve adds handlers to a generation. They get jobs while it is the current one.
func (w *workers) serve(name string, handlers []sdk.Handler) {
	if handlers = w.enabled(handlers); len(handlers) == 0 {
		return
	}
	for w.handlers[name] != nil { // a custom scheme may have the name of a built-in worker
		name += "+"
	}
	w.handlers[name], w.names = handlers, append(w.names, name)
	for _, h := range handlers {
		w.served[subscription{name, h.Type()}] = func() sdk.Handler { return h }
	}
}

func (w *workers) enabled(handlers []sdk.Handler) []sdk.Handler {
	return slices.DeleteFunc(slices.Clone(handlers), func(h sdk.Handler) bool { return w.isDisabled(h.Type()) })
}

// isDisabled reports whether connectors.disabled has a job type, and logs that.
func (w *workers) isDisabled(jobType string) bool {
	for _, pattern := range w.node.Connectors.Disabled {
		prefix, open := strings.CutSuffix(pattern, "*")
		if jobType == pattern || open && strings.HasPrefix(jobType, prefix) {
			w.node.log.Info("a built-in worker is disabled", "jobType", jobType)
			return true
		}
	}
	return false
}

// ownGatewayPolls is the interval of polls beside a job stream of the node's own gateway. Unlike Zeebe's, such a stream also brings the
// jobs that have waited, so the polls are only a safeguard. Each job type makes them at every partition.
const ownGatewayPolls = time.Minute

// run runs a worker until the node stops.
func (w *workers) run(name string, handlers []sdk.Handler) {
	n := w.node
	options := []sdk.WorkerOption{
		sdk.Name(name), sdk.Logger(n.log), sdk.Observe(w.metrics), sdk.Secrets(n.Connectors.SecretSource()), sdk.Trace(n.telemetry.Record),
	}
	if n.Hub.Gateway == "" {
		options = append(options, sdk.PollInterval(ownGatewayPolls))
	}
	worker := w.client.NewWorker(handlers, options...)
	if w.life == nil {
		w.life, w.stopAll = context.WithCancel(context.Background())
	}
	ctx, stop := context.WithCancel(w.life)
	stopped := make(chan error, 1)
	go func() { stopped <- worker.Run(ctx) }()
	n.onStop("jobs of "+name, func(context.Context) error {
		stop()
		// Workers stop in turn, because a batch waits for its payments. Two slow ones would exceed drainTimeout unless they overlap.
		defer time.AfterFunc(time.Second, w.stopAll).Stop()
		return <-stopped
	})
}

// health serves the health checks of all handlers.
func (w *workers) health() http.Handler {
	return sdk.HealthOf(func() (all []*sdk.Worker) {
		g := w.node.generations.current.Load()
		if g == nil {
			return nil
		}
		for _, name := range g.workers.names {
			all = append(all, g.Client.NewWorker(g.workers.handlers[name], sdk.Redact(&g.generations.follower.Secrets)))
		}
		return all
	})
}

// dialGateway connects the hub and the workers to hub.gateway, which may be Zeebe's, or else to the node's own gateway.
func dialGateway(p process) (*sdk.Client, error) {
	address, options, err := gatewayTarget(p)
	if err != nil {
		return nil, failure.AtStart(err)
	}
	client, err := sdk.Dial(address, append(options, sdk.WithGRPC(network.GRPC()))...)
	if err != nil {
		return nil, failure.New("start", "gateway "+address+": "+err.Error(), "")
	}
	p.onStop("gateway client", func(context.Context) error { return client.Close() })
	if !p.HasRole("engine") && !p.HasRole("gateway") {
		publishAccessRecords(p.node, p.listeners.access, func(ctx context.Context, r *gatewaypb.PublishMessageRequest) (*gatewaypb.PublishMessageResponse, error) {
			return client.Gateway().PublishMessage(ctx, r)
		})
	}
	p.workers.client = client
	p.workers.metrics, err = sdk.NewMetrics(p.telemetry.Metrics)
	return client, failure.AtStart(err)
}

func gatewayTarget(p process) (address string, options []sdk.ClientOption, err error) {
	switch address = p.Hub.Gateway; {
	case address == "" && p.listeners.bound[listenGRPC] == nil:
		return "", nil, failure.New("start", "hub.gateway is empty and this node has no gateway of its own",
			"name a gateway, or give the node the role gateway")
	case address == "":
		options, err = p.listeners.access.OwnCredentials()
		return p.listeners.address(listenGRPC), append(options, sdk.WithGRPC(p.listeners.inProcess...)), err
	case !p.Hub.Security.On():
		return address, nil, nil
	}
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return "", nil, failure.New("start", "hub.gateway: "+err.Error(), "write host:port")
	}
	source, err := openCertificates(p.node, "hub", p.Hub.Security)
	if err != nil {
		return "", nil, err
	}
	return address, []sdk.ClientOption{sdk.WithTLS(credentials.NewTLS(source.ClientOf(host)))}, nil
}
