// Package operations is the operations API over HTTP (/api/v1): what operators and the console see and do, one file per
// endpoint. It reads the operations store, which is some hundred milliseconds behind the log, and acts through the engine
// like everybody else; what somebody does is an instance of the flow operator-action, so that the log knows who and why.
package operations

import (
	"context"
	"log/slog"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/dayclose"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/mask"
	"github.com/payhub/payhub/internal/rails"
)

// API serves the endpoints. Make one with New.
type API struct {
	store      *ops.Store
	engine     Engine
	refunds    Refunds
	exceptions Desk
	ledgers    map[string]*ledger.Ledger
	rails      rails.Set
	cluster    func(context.Context) Cluster
	doctor     func(context.Context, *Cluster) Diagnosis
	gate       Gate
	log        *slog.Logger
	secrets    *mask.Masker
	personal   *mask.Masker
	now        func() time.Time
	timeout    time.Duration

	reconciler *Reconciler
	tenants    []string

	makerChecker

	listeners chan struct{} // as many as there are listeners to events
	ending    chan struct{}
	closeOnce sync.Once
}

// Option sets something of an API.
type Option func(*API)

// Logger is where refused and failed requests are logged, without personal data; default slog.Default.
func Logger(log *slog.Logger) Option { return func(a *API) { a.log = log } }

// Clock gives the time; default time.Now.
func Clock(now func() time.Time) Option { return func(a *API) { a.now = now } }

// Patience is how long a request may take; default 10 s. A search that takes longer is given up.
func Patience(d time.Duration) Option { return func(a *API) { a.timeout = d } }

// FourEyes names the kinds of actions that a second person has to agree to, and how long that person has. With any kind,
// funding an account and every action that sets variables, moves a token or migrates an instance need an approval too.
func FourEyes(within time.Duration, kinds ...contract.ActionKind) Option {
	return func(a *API) { a.fourEyes, a.approvalTime = kinds, within }
}

// New makes the API over an operations store, which the caller closes after the last request. Close ends its streams. Without a store there
// are no lists, and operators act all the same.
func New(store *ops.Store, options ...Option) *API {
	a := &API{
		store: store, gate: ReadOnly, secrets: mask.Secrets(true), log: slog.Default(), now: time.Now, timeout: 12 * time.Second,
		makerChecker: makerChecker{approvalTime: 24 * time.Hour},
		listeners:    make(chan struct{}, maxListeners), ending: make(chan struct{}),
	}
	MaskFields(nil)(a)
	for _, o := range options {
		o(a)
	}
	a.log = slog.New(sdk.Masking(a.log.Handler(), "id", "by"))
	return a
}

// route is one endpoint of the API.
type route struct {
	method, path string
	needs        Permission
	endpoint     func(*request) (any, error)
}

// request is one request, with who sends it.
type request struct {
	*http.Request
	actor string
	body  []byte // as read
}

// routes lists all endpoints but the stream of events.
func (a *API) routes() []route {
	doctor := []route{{"GET", "/api/v1/doctor", Read, a.showDiagnosis}}
	if a.store == nil {
		return slices.Concat(doctor, a.recorded())
	}
	return slices.Concat(doctor, a.lists(), a.actions(), a.recorded(), a.paymentHubEE())
}

