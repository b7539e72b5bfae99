package backoffice

import (
	"context"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/clients/api"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/phee/dialect"
)

// dialectOf returns nil unless the caller names a tenant that keeps the forms of Payment Hub EE.
func (a *pheeAPI) dialectOf(r *request) *dialect.Settings {
	id, err := r.tenant()
	if err != nil || a.tenants == nil {
		return nil
	}
	named, _ := a.tenants.Get(id)
	if !named.PaymentHubEE.Enabled {
		return nil
	}
	forms := named.PaymentHubEE.Dialect()
	forms.Zone, _ = named.Zone() // It is validated with the settings.
	return forms
}

// inDialect makes an endpoint use those forms for such a caller.
func (a *pheeAPI) inDialect(endpoint func(*request) (any, error)) func(*request) (any, error) {
	return func(r *request) (any, error) {
		if settings := a.dialectOf(r); settings != nil {
			r.inDialect, r.zone = true, settings.Zone
		}
		response, err := endpoint(r)
		if _, isFile := response.(document); isFile || err != nil || !r.inDialect {
			return response, err
		}
		if r.TLS != nil {
			return dialect.Response(response, "https://"+r.Host)
		}
		return dialect.Response(response, "http://"+r.Host)
	}
}

// storeLag is how long a query by id waits for a payment that was only just accepted.
const storeLag = 2 * time.Second

// list lists payments. Payment Hub EE's callers query a payment right after its start, and take an empty list for a lost request, so
// they wait until the deadline for an id that the store lacks.
func (a *pheeAPI) list(r *request, f ops.TransferFilter, page ops.Page, deadline <-chan struct{}) (ops.List[ops.Transfer], error) {
	for {
		found, err := a.store.TransfersAndCollections(r.Context(), f, page)
		if err != nil || len(found.Items) > 0 || !r.inDialect || f.TransactionID+f.Reference == "" {
			return found, err
		}
		select {
		case <-deadline:
			return found, nil
		case <-time.After(storeLag / 10):
		}
	}
}

// listPage is list for one query.
func (a *pheeAPI) listPage(r *request, q pheeQuery) (ops.List[ops.Transfer], error) {
	lag, cancel := context.WithTimeout(r.Context(), storeLag)
	defer cancel()
	return a.list(r, q.filter, q.page, lag.Done())
}

// channelCode returns the code that /channel gives an ABORTED payment.
func channelCode(t *ops.Transfer) string {
	status := contract.Status{Code: contract.Code(t.Details.Code)}
	if t.HasJournal() {
		status.Step = t.Payment.Status().Step
	}
	for _, m := range t.Details.Movements {
		if !t.HasJournal() && m.Outcome == contract.Rejected {
			status.Step = string(m.Operation)
		}
	}
	return api.ErrorCode(status)
}
