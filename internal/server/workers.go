package server

import (
	"context"
	"net/http"
	"slices"

	"github.com/payhub/payhub/adapters/ams/jobs"
	"github.com/payhub/payhub/connectors/sdk"
)

// serveJobs runs a worker for the handlers until the node ends. A part that is started later ends earlier.
func (n *node) serveJobs(ctx context.Context, client *sdk.Client, name string, handlers []sdk.Handler) error {
	metrics, err := sdk.NewMetrics(n.metrics)
	if err != nil {
		return failed("start", err.Error(), "")
	}
	worker := client.NewWorker(handlers, sdk.Name(name), sdk.Logger(n.log), sdk.Observe(metrics), sdk.Secrets(n.secrets()), sdk.Trace(n.record))
	n.lock.Lock()
	n.workers = append(n.workers, worker)
	n.lock.Unlock()
	running, stop := context.WithCancel(context.WithoutCancel(ctx))
	ended := make(chan error, 1)
	go func() { ended <- worker.Run(running) }()
	n.onStop("jobs of "+name, func(context.Context) error {
		stop()
		return <-ended
	})
	return nil
}

// connectorHealth serves what the connectors' targets answer to a real read.
func (n *node) connectorHealth() http.Handler {
	return sdk.HealthOf(func() []*sdk.Worker {
		n.lock.Lock()
		defer n.lock.Unlock()
		return slices.Clone(n.workers)
	})
}

// accountSystemHandlers serve the account-system jobs of all tenants.
func (n *node) accountSystemHandlers(systems jobs.Systems) []sdk.Handler {
	var tenants []string
	for _, t := range n.Hub.Tenants {
		tenants = append(tenants, t.ID)
	}
	handlers := jobs.Handlers(systems)
	for i, h := range handlers {
		handlers[i] = h.With(jobs.Reads(systems, tenants...)...)
	}
	return handlers
}
