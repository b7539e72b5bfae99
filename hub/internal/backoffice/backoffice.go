// Package backoffice is the operations API over HTTP (/api/v1): what operators and the console see and do, one file per
// endpoint. It reads the operations store, which is some hundred milliseconds behind the log, and acts through the engine
// like everybody else; what somebody does is an instance of the flow operator-action, so that the log knows who and why.
package backoffice

import (
	"context"
	"log/slog"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/dayclose"
	"github.com/payhub/payhub/hub/internal/intake"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/platform/mask"
)

// API serves the endpoints. Make one with New.
type API struct {
	store      *ops.Store
	engine     Engine
	exceptions Desk
	drafts     draftSetup
	cluster    func(context.Context) Cluster
	doctor     func(context.Context, *Cluster) Diagnosis
	gate       Gate
	log        *slog.Logger
	now        func() time.Time
	timeout    time.Duration

	reconciler *Reconciler
	tenants    []string
	recovery   recoverySetup

	paymentSetup
	placeSetup
	maskers
	makerChecker

	listeners chan struct{} // as many as there are listeners to events
	ending    chan struct{}
	closeOnce sync.Once
}

// paymentSetup starts the payments of operators' actions.
type paymentSetup struct {
	refunds  Refunds
	assigner assigner
	intake   *intake.Service
	clients  clientSetup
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
		store: store, gate: ReadOnly, log: slog.Default(), now: time.Now, timeout: 12 * time.Second,
		maskers:      maskers{secrets: mask.Secrets(true)},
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
	s := a.subjects()
	doctor := []route{{"GET", "/api/v1/doctor", Read, a.showDiagnosis}}
	if a.store == nil {
		return slices.Concat(doctor, a.recorded(s))
	}
	return slices.Concat(doctor, a.lists(s), a.actions(s), a.recorded(s), paymentHubEE(s))
}

// lists are the endpoints that read.
func (a *API) lists(s subjects) []route {
	return []route{
		{"GET", "/api/v1/overview", Read, a.overview},
		{"GET", "/api/v1/work", Read, s.work.listWork},
		{"GET", "/api/v1/money", Read, a.showMoney},
		{"GET", "/api/v1/search", Read, a.search},
		{"GET", "/api/v1/transfers", Read, s.transfers.listTransfers},
		{"GET", "/api/v1/transfers.csv", Read, s.transfers.exportTransfers},
		{"GET", "/api/v1/transfers/{id}", Read, s.transfers.showTransfer},
		{"GET", "/api/v1/transfers/{id}/record", Read, s.transfers.showRecord},
		{"GET", "/api/v1/suspense", Read, s.transfers.listSuspense},
		{"GET", "/api/v1/instances", Read, s.instances.listInstances},
		{"GET", "/api/v1/instances/{key}", Read, s.instances.showInstance},
		{"GET", "/api/v1/instances/{key}/history", Read, s.instances.showHistory},
		{"GET", "/api/v1/instances/{key}/payment", Read, s.instances.paymentOfInstance},
		{"GET", "/api/v1/definitions", Read, s.instances.listDefinitions},
		{"GET", "/api/v1/definitions/{key}", Read, s.instances.showDefinition},
		{"GET", "/api/v1/definitions/{key}/xml", Read, s.instances.definitionXML},
		{"GET", "/api/v1/cluster", Read, a.showCluster},
		{"GET", "/api/v1/jobs", Read, s.instances.listJobs},
		{"GET", "/api/v1/job-types", Read, s.instances.listJobTypes},
		{"GET", "/api/v1/incidents", Read, s.instances.listIncidents},
		{"GET", "/api/v1/timers", Read, s.instances.listTimers},
		{"GET", "/api/v1/messages", Read, s.instances.listMessages},
		{"GET", "/api/v1/inbox", Read, s.inbox.listInbox},
		{"GET", "/api/v1/inbox/{key}", Read, s.inbox.showInbox},
		{"GET", "/api/v1/actions", Read, a.listActions},
		{"GET", "/api/v1/reconciliations", Read, s.reconciliations.listReconciliations},
		{"GET", "/api/v1/reconciliations/{id}", Read, s.reconciliations.showReconciliation},
		{"GET", "/api/v1/reconciliations/{id}/breaks", Read, s.reconciliations.listBreaks},
		{"GET", "/api/v1/reconciliations/{id}/report.csv", Read, s.reconciliations.exportReconciliation},
		{"GET", "/api/v1/breaks", Read, s.breaks.listBreakCases},
		{"GET", "/api/v1/breaks/{id}", Read, s.breaks.showBreakCase},
		{"GET", "/api/v1/booking-rules/{tenant}", Read, s.bookings.listRules},
		{"GET", "/api/v1/day-closes/{tenant}/{date}/items", Read, s.dayCloses.listItems},
		{"GET", "/api/v1/day-closes/{tenant}", Read, s.dayCloses.listDayCloses},
		{"GET", "/api/v1/day-closes/{tenant}/{date}", Read, s.dayCloses.showDayClose},
		{"GET", "/api/v1/day-closes/{tenant}/{date}/positions.csv", Read, s.dayCloses.exportDayClose((*dayclose.Close).PositionTable)},
		{"GET", "/api/v1/day-closes/{tenant}/{date}/journal.csv", Read, s.dayCloses.exportDayClose((*dayclose.Close).JournalTable)},
		{"GET", "/api/v1/day-closes/{tenant}/{date}/close.xlsx", Read, s.dayCloses.exportDayCloseWorkbook},
		{"GET", "/api/v1/tenants", Read, a.listTenants},
		{"GET", "/api/v1/errorcode", Read, a.listErrorCodes},
		{"GET", "/api/v1/errorcode/filter", Read, a.listErrorCodes},
		{"GET", "/api/v1/errorcode/{id}", Read, a.showErrorCode},
	}
}