// lists are the endpoints that read.
func (a *API) lists() []route {
	return []route{
		{"GET", "/api/v1/overview", Read, a.overview},
		{"GET", "/api/v1/search", Read, a.search},
		{"GET", "/api/v1/transfers", Read, a.listTransfers},
		{"GET", "/api/v1/transfers.csv", Read, a.exportTransfers},
		{"GET", "/api/v1/transfers/{id}", Read, a.showTransfer},
		{"GET", "/api/v1/transfers/{id}/record", Read, a.showRecord},
		{"GET", "/api/v1/instances", Read, a.listInstances},
		{"GET", "/api/v1/instances/{key}", Read, a.showInstance},
		{"GET", "/api/v1/instances/{key}/history", Read, a.showHistory},
		{"GET", "/api/v1/instances/{key}/payment", Read, a.paymentOfInstance},
		{"GET", "/api/v1/definitions", Read, a.listDefinitions},
		{"GET", "/api/v1/definitions/{key}", Read, a.showDefinition},
		{"GET", "/api/v1/definitions/{key}/xml", Read, a.definitionXML},
		{"GET", "/api/v1/cluster", Read, a.showCluster},
		{"GET", "/api/v1/jobs", Read, a.listJobs},
		{"GET", "/api/v1/job-types", Read, a.listJobTypes},
		{"GET", "/api/v1/incidents", Read, a.listIncidents},
		{"GET", "/api/v1/timers", Read, a.listTimers},
		{"GET", "/api/v1/messages", Read, a.listMessages},
		{"GET", "/api/v1/inbox", Read, a.listInbox},
		{"GET", "/api/v1/inbox/{key}", Read, a.showInbox},
		{"GET", "/api/v1/actions", Read, a.listActions},
		{"GET", "/api/v1/reconciliations", Read, a.listReconciliations},
		{"GET", "/api/v1/reconciliations/{id}", Read, a.showReconciliation},
		{"GET", "/api/v1/reconciliations/{id}/breaks", Read, a.listBreaks},
		{"GET", "/api/v1/reconciliations/{id}/report.csv", Read, a.exportReconciliation},
		{"GET", "/api/v1/breaks", Read, a.listBreakCases},
		{"GET", "/api/v1/breaks/{id}", Read, a.showBreakCase},
		{"GET", "/api/v1/day-closes/{tenant}", Read, a.listDayCloses},
		{"GET", "/api/v1/day-closes/{tenant}/{date}", Read, a.showDayClose},
		{"GET", "/api/v1/day-closes/{tenant}/{date}/positions.csv", Read, a.exportDayClose((*dayclose.Close).PositionTable)},
		{"GET", "/api/v1/day-closes/{tenant}/{date}/journal.csv", Read, a.exportDayClose((*dayclose.Close).JournalTable)},
		{"GET", "/api/v1/day-closes/{tenant}/{date}/close.xlsx", Read, a.exportDayCloseWorkbook},
		{"GET", "/api/v1/tenants", Read, a.listTenants},
		{"GET", "/api/v1/errorcode", Read, a.listErrorCodes},
		{"GET", "/api/v1/errorcode/filter", Read, a.listErrorCodes},
		{"GET", "/api/v1/errorcode/{id}", Read, a.showErrorCode},
	}
}

// actions are the endpoints that act.
func (a *API) actions() []route {
	routes := []route{
		{"POST", "/api/v1/transfers/{id}/retry", Repair, a.retryTransfer},
		{"POST", "/api/v1/transfers/{id}/decide", Money, a.decideTransfer},
		{"POST", "/api/v1/transfers/{id}/refund", Money, a.refundTransfer},
		{"POST", "/api/v1/transfers/{id}/assign", Money, a.assignTransfer},
		{"POST", "/api/v1/transfer/{id}/refund", Money, a.refundTransfer},
		{"POST", "/api/v1/incidents/resolve", Repair, a.resolveIncidents},
		{"POST", "/api/v1/incidents/{key}/resolve", Repair, a.resolveIncident},
		{"POST", "/api/v1/instances/cancel", Repair, a.cancelInstances},
		{"POST", "/api/v1/instances/{key}/cancel", Repair, a.cancelInstance},
		{"POST", "/api/v1/instances/{key}/variables", Repair, a.changeVariables},
		{"POST", "/api/v1/instances/{key}/move", Repair, a.moveToken},
		{"POST", "/api/v1/reconciliations", Repair, a.startReconciliation},
		{"POST", "/api/v1/breaks/assign", Repair, a.assignBreaks},
		{"POST", "/api/v1/breaks/note", Repair, a.noteBreaks},
		{"POST", "/api/v1/breaks/dismiss", Money, a.resolveBreaks},
		{"POST", "/api/v1/breaks/compensate", Money, a.resolveBreaks},
		{"POST", "/api/v1/breaks/refund", Money, a.resolveBreaks},
		{"POST", "/api/v1/day-closes/{tenant}/{date}/sign", Money, a.signDay},
	}
	return a.engineFor(routes)
}

