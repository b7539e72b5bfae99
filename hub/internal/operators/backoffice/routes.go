package backoffice

import (
	"net/http"
	"slices"
	"time"

	"github.com/payhub/payhub/internal/ops"
)

// route is one endpoint of the API. Its permission is that of its rule in [auth.HTTPRules].
type route struct {
	pattern  string
	endpoint func(*request) (any, error)
}

// request is one request, with who sends it.
type request struct {
	*http.Request
	actor   string
	granted Permission // what the gate has allowed
	body    []byte     // as read
	// inDialect is set on the routes of Payment Hub EE, if the caller names a tenant that keeps its forms. zone is then that tenant's.
	inDialect bool
	zone      *time.Location
}

// subjects are the parts of the API that read. Each has only the dependencies that it needs, and no state of its own.
type subjects struct {
	phee            *pheeAPI
	inbox           *inboxAPI
	transfers       *transferAPI
	instances       *instanceAPI
	batches         *batchAPI
	reconciliations *reconciliationAPI
	breaks          *breakAPI
	dayCloses       *dayCloseAPI
	admin           *adminAPI
	places          *placeAPI
	payroll         *payrollAPI
}

func (a *API) subjects() (s subjects) {
	k := a.kinds
	s.phee = &pheeAPI{store: a.store, maskers: a.maskers, tenants: k.places.Tenants}
	s.inbox = &inboxAPI{store: a.store}
	s.transfers = &transferAPI{store: a.store, engine: a.engine, log: a.log, maskers: a.maskers, phee: s.phee}
	s.transfers.payments, s.transfers.rails, s.transfers.keys = k.payments, k.places.Rails, k.admin
	s.instances = &instanceAPI{store: a.store}
	s.batches = &batchAPI{store: a.store, engine: a.engine, maskers: a.maskers}
	s.reconciliations = &reconciliationAPI{store: a.store, reconciler: k.breaks.Reconciler, maskers: a.maskers}
	s.breaks = &breakAPI{store: a.store, now: a.now, kinds: k.breaks}
	s.dayCloses = &dayCloseAPI{store: a.store, kinds: k.breaks}
	s.admin = &adminAPI{kinds: k.admin}
	s.places = &placeAPI{store: a.store, log: a.log, now: a.now, kinds: k.places}
	s.payroll = &payrollAPI{
		store: a.store, engine: a.engine, now: a.now, drafter: a.drafter, kinds: k.payments, rails: k.places.Rails,
	}
	return s
}

// routes lists the endpoints that this node serves, but for the stream of events.
func (a *API) routes() []route {
	s := a.subjects()
	always := slices.Concat([]route{{"GET /api/v1/doctor", a.showDiagnosis}}, a.engineRoutes(s), a.routesOf(a.kinds.engineActions()))
	if a.store == nil {
		return always
	}
	return slices.Concat(always, a.lists(s), storeAndEngineRoutes(s), a.routesOf(a.kinds.storeActions()), paymentHubEE(s))
}

