package server

import (
	"net/url"
	"slices"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/clients/api"
	"github.com/payhub/payhub/hub/internal/clients/signing"
	v1 "github.com/payhub/payhub/hub/internal/clients/v1"
	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/hub/internal/orders/backpressure"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/orders/payroll"
	"github.com/payhub/payhub/hub/internal/records/archive"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/callback"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/failure"
)

// startPaymentAPI serves the payment API, and the jobs of batches and client callbacks. gateway and store may be nil.
func startPaymentAPI(h *Host, tenants *tenant.Directory, gateway *ownGateway, store *ops.Store) (*api.API, *payroll.Service, error) {
	verifiers, err := signing.Verifiers(tenants)
	if err != nil {
		return nil, nil, failure.New("start", "hub.tenants: "+err.Error(), "")
	}
	policies, err := signing.CallbackPolicies(tenants, hubKeyFile(h.Loaded))
	if err != nil {
		return nil, nil, failure.New("start", "hub.tenants: "+err.Error(), "")
	}
	if gateway != nil && h.Hub.Gateway == "" {
		h.intake.Admit = backpressure.Gateway{Server: gateway.Server}.Admit
	}
	h.intake.JobWait = h.Hub.JobWait
	l := h.listeners
	options := []api.Option{
		api.Logger(h.log), api.Signatures(verifiers), api.Authorize(l.access.MayOperate), api.Decides(l.access.Actor), api.Ending(l.draining),
	}
	options = append(options, api.ResponseSigners(h.phee.ResponseSigners()))
	var totals batch.Now
	if store != nil {
		totals = payroll.StoredTotals(store, h.log)
		options = append(options, api.BatchNow(totals))
	}
	batches := newBatches(h)
	payments := api.New(h.starter, h.intake, batches, options...)
	payments.Register(l.routes)
	agreements, err := newAgreements(h)
	if err != nil {
		return nil, nil, failure.New("start", "hub.tenants: "+err.Error(), "")
	}
	routes := &rest.Server{Mux: l.routes, Tenants: tenants, Verifiers: verifiers, Now: time.Now, Log: h.log}
	routes.Start()
	orders := &v1.API{
		GuardsPayrolls: slices.Contains(h.Operations.FourEyes, auth.CorrectPayroll),

		Orders: h.intake, Batches: batches, Engine: h.Client, Tenants: tenants, Rails: h.rails, Store: store, BatchTotals: totals,
		Refunds: refund.New(h.Client, tenants, h.archive, time.Now), Now: time.Now, Draining: l.draining,
		AccountSystem: func(tenant string) (ams.System, error) { return reachableSystem(h, tenant) },
		ConfirmHolder: h.participants.ConfirmHolder(h.Client), Agreements: agreements,
	}
	routes.Add(orders.Routes()...)

	var network callback.Network
	if h.Hub.CallbackProxy != "" {
		network.Proxy, _ = url.Parse(h.Hub.CallbackProxy) // checked with the configuration
	}
	caller := callback.NewCaller(func(tenant string) (callback.Policy, bool) {
		p, known := policies[tenant]
		return p, known
	}, time.Now, network)
	h.onClose(caller.Close)
	checks := callback.Await(h.listeners.draining, h.Client, api.Watches(payments, h.Client), time.Now)
	h.workers.serve("callbacks", []sdk.Handler{checks, callback.Deliver(caller)})
	webhooks, err := startEvents(h, routes, orders, store, network)
	if err != nil {
		return nil, nil, err
	}
	h.clients = backoffice.AdminParts{Webhooks: webhooks, Orders: orders}
	return payments, batches, serveBatches(h, orders)
}

// serveBatches serves the jobs that pay batches and look up their parties.
func serveBatches(h *Host, orders *v1.API) error {
	directory, err := h.places()
	if err != nil {
		return err
	}
	payees := payroll.PayeeSearch{Engine: h.Client, Now: time.Now, Places: payroll.Places{
		Tenants: h.intake.Tenants, Rails: h.intake.Rails, Gate: directory.Gate, System: orders.AccountSystem, AtScheme: orders.LookUpAtScheme,
	}}
	parties := batch.PartySearchHandler(h.Client, payees.Run, time.Now)
	h.workers.serve("batches", []sdk.Handler{batch.Handler(h.starter, h.intake), parties})
	return nil
}

// newBatches returns the service that accepts the batches of every entrance.
func newBatches(h *Host) *payroll.Service {
	orders := h.intake
	return payroll.New(payroll.Dependencies{
		Engine: h.starter, Orders: orders, Tenants: orders.Tenants, Rails: orders.Rails, Archive: orders.Archive,
		Slots: payroll.NewSlots(), Now: time.Now, Log: orders.Log, KeyRetention: h.Engine.Idempotency.Retention,
		GuardsPayrolls: slices.Contains(h.Operations.FourEyes, auth.CorrectPayroll),
	})
}

// archiveOf returns the record of the payments that have left the engine; nil without a store.
func archiveOf(h *Host, store *ops.Store) *archive.Archive {
	old := archive.New(store, h.Engine.Idempotency.Retention, time.Now)
	if old != nil {
		old.StoreRetention = h.Operations.Retention
	}
	return old
}