// recorded are the endpoints about actions that the engine alone has the answer to.
func (a *API) recorded() []route {
	return a.engineFor([]route{
		{"GET", "/api/v1/actions/{id}", Read, a.showAction},
		{"POST", "/api/v1/actions/{id}/approve", Approve, a.approveAction},
		{"POST", "/api/v1/actions/{id}/refuse", Approve, a.refuseAction},
		{"POST", "/api/v1/inbox/{key}/{action}", Money, a.settleMessage},
		{"GET", "/api/v1/ledgers/{tenant}/accounts", Repair, a.listAccounts}, // Read is open to all where no operators are named
		{"POST", "/api/v1/ledgers/{tenant}/accounts", Repair, a.openAccount},
		{"POST", "/api/v1/ledgers/{tenant}/accounts/{account}/fund", Money, a.fundAccount},
		{"POST", "/api/v1/ledgers/{tenant}/accounts/{account}/block", Repair, a.blockAccount},
		{"POST", "/api/v1/ledgers/{tenant}/accounts/{account}/unblock", Repair, a.unblockAccount},
		{"GET", "/api/v1/rails", Read, a.listRails},
		{"POST", "/api/v1/rails/{tenant}/{rail}/pause", Repair, a.railAction(contract.ActionPauseRail)},
		{"POST", "/api/v1/rails/{tenant}/{rail}/resume", Repair, a.railAction(contract.ActionResumeRail)},
		{"POST", "/api/v1/rails/{tenant}/{rail}/register", Repair, a.railAction(contract.ActionRegisterRail)},
	})
}

// engineFor has endpoints that need an engine say so where there is none.
func (a *API) engineFor(routes []route) []route {
	if a.engine == nil {
		for i := range routes {
			routes[i].endpoint = noActions
		}
	}
	return routes
}

// noActions answers where nobody can act.
func noActions(*request) (any, error) {
	return nil, refuse(http.StatusNotImplemented, "use a node that reaches the engine", "this node does not support operator actions")
}

// paymentHubEE are the endpoints that only Payment Hub EE's operations-app has. GET /api/v1/transfers speaks its form too.
func (a *API) paymentHubEE() []route {
	return []route{
		{"POST", "/api/v1/transfers", Read, a.checkTransfers},
		{"GET", "/api/v1/transfer/{workflowInstanceKey}", Read, a.pheeTransferDetail},
		{"GET", "/api/v1/transactionRequests", Read, a.pheeRequests},
		{"POST", "/api/v1/transactionRequests", Read, a.exportRequests},
		{"GET", "/api/v1/transactionRequest/{workflowInstanceKey}", Read, a.pheeRequestDetail},
		{"GET", "/api/v1/variables", Read, businessKeys(a, a.pheeVariables)},
		{"GET", "/api/v1/variables/{transactionId}", Read, a.variablesOf},
		{"GET", "/api/v1/tasks", Read, businessKeys(a, a.pheeTasks)},
		{"GET", "/api/v1/batches", Read, a.listBatches},
		{"GET", "/api/v1/batches/{batchId}", Read, a.showBatch},
		{"GET", "/api/v1/batches/{batchId}/subBatches/{subBatchId}", Read, a.showSubBatch},
		{"GET", "/api/v1/batches/{batchId}/result.csv", Read, a.downloadBatch},
		{"GET", "/api/v1/batch", Read, a.showBatch},
		{"GET", "/api/v1/batch/{batchId}", Read, a.showBatch},
		{"GET", "/api/v1/batch/detail", Read, a.batchPayments},
		{"GET", "/api/v1/batch/transactions", Read, a.batchPayments},
	}
}

// Register adds the endpoints to a mux.
func (a *API) Register(mux *http.ServeMux) {
	for _, r := range a.routes() {
		mux.Handle(r.method+" "+r.path, a.serve(r))
	}
	if a.store == nil {
		return
	}
	mux.HandleFunc("GET /api/v1/events", a.events)
	mux.HandleFunc("GET /api/v1/openapi.yaml", a.openAPI)
	mux.HandleFunc("GET /api/v1/openapi.json", a.openAPI)
	mux.HandleFunc("/api/v1/", a.notServed)
}

// notServed answers paths that this version does not have.
func (a *API) notServed(w http.ResponseWriter, r *http.Request) {
	a.answer(w, r, nil, refuse(http.StatusNotFound, "see docs/reference/operations-api.md for the endpoints", "%s %s is not available in this version", r.Method, r.URL.Path))
}
