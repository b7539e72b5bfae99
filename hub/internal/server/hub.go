package server

import (
	"context"
	"net/http"

	"github.com/payhub/payhub/hub/internal/clients/api"
	"github.com/payhub/payhub/hub/internal/operators/console"
	"github.com/payhub/payhub/hub/internal/operators/rollout"
	"github.com/payhub/payhub/hub/internal/orders/inbox"
	"github.com/payhub/payhub/hub/internal/orders/payroll"
	"github.com/payhub/payhub/hub/internal/records/deployed"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/failure"
	"github.com/payhub/payhub/internal/sim"
	"github.com/payhub/payhub/internal/sim/amssim"
)

// startHub serves the payment API, the scheme connectors, the operations API and the console. gateway and store may be nil.
func startHub(h *Host, gateway *ownGateway, store *ops.Store) (err error) {
	if h.listeners.rejections, err = startRejections(h.node, store); err != nil {
		return err
	}
	var payments *paymentParts
	var callbacks []string
	if len(h.Hub.Tenants) > 0 {
		if payments, err = startPayments(h, gateway, store); err != nil {
			return err
		}
		callbacks = payments.callbacks
	}
	if store != nil {
		h.telemetry.WatchStore(store)
	}
	operations, err := startOperationsAPI(h, store, payments)
	if err != nil {
		return err
	}
	if gateway != nil {
		h.onActive(func() { gateway.batches.API.Store(operations) })
	}
	routes := h.listeners.routes
	if h.dev {
		books := map[string]http.Handler{}
		for id, ledger := range h.ledgers {
			books[id] = amssim.Books(ledger)
		}
		routes.Handle("/sim/", sim.Handler(h.faults, books))
	}
	routes.Handle(console.Root, console.Handler())
	routes.Handle("GET /{$}", http.RedirectHandler(console.Root, http.StatusFound))
	if err := h.listeners.serveCallbacks(callbacks); err != nil {
		return err
	}
	h.listeners.serveRoutes()
	h.background(func(ctx context.Context) {
		select {
		case <-ctx.Done():
		case <-h.listeners.draining.Done():
		}
		operations.Close() // ends the event streams, which the listener would wait for
	})
	return nil
}

// paymentParts are the parts of a hub that has tenants.
type paymentParts struct {
	api      *api.API
	batches  *payroll.Service
	inbox    *inbox.Inbox
	bindings *rollout.Rebinder
	// callbacks are the paths that the callback listener serves.
	callbacks []string
}

func startPayments(h *Host, gateway *ownGateway, store *ops.Store) (*paymentParts, error) {
	tenants, err := tenantsOf(h.node, h.Hub.Tenants)
	if err != nil {
		return nil, failure.New("start", "hub.tenants: "+err.Error(), "")
	}
	models := deployed.New(store)
	if err := openIntake(h, tenants, models); err != nil {
		return nil, err
	}
	p := &paymentParts{bindings: watchBindings(h, tenants, store)}
	shareLogouts(h.listeners.access, h.Client)
	if p.api, p.batches, err = startPaymentAPI(h, tenants, gateway, store); err != nil {
		return nil, err
	}
	if p.inbox, err = startInbox(h); err != nil {
		return nil, err
	}
	h.Inbox = p.inbox
	if p.callbacks, err = startSchemes(h); err != nil {
		return nil, err
	}
	railPaths, err := serveRails(h, p.api)
	if err != nil {
		return nil, err
	}
	p.callbacks = append(append(p.callbacks, railPaths...), inbox.PeerPath)
	if store != nil { // the store lists the payments to check
		sweepStalledFlows(h, store)
	}
	return p, serveStarts(h, models)
}