// actions are the endpoints that act.
func (a *API) actions(s subjects) []route {
	routes := []route{
		{"GET", "/api/v1/batches/held", Read, s.payroll.listHeld},
		{"GET", "/api/v1/webhooks", Read, s.clients.listWebhooks},
		{"POST", "/api/v1/webhooks/{tenant}/{id}/disable", Repair, s.clients.disableWebhook},
		{"GET", "/api/v1/api-keys/{tenant}/{key}/leftovers", Read, s.clients.listLeftovers},
		{"POST", "/api/v1/api-keys/{tenant}/{key}/stop", Repair, s.clients.stopKey},
		{"POST", "/api/v1/transfers/{id}/retry", Repair, s.transferActions.retryTransfer},
		{"POST", "/api/v1/transfers/{id}/decide", Money, s.transferActions.decideTransfer},
		{"POST", "/api/v1/transfers/{id}/refund", Money, s.transferActions.refundTransfer},
		{"POST", "/api/v1/transfers/{id}/assign", Money, s.transferActions.assignTransfer},
		{"POST", "/api/v1/transfers/{id}/return", Money, s.transferActions.returnTransfer},
		{"POST", "/api/v1/transfer/{id}/refund", Money, s.transferActions.refundTransfer},
		{"POST", "/api/v1/incidents/resolve", Repair, s.instanceActions.resolveIncidents},
		{"POST", "/api/v1/incidents/{key}/resolve", Repair, s.instanceActions.resolveIncident},
		{"POST", "/api/v1/instances/cancel", Repair, s.instanceActions.cancelInstances},
		{"POST", "/api/v1/instances/{key}/cancel", Repair, s.instanceActions.cancelInstance},
		{"POST", "/api/v1/instances/{key}/variables", Repair, s.instanceActions.changeVariables},
		{"POST", "/api/v1/instances/{key}/move", Repair, s.instanceActions.moveToken},
		{"POST", "/api/v1/reconciliations", Repair, s.reconciliations.startReconciliation},
		{"POST", "/api/v1/reconciliations/{id}/withdraw", Money, s.reconciliations.withdrawStatement},
		{"POST", "/api/v1/reconciliations/{id}/accept", Money, s.reconciliations.acceptStatement},
		{"POST", "/api/v1/breaks/assign", Repair, s.breaks.assignBreaks},
		{"POST", "/api/v1/breaks/note", Repair, s.breaks.noteBreaks},
		{"POST", "/api/v1/breaks/dismiss", Money, s.breaks.resolveBreaks},
		{"POST", "/api/v1/breaks/compensate", Money, s.breaks.resolveBreaks},
		{"POST", "/api/v1/breaks/book", Money, s.bookings.bookBreaks},
		{"POST", "/api/v1/breaks/reverse", Money, s.bookings.reverseBookings},
		{"POST", "/api/v1/booking-rules/{tenant}/{id}/end", Money, s.bookings.endRule},
		{"POST", "/api/v1/statements/preview", Repair, s.reconciliations.previewStatement},
		{"POST", "/api/v1/breaks/refund", Money, s.breaks.resolveBreaks},
		{"POST", "/api/v1/day-closes/{tenant}/{date}/sign", Money, s.dayCloses.signDay},
	}
	return a.engineFor(routes)
}

