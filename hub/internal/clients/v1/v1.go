// Package v1 serves the payments, parties and batches of /v1.
//
// It gives each order to package intake, which routes and starts it, and each batch to package payroll. One payment is read
// from the engine, so it is current, and lists come from the operations store.
package v1

import (
	"context"
	"net/http"
	"sync"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/orders/payroll"
	"github.com/payhub/payhub/hub/internal/orders/starts"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/ops"
)

// API serves the routes. Store and BatchTotals are nil on a hub without an operations store.
type API struct {
	Orders  *intake.Service
	Batches *payroll.Service
	Engine  *sdk.Client
	Tenants *tenant.Directory
	Rails   func() (places.Set, error)
	// AccountSystem returns that of a tenant, and nil if this node cannot reach it.
	AccountSystem func(tenant string) (ams.System, error)
	ConfirmHolder ConfirmHolder
	Refunds       *refund.Service
	Store         *ops.Store
	BatchTotals   batch.Now
	Now           func() time.Time
	// GuardsPayrolls keeps a caller from cancelling a batch that another user has prepared as a draft.
	GuardsPayrolls bool
	Agreements     starts.Agreements
	// Draining ends every wait when the node stops.
	Draining context.Context

	aliases   aliasCache
	downloads sync.Map // payroll.Slots by tenant
}

// Routes lists the routes.
func (a *API) Routes() []rest.Route {
	payments, batches, parties := payments{a, finder{a}}, batches{a}, parties{a, &sync.Map{}}
	return []rest.Route{
		{Pattern: "POST /v1/payments", Handle: payments.create},
		{Pattern: "POST /v1/payments/check", Handle: payments.check},
		{Pattern: "GET /v1/payments", Handle: payments.list, Query: listParameters},
		{Pattern: "GET /v1/payments/{id}", Handle: payments.get},
		{Pattern: "POST /v1/payments/{id}/confirm", Handle: payments.confirm},
		{Pattern: "POST /v1/payments/{id}/cancel", Handle: payments.cancel},
		{Pattern: "POST /v1/payments/{id}/refunds", Handle: payments.refund},
		{Pattern: "POST /v1/processes/{process}/instances", Handle: a.startProcess},
		{Pattern: "GET /v1/agreements", Handle: a.listAgreements, Query: []string{"account", "after", "limit"}},
		{Pattern: "POST /v1/agreements/{id}/cancel", Handle: a.cancelAgreement},
		{Pattern: "GET /v1/parties/{type}/{id}", Handle: parties.get, Query: []string{"subId", "institution", "currency", "bankCode"}},
		{Pattern: "POST /v1/registrations", Handle: registrations{a}.create},
		{Pattern: "GET /v1/registrations/{id}", Handle: registrations{a}.get},
		{Pattern: "GET /v1/accounts/{type}/{id}/balance", Handle: parties.balance, Query: []string{"subId"}},
		{Pattern: "GET /v1/accounts/{type}/{id}/statement", Handle: payments.statement, Query: statementParameters},
		{Pattern: "POST /v1/batches", Handle: batches.create, Timeout: batchTimeout, MaxBody: maxBatchBody},
		{
			Pattern: "POST /v1/batches/upload", Handle: batches.upload, Query: uploadParameters, MediaTypes: uploadMediaTypes,
			Timeout: batchTimeout, MaxBody: maxBatchBody,
		},
		{Pattern: "GET /v1/batches", Handle: batches.list, Query: batchListParameters},
		{Pattern: "GET /v1/batches/{id}", Handle: batches.get},
		{Pattern: "POST /v1/batches/{id}/cancel", Handle: batches.cancel, Timeout: batchTimeout},
		{Pattern: "GET /v1/batches/{id}/result.csv", Handle: batches.result, Timeout: resultTimeout},
		{Pattern: "POST /v1/batches/{id}/retry", Handle: batches.retry, Timeout: batchTimeout, MaxBody: maxBatchBody},
	}
}

// created is the response to a POST that has started something, now or before.
func created(location string, repeated bool, body any) rest.Response {
	header := http.Header{"Location": {location}}
	if repeated {
		header.Set("Idempotent-Replayed", "true")
	}
	return rest.Response{Status: http.StatusCreated, Header: header, Body: body}
}
