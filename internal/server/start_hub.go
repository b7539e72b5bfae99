package server

import (
	"context"
	"net/http"
	"os"
	"slices"
	"time"

	"github.com/payhub/payhub/adapters/ams/amssim"
	"github.com/payhub/payhub/connectors/phee/gsma"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/api"
	"github.com/payhub/payhub/hub/console"
	"github.com/payhub/payhub/hub/inbox"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/hub/request"
	"github.com/payhub/payhub/hub/sim"
	"github.com/payhub/payhub/internal/httpguard"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// startConnectors deploys the ready flows and serves their jobs.
func (n *node) startConnectors(ctx context.Context, client *sdk.Client, l *ledgers, wallets gsma.Providers) error {
	if !n.HasRole("connectors") {
		return nil
	}
	general, err := n.generalHandlers()
	if err != nil {
		return err
	}
	if err := n.serveJobs(ctx, client, "connectors", general); err != nil || len(n.Hub.Tenants) == 0 {
		return err
	}
	systems, err := n.accountSystems(client, l)
	if err != nil {
		return err
	}
	if err := n.serveJobs(ctx, client, "ams", n.accountSystemHandlers(n.fenced(systems, client))); err != nil {
		return err
	}
	return n.startReaper(ctx, client, systems, wallets)
}

// startHub serves the payment API, the operations API and, in dev, the simulators.
func (n *node) startHub(ctx context.Context, client *sdk.Client, store *ops.Store, l *ledgers, wallets gsma.Providers) error {
	if !n.HasRole("hub") {
		return nil
	}
	mux := http.NewServeMux()
	n.routes = mux
	var payments *api.API
	var box *inbox.Inbox
	if err := n.deployFlows(ctx, client); err != nil {
		return err
	}
	if len(n.Hub.Tenants) > 0 {
		tenants, err := n.tenants()
		if err != nil {
			return failed("start", "hub.tenants: "+err.Error(), "")
		}
		if err := n.startBindings(ctx, client, tenants, store); err != nil {
			return err
		}
		if payments, err = n.startAPI(ctx, client, tenants, store, mux); err != nil {
			return err
		}
		if box, err = n.startInbox(ctx, client, payments, mux); err != nil {
			return err
		}
		if err := n.startMojaloop(ctx, client, box); err != nil {
			return err
		}
		if err := n.startPhee(ctx, client, box, l, wallets, mux); err != nil {
			return err
		}
		n.startPaymentSweep(ctx, client, store)
		if err := n.serveJobs(ctx, client, "requests", request.Handlers(n.paymentStarter(), tenants)); err != nil {
			return err
		}
	}
	if err := n.registerInboxAges(store); err != nil {
		return failed("start", err.Error(), "")
	}
	endEvents, err := n.startOperationsAPI(ctx, client, store, payments, box, l, mux)
	if err != nil {
		return err
	}
	if n.dev {
		books := map[string]http.Handler{}
		for id, b := range l.books {
			books[id] = amssim.Books(b)
		}
		mux.Handle("/sim/", sim.Handler(l.faults, books))
	}
	if n.simulatedScheme != nil {
		mux.Handle("/sim/mojaloop", n.simulatedScheme)
		mux.Handle("/sim/mojaloop/", n.simulatedScheme)
	}
	if n.rest != nil {
		mux.Handle("/v2/", n.rest)
	}
	mux.Handle(console.Root, console.Handler())
	mux.Handle("GET /{$}", http.RedirectHandler(console.Root, http.StatusFound))
	mux.HandleFunc("/", notServed)
	if err := n.serveCallbacks(mux); err != nil {
		return err
	}
	n.serveHTTP(listenHTTP, n.traced(mux, n.calls.serve(mux)))
	n.onStop("streams of events", func(context.Context) error {
		endEvents()
		return nil
	})
	return nil
}

// deployFlows deploys the startupFlows. An engine that takes no new work, because the disk is full or too few nodes of
// its cluster are up, is asked again until it does: whoever starts then can at least see what was paid, and needs no
// other start later.
func (n *node) deployFlows(ctx context.Context, client *sdk.Client) error {
	if n.flowsDir != "" {
		seen, err := readModels(os.DirFS(n.flowsDir))
		if err != nil {
			return usage("dev", "--flows "+n.flowsDir+": "+Innermost(err).Error(), "name a folder; payhub flow export writes one")
		}
		defer n.watchFlows(ctx, client, seen)
	}
	resources, err := n.startupFlows()
	if err != nil || len(resources) == 0 {
		return err
	}
	_, err = client.Deploy(ctx, resources...)
	switch {
	case err == nil:
		return nil
	case !temporary(err):
		return failed("start", "the flows cannot be deployed: "+err.Error(), "")
	}
	n.log.Warn("the ready flows are not deployed; retrying every second", "cause", err)
	trying, stop := context.WithCancel(context.WithoutCancel(ctx))
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for err != nil && trying.Err() == nil {
			select {
			case <-trying.Done():
			case <-time.After(time.Second):
				_, err = client.Deploy(trying, resources...)
			}
		}
		if err == nil {
			n.log.Info("the ready flows are deployed")
		}
	}()
	n.onStop("deployment of the ready flows", func(context.Context) error {
		stop()
		<-ended
		return nil
	})
	return nil
}

// temporary reports whether a call to the engine may succeed if it is repeated.
func temporary(err error) bool {
	return slices.Contains([]codes.Code{codes.ResourceExhausted, codes.Unavailable, codes.DeadlineExceeded, codes.Aborted}, status.Code(err))
}

// notServed answers paths that this version does not have.
func notServed(w http.ResponseWriter, r *http.Request) {
	httpguard.Reject(w, http.StatusNotFound, r.Method+" "+r.URL.Path+" is not available in this version; /openapi.yaml lists what is")
}
