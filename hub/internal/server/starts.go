package server

import (
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/execution/pace"
	"github.com/payhub/payhub/hub/internal/orders/asks"
	"github.com/payhub/payhub/hub/internal/orders/request"
	"github.com/payhub/payhub/hub/internal/orders/safeguards"
	"github.com/payhub/payhub/hub/internal/orders/starts"
	"github.com/payhub/payhub/hub/internal/records/deployed"
	"github.com/payhub/payhub/internal/platform/failure"
)

// serveStarts serves the jobs by which flows start payments, and ask their callers.
func serveStarts(h *Host, models *deployed.Models) error {
	grants, err := readGrants(h)
	if err != nil {
		return failure.New("start", "hub.tenants: "+err.Error(), "")
	}
	service := &starts.Service{
		Client: h.Client, Orders: h.intake, Grants: grants, Models: models, Retention: h.Engine.Idempotency.Retention,
		Counter: starts.NewCounter(h.Client), Screen: newScreener(h).Screen, Keeps: h.archive.Keeps, Pacer: pace.New(h.now),
		OpenException: safeguards.Service{Engine: h.Client}.OpenException,
	}
	if h.isMocked() { // A scenario's case has no store, and its starts must not fail where those of the hub would not.
		kept := h.Operations.Retention
		service.Keeps = func(from time.Time) bool {
			return h.Operations.Store != "none" && (kept == 0 || h.now().Sub(from) < kept)
		}
	}
	requests := []sdk.Handler{
		request.StartHandler(h.starter, h.intake.Tenants, h.intake.Archive, service), request.CheckHandler(refundChecker(h)),
		asks.Handler(h.Client),
	}
	h.workers.serve("requests", append(requests, service.Handlers()...))
	return nil
}

func readGrants(h *Host) (starts.Grants, error) {
	return starts.NewGrants(h.Hub.Tenants, h.Engine.Idempotency.Retention)
}

func newAgreements(h *Host) (starts.Agreements, error) {
	grants, err := readGrants(h)
	return starts.Agreements{Client: h.Client, Orders: h.intake, Grants: grants, Retention: h.Engine.Idempotency.Retention}, err
}
