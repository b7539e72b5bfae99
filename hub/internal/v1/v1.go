// Package v1 serves the payments, parties and batches of /v1.
//
// It starts nothing by itself. An [Intake] routes and starts each order with the code that also serves /channel. One payment is read
// from the engine, so it is current, and lists come from the operations store.
package v1

import (
	"context"
	"net/http"
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/batch"
	"github.com/payhub/payhub/hub/internal/payments/places"
	"github.com/payhub/payhub/hub/internal/payments/refund"
	"github.com/payhub/payhub/hub/internal/v1/rest"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/hub/tenant"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/public"
)

// Intake starts orders, each once for its idempotency key. An error that concerns the caller is a *rest.Problem.
type Intake interface {
	Pay(r *rest.Request, order PaymentRequest) (Started, error)
	Refund(r *rest.Request, original *payment.Payment, order RefundRequest) (Started, error)
	Batch(r *rest.Request, order BatchRequest) (Started, error)
	// CheckParty validates an identifier.
	CheckParty(public.Party) error
	// SubmitOTP passes the payer's one-time password on to the rail of a collection.
	SubmitOTP(r *rest.Request, id, otp string) error
	// RequestStatus returns the status of a request to pay that went over a scheme.
	RequestStatus(ctx context.Context, key sdk.OnceKey) (contract.Status, error)
}

// Started names what an order has started.
type Started struct {
	Key      sdk.OnceKey
	Replayed bool
	Warnings []string
}

// API serves the routes. Store and BatchTotals are nil on a hub without an operations store.
type API struct {
	Intake      Intake
	Engine      *sdk.Client
	Tenants     *tenant.Directory
	Rails       func() (places.Set, error)
	Refunds     *refund.Service
	Store       *ops.Store
	BatchTotals batch.Now
	Now         func() time.Time
	// Draining ends every wait when the node stops.
	Draining context.Context

	aliases aliasCache
}

// Routes lists the routes.
func (a *API) Routes() []rest.Route {
	payments, batches, parties := payments{a, finder{a}}, batches{a}, parties{a, &sync.Map{}}
	return []rest.Route{
		{Pattern: "POST /v1/payments", Handle: payments.create},
		{Pattern: "GET /v1/payments", Handle: payments.list, Query: []string{"state", "reference", "batch", "original", "after", "limit"}},
		{Pattern: "GET /v1/payments/{id}", Handle: payments.get},
		{Pattern: "POST /v1/payments/{id}/confirm", Handle: payments.confirm},
		{Pattern: "POST /v1/payments/{id}/cancel", Handle: payments.cancel},
		{Pattern: "POST /v1/payments/{id}/refunds", Handle: payments.refund},
		{Pattern: "GET /v1/parties/{type}/{id}", Handle: parties.get, Query: []string{"institution", "currency", "bankCode"}},
		{Pattern: "POST /v1/batches", Handle: batches.create, Timeout: time.Minute, MaxBody: 8 << 20},
		{Pattern: "GET /v1/batches/{id}", Handle: batches.get},
		{Pattern: "POST /v1/batches/{id}/cancel", Handle: batches.cancel, Timeout: time.Minute},
	}
}

func (s Started) response(collection string, body any) rest.Response {
	header := http.Header{"Location": {collection + s.Key.Key}}
	if s.Replayed {
		header.Set("Idempotent-Replayed", "true")
	}
	return rest.Response{Status: http.StatusCreated, Header: header, Body: body}
}