// recorded are the endpoints about actions that the engine alone has the answer to.
func (a *API) recorded(s subjects) []route {
	return a.engineFor(append([]route{
		{"GET", "/api/v1/actions/{id}", Read, a.showAction},
		{"POST", "/api/v1/actions/{id}/approve", Approve, a.approveAction},
		{"POST", "/api/v1/actions/{id}/refuse", Approve, a.refuseAction},
		{"POST", "/api/v1/inbox/{key}/{action}", Money, s.inbox.settleMessage},
		{"POST", "/api/v1/recovery", Money, s.recoveries.requestRecovery},
		{"POST", "/api/v1/recovery/skip", Money, s.recoveries.skipRecovery},
		{"GET", "/api/v1/settings", Read, s.settings.listVersions},
		{"POST", "/api/v1/settings", Administer, s.settings.requestChange},
		// Read is open to all where no operators are named.
		{"GET", "/api/v1/ledgers/{tenant}/accounts", Repair, s.ledgers.listAccounts},
		{"POST", "/api/v1/ledgers/{tenant}/accounts", Repair, s.ledgers.openAccount},
		{"POST", "/api/v1/ledgers/{tenant}/accounts/{account}/fund", Money, s.ledgers.fundAccount},
		{"POST", "/api/v1/ledgers/{tenant}/accounts/{account}/block", Repair, s.ledgers.blockAccount},
		{"POST", "/api/v1/ledgers/{tenant}/accounts/{account}/unblock", Repair, s.ledgers.unblockAccount},
		{"GET", "/api/v1/batches/template.csv", Read, batchTemplate},
		{"GET", "/api/v1/batches/{batchId}/preview", Read, slowly(s.payroll.preview)},
		{"GET", "/api/v1/batches/{batchId}/failed-rows", Read, slowly(s.payroll.failedRows)},
		{"POST", "/api/v1/batches", Money, slowly(s.payroll.upload)},
		{"POST", "/api/v1/batches/{batchId}/retry", Money, slowly(s.payroll.retry)},
		{"POST", "/api/v1/batches/{batchId}/approve", Money, s.payroll.approve(contract.ActionApproveBatch)},
		{"POST", "/api/v1/batches/{batchId}/approve-new-rows", Money, s.payroll.approve(contract.ActionApproveNewRows)},
		{"POST", "/api/v1/batches/{batchId}/reject", Money, s.payroll.reject},
		{"GET", "/api/v1/places", Read, s.places.listPlaces},
		{"POST", "/api/v1/places/{tenant}/confirm-move", Money, s.places.requestMove},
		{"GET", "/api/v1/rails", Read, s.rails.listRails},
		{"POST", "/api/v1/rails/{tenant}/{rail}/pause", Repair, s.rails.railAction(contract.ActionPauseRail)},
		{"POST", "/api/v1/rails/{tenant}/{rail}/resume", Repair, s.rails.railAction(contract.ActionResumeRail)},
		{"POST", "/api/v1/rails/{tenant}/{rail}/register", Repair, s.rails.railAction(contract.ActionRegisterRail)},
	}, s.rails.submissions.routes()...))
}

func (a *submissionAPI) routes() []route {
	return []route{
		{"GET", "/api/v1/submissions", Read, a.list},
		{"GET", "/api/v1/submissions/{tenant}/{rail}/{id}", Read, a.show},
		{"POST", "/api/v1/submissions/{tenant}/{rail}/{id}/seal", Repair, a.seal},
		{"POST", "/api/v1/submissions/{tenant}/{rail}/{id}/decide", Money, slowly(a.decide)},
		{"POST", "/api/v1/submissions/{tenant}/{rail}/{id}/download", Money, slowly(a.download)},
		{"POST", "/api/v1/rails/{tenant}/{rail}/responses", Money, slowly(a.upload)},
		{"GET", "/api/v1/rails/{tenant}/{rail}/responses/{id}", Money, a.showResponse},
	}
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
func paymentHubEE(s subjects) []route {
	return []route{
		{"POST", "/api/v1/transfers", Read, s.phee.checkTransfers},
		{"GET", "/api/v1/transfer/{workflowInstanceKey}", Read, s.phee.pheeTransferDetail},
		{"GET", "/api/v1/transactionRequests", Read, s.phee.pheeRequests},
		{"POST", "/api/v1/transactionRequests", Read, s.phee.exportRequests},
		{"GET", "/api/v1/transactionRequest/{workflowInstanceKey}", Read, s.phee.pheeRequestDetail},
		{"GET", "/api/v1/variables", Read, businessKeys(s.phee, s.phee.pheeVariables)},
		{"GET", "/api/v1/variables/{transactionId}", Read, s.phee.variablesOf},
		{"GET", "/api/v1/tasks", Read, businessKeys(s.phee, s.phee.pheeTasks)},
		{"GET", "/api/v1/batches", Read, s.batches.listBatches},
		{"GET", "/api/v1/batches/{batchId}", Read, s.batches.showBatch},
		{"GET", "/api/v1/batches/{batchId}/subBatches/{subBatchId}", Read, s.batches.showSubBatch},
		{"GET", "/api/v1/batches/{batchId}/result.csv", Read, s.batches.downloadBatch},
		{"GET", "/api/v1/batch", Read, s.batches.showBatch},
		{"GET", "/api/v1/batch/{batchId}", Read, s.batches.showBatch},
		{"GET", "/api/v1/batch/detail", Read, s.batches.batchPayments},
		{"GET", "/api/v1/batch/transactions", Read, s.batches.batchPayments},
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