// lists need only the operations store.
func (a *API) lists(s subjects) []route {
	return []route{
		{"GET /api/v1/restrictions", a.listRestrictions},
		{"GET /api/v1/overview", onStandby(a.overview)},
		{"GET /api/v1/work", a.countWork},
		{"GET /api/v1/work/items", a.listWork},
		{"GET /api/v1/money", onStandby(a.showMoney)},
		{"GET /api/v1/search", onStandby(a.search)},
		{"GET /api/v1/transfers", onStandby(s.transfers.listTransfers)},
		{"GET /api/v1/transfers.csv", onStandby(s.transfers.exportTransfers)},
		{"GET /api/v1/transfers/{id}", s.transfers.showTransfer},
		{"GET /api/v1/transfers/{id}/record", s.transfers.showRecord},
		{"GET /api/v1/transfers/{id}/timeline", s.transfers.showTimeline},
		{"GET /api/v1/transfers/{id}/money", a.showWhereabouts},
		{"GET /api/v1/receivables", a.listReceivables},
		{"GET /api/v1/rejections", a.listRejections},
		{"GET /api/v1/suspense", s.transfers.listSuspense},
		{"GET /api/v1/instances", onStandby(s.instances.listInstances)},
		{"GET /api/v1/instances/{key}", s.instances.showInstance},
		{"GET /api/v1/instances/{key}/history", s.instances.showHistory},
		{"GET /api/v1/instances/{key}/payment", s.instances.paymentOfInstance},
		{"GET /api/v1/definitions", s.instances.listDefinitions},
		{"GET /api/v1/definitions/{key}", s.instances.showDefinition},
		{"GET /api/v1/definitions/{key}/xml", s.instances.definitionXML},
		{"GET /api/v1/definitions/{key}/rollback", s.instances.planRollback},
		{"POST /api/v1/lint", lintModels},
		{"GET /api/v1/cluster", a.showCluster},
		{"GET /api/v1/jobs", s.instances.listJobs},
		{"GET /api/v1/job-types", s.instances.listJobTypes},
		{"GET /api/v1/incidents", s.instances.listIncidents},
		{"GET /api/v1/timers", s.instances.listTimers},
		{"GET /api/v1/messages", s.instances.listMessages},
		{"GET /api/v1/inbox", s.inbox.listInbox},
		{"GET /api/v1/inbox/{key}", s.inbox.showInbox},
		{"GET /api/v1/actions", a.listActions},
		{"GET /api/v1/reconciliations", s.reconciliations.listReconciliations},
		{"GET /api/v1/reconciliations/{id}", s.reconciliations.showReconciliation},
		{"GET /api/v1/reconciliations/{id}/breaks", s.reconciliations.listBreaks},
		{"GET /api/v1/reconciliations/{id}/report.csv", onStandby(s.reconciliations.exportReconciliation)},
		{"GET /api/v1/breaks", s.breaks.listBreakCases},
		{"GET /api/v1/breaks/{id}", s.breaks.showBreakCase},
		{"GET /api/v1/booking-rules/{tenant}", s.breaks.listRules},
		{"GET /api/v1/day-closes/{tenant}/{date}/items", s.dayCloses.listItems},
		{"GET /api/v1/day-closes/{tenant}", s.dayCloses.listDayCloses},
		{"GET /api/v1/day-closes/{tenant}/{date}", s.dayCloses.showDayClose},
		{"GET /api/v1/day-closes/{tenant}/{date}/positions.csv", onStandby(s.dayCloses.exportPositions)},
		{"GET /api/v1/day-closes/{tenant}/{date}/journal.csv", onStandby(s.dayCloses.exportJournal)},
		{"GET /api/v1/day-closes/{tenant}/{date}/close.xlsx", onStandby(s.dayCloses.exportDayCloseWorkbook)},
		{"GET /api/v1/tenants", a.listTenants},
		{"GET /api/v1/errorcode", a.listErrorCodes},
		{"GET /api/v1/errorcode/filter", a.listErrorCodes},
		{"GET /api/v1/errorcode/{id}", a.showErrorCode},
	}
}

// onStandby marks a list, a report or an export. Whatever an action is planned from reads the primary.
func onStandby(endpoint func(*request) (any, error)) func(*request) (any, error) {
	return func(r *request) (any, error) {
		r.Request = r.WithContext(ops.PreferStandby(r.Context()))
		return endpoint(r)
	}
}

// storeAndEngineRoutes need both.
func storeAndEngineRoutes(s subjects) []route {
	return []route{
		{"GET /api/v1/batches/held", s.payroll.listHeld},
		{"GET /api/v1/webhooks", s.admin.listWebhooks},
		{"GET /api/v1/webhooks/{tenant}/{id}/deliveries", s.admin.listDeliveries},
		{"POST /api/v1/webhooks/{tenant}/{id}/deliveries/{event}/resend", s.admin.resend},
		{"GET /api/v1/api-keys", s.admin.listKeys},
		{"GET /api/v1/api-keys/{tenant}/{key}/leftovers", s.admin.listLeftovers},
		{"POST /api/v1/reconciliations", s.reconciliations.startReconciliation},
		{"POST /api/v1/statements/preview", s.reconciliations.previewStatement},
		{"GET /api/v1/statement-layouts/{tenant}", s.reconciliations.listLayouts},
		{"POST /api/v1/statement-layouts/{tenant}/delete", s.reconciliations.deleteLayout},
	}
}

