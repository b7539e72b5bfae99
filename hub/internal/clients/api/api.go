// Package api is the payment API over HTTP, on the paths and with the fields of Payment Hub EE's channel: one file per
// endpoint. A payment is started at most once per (tenant, API, caller's id), and its state is what ledgers answered.
package api

import (
	"context"
	"log/slog"
	"net/http"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/orders/payroll"
	"github.com/payhub/payhub/hub/internal/records/await"
	"github.com/payhub/payhub/internal/platform/signature"
)

// Engine is what the API needs of the engine; an [intake.Starter] is one.
type Engine interface {
	intake.Engine
	batch.Engine
	await.Engine
}

// API serves the endpoints. Make one with New.
type API struct {
	engine   Engine
	orders   *intake.Service
	batches  *payroll.Service
	tenants  *tenant.Directory
	log      *slog.Logger
	now      func() time.Time
	patience time.Duration
	ending   context.Context
	refusals *refusals
	batchNow batch.Now

	verifiers map[string]*signature.Verifier
	signers   map[string]*signature.Signer
	uploads   map[string]payroll.Slots // by tenant; a file has one from its first byte on
	operator  Operator
	authorize func(r *http.Request, role string) error
	decides   func(r *http.Request, named string) string
}

// Option sets something of an API.
type Option func(*API)

// Logger is where requests are logged, without personal data; default slog.Default.
func Logger(log *slog.Logger) Option { return func(a *API) { a.log = log } }

// BatchNow says what the payments of a batch come to now, also those that changed after their end; default nil: they count as they ended.
func BatchNow(now batch.Now) Option { return func(a *API) { a.batchNow = now } }

// Patience is how long a request may wait for the engine, repeats while it has no leader included; default 10 s.
func Patience(d time.Duration) Option { return func(a *API) { a.patience = d } }

// Signatures says how the requests of tenants are signed, by tenant id. A tenant without a verifier does not sign.
func Signatures(verifiers map[string]*signature.Verifier) Option {
	return func(a *API) { a.verifiers = verifiers }
}

// New makes the API of the tenants that a service takes orders for.
func New(engine Engine, orders *intake.Service, batches *payroll.Service, options ...Option) *API {
	a := &API{
		engine: engine, orders: orders, batches: batches, tenants: orders.Tenants, log: slog.Default(), now: orders.Now,
		patience: 10 * time.Second, authorize: nobody, decides: func(_ *http.Request, named string) string { return named },
		ending: context.Background(), refusals: &refusals{}, uploads: map[string]payroll.Slots{},
	}
	for _, t := range a.tenants.All() {
		a.uploads[t.ID] = payroll.NewSlots()
	}
	for _, o := range options {
		o(a)
	}
	a.log = slog.New(sdk.Masking(a.log.Handler(), "transactionId"))
	return a
}

// intake returns the service that starts the API's orders. It follows the API's engine, which a wait or a watch replaces.
func (a *API) intake() *intake.Service {
	orders := *a.orders
	orders.Engine = a.engine
	return &orders
}

// route is one endpoint of the API.
type route struct {
	method, path string
	endpoint     func(*http.Request) reply
}

// routes lists all endpoints that answer in JSON. openapi.yaml describes the same ones; a test holds them together.
func (a *API) routes() []route {
	return []route{
		{"POST", "/channel/transfer", a.createTransfer},
		{"GET", "/channel/transfer/{transactionId}", a.showTransfer},
		{"POST", "/channel/transfer/{transactionId}/refund", a.refundTransfer},
		{"POST", "/channel/transfer/{transactionId}/consent", a.consentTransfer},
		{"GET", "/channel/txnState/{correlationId}", a.txnState},
		{"POST", "/channel/transactionRequest", a.requestTransaction},
		{"POST", "/channel/transactionRequest/{transactionId}/consent", a.consent},
		{"POST", "/channel/transactionRequest/{transactionId}/authorization", a.authorizeRequest},
		{"POST", "/channel/collection", a.collect},
		{"POST", "/channel/collection/{transactionId}/otp", collectionOTP(a)},
		{"POST", "/channel/gsma/transfer", a.gsmaTransfer},
		{"POST", "/channel/gsma/deposit", a.gsmaDeposit},
		{"POST", "/channel/gsma/transaction", a.gsmaTransaction},
		{"POST", "/batchtransactions", a.createBatch},
		{"POST", "/batchtransactions/{batchId}/retry", a.retryBatch},
		{"GET", "/batch/Summary/{batchId}", a.showBatch},
		{"POST", "/channel/partyRegistration", a.registerParty},
		{"POST", "/channel/partyRegistration/bulk", a.registerParties},
		{"POST", "/channel/partyRegistration/removal", a.removeParty},
		{"POST", "/channel/partyRegistration/holder", a.findHolder},
		{"GET", "/channel/partyRegistration/{transactionId}", a.showRegistration},
		{"POST", "/accounts/validate/{idName}/{idVal}", a.validateAccount},
		{"POST", "/channel/transaction/{id}/resolve", a.operators(a.resolveTransaction)},
		{"POST", "/channel/job/resolve", a.operators(a.resolveJob)},
		{"POST", "/channel/workflow/resolve", a.operators(a.resolveWorkflow)},
		{"POST", "/channel/workflow/{key}/cancel", a.operators(a.cancelWorkflow)},
	}
}

// Register adds the endpoints to a mux.
func (a *API) Register(mux *http.ServeMux) {
	for _, r := range a.routes() {
		patience := a.patience
		if r.path == pathBatches || r.path == pathRetry {
			patience = max(patience, batchPatience)
		}
		mux.Handle(r.method+" "+r.path, a.serve(r.endpoint, patience))
	}
	mux.HandleFunc("GET /openapi.yaml", a.openAPI)
	mux.HandleFunc("GET /openapi.json", a.openAPIJSON)
	mux.HandleFunc("GET /docs", a.docs)
	mux.HandleFunc("GET /docs/{file}", a.docs)
}