// engineRoutes work without an operations store.
func (a *API) engineRoutes(s subjects) []route {
	return []route{
		{"GET /api/v1/action-kinds", a.listKinds},
		{"GET /api/v1/actions/{id}", a.showAction},
		{"POST /api/v1/actions/{id}/approve", slowly(a.answerAction(true))},
		{"POST /api/v1/actions/{id}/refuse", a.answerAction(false)},
		{"GET /api/v1/settings", s.admin.listVersions},
		{"GET /api/v1/ledgers/{tenant}/accounts", s.places.listAccounts},
		{"GET /api/v1/ledgers/{tenant}/accounts/{account}/entries", s.places.listEntries},
		{"GET /api/v1/batches/template.csv", batchTemplate},
		{"GET /api/v1/batches/{batchId}/preview", slowly(s.payroll.preview)},
		{"GET /api/v1/batches/{batchId}/failed-rows", slowly(s.payroll.failedRows)},
		{"POST /api/v1/batches", slowly(s.payroll.upload)},
		{"POST /api/v1/batches/{batchId}/retry", slowly(s.payroll.retry)},
		{"POST /api/v1/batches/{batchId}/reject", s.payroll.reject},
		{"POST /api/v1/batches/{batchId}/dismiss-failed-rows", a.dismissFailedRows},
		{"POST /api/v1/imports/{tenant}", slowly(a.importPart)},
		{"GET /api/v1/places", s.places.listPlaces},
		{"GET /api/v1/rails", s.places.listRails},
		{"GET /api/v1/submissions", s.places.listSubmissions},
		{"GET /api/v1/submissions/{tenant}/{rail}/{id}", s.places.showSubmission},
		{"POST /api/v1/submissions/{tenant}/{rail}/{id}/download", slowly(s.places.download)},
		{"GET /api/v1/rails/{tenant}/{rail}/responses/{id}", s.places.showResponse},
	}
}

func (a *API) routesOf(actions []actionRoute) (routes []route) {
	for _, r := range actions {
		routes = append(routes, route{r.pattern, a.actionEndpoint(r)})
	}
	return routes
}

// paymentHubEE are the endpoints that only Payment Hub EE's operations-app has. GET /api/v1/transfers speaks its form too.
func paymentHubEE(s subjects) []route {
	return []route{
		{"POST /api/v1/transfers", s.phee.inDialect(s.phee.checkTransfers)},
		{"GET /api/v1/transfer/{workflowInstanceKey}", s.phee.inDialect(s.phee.pheeTransferDetail)},
		{"GET /api/v1/transactionRequests", onStandby(s.phee.inDialect(s.phee.pheeRequests))},
		{"POST /api/v1/transactionRequests", onStandby(s.phee.inDialect(s.phee.exportRequests))},
		{"GET /api/v1/transactionRequest/{workflowInstanceKey}", s.phee.inDialect(s.phee.pheeRequestDetail)},
		{"GET /api/v1/variables", onStandby(businessKeys(s.phee, s.phee.pheeVariables))},
		{"GET /api/v1/variables/{transactionId}", s.phee.variablesOf},
		{"GET /api/v1/tasks", onStandby(businessKeys(s.phee, s.phee.pheeTasks))},
		{"GET /api/v1/batches", onStandby(s.phee.inDialect(s.batches.listBatches))},
		{"GET /api/v1/batches/{batchId}", s.phee.inDialect(s.batches.showBatch)},
		{"GET /api/v1/batches/{batchId}/subBatches/{subBatchId}", s.phee.inDialect(s.batches.showSubBatch)},
		{"GET /api/v1/batches/{batchId}/result.csv", s.batches.downloadBatch},
		{"GET /api/v1/batch", s.phee.inDialect(s.batches.showBatch)},
		{"GET /api/v1/batch/{batchId}", s.phee.inDialect(s.batches.showBatch)},
		{"GET /api/v1/batch/detail", s.phee.inDialect(s.batches.batchPayments)},
		{"GET /api/v1/batch/transactions", s.phee.inDialect(s.batches.batchPayments)},
	}
}

// Register adds the endpoints to a mux. A route without an access rule is never served.
func (a *API) Register(mux *http.ServeMux) {
	for _, r := range a.routes() {
		if needs, hasRule := permissionOf(r.pattern); hasRule {
			mux.Handle(r.pattern, a.serve(r, needs))
		}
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
	a.answer(w, r, nil, refuse(http.StatusNotFound, "see docs/guides/operate/work.md for the endpoints",
		"%s %s is not available in this version", r.Method, r.URL.Path))
}
