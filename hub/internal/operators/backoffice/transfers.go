package backoffice

import (
	"cmp"
	"context"
	"log/slog"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/action/admin"
	"github.com/payhub/payhub/hub/internal/operators/action/payments"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
)

// transferParameters are the filters of payments, for the list and the download.
var transferParameters = []string{
	"requests", "state", "tenant", "clientRefId", "payeeTenant", "anyTenant", "clientCorrelationId", "batchId", "reference",
	"payer", "payee", "party", "amount", "currency", "error", "from", "to", "flow", "version", "createdBy",
}

// transferAPI lists, shows and exports payments.
type transferAPI struct {
	maskers
	store    *ops.Store
	engine   action.Engine
	log      *slog.Logger
	phee     *pheeAPI
	payments *payments.Kinds
	rails    places.Set
	keys     *admin.Kinds
}

// listTransfers serves GET /api/v1/transfers. With page or size among its parameters the caller speaks the form of Payment Hub
// EE's operations-app, and gets an answer in that form.
func (a *transferAPI) listTransfers(r *request) (any, error) {
	if asked, err := url.ParseQuery(r.URL.RawQuery); err == nil && (asked.Has("page") || asked.Has("size")) {
		return a.phee.inDialect(a.phee.pheeTransfers)(r)
	}
	q, err := r.parameters(transferParameters...)
	if err != nil {
		return nil, err
	}
	f, err := a.filterOf(r.Context(), q)
	if err != nil {
		return nil, err
	}
	found, err := a.store.OwnedTransfers(r.Context(), f, q.page)
	if err != nil {
		return nil, err
	}
	err = addSequels(r.Context(), a.store, pointersTo(found.Items)...)
	return found, err
}

// filterOf reads the filter of payments. A creator without a prefix, such as key: or session:, is the name or the id of an API key.
func (a *transferAPI) filterOf(ctx context.Context, q parameters) (ops.TransferFilter, error) {
	f, err := q.transfers(ctx)
	f.CreatedBy = q.Get("createdBy")
	if err == nil && f.CreatedBy != "" && f.CreatedBy != "anonymous" && !strings.Contains(f.CreatedBy, ":") {
		f.CreatedBy, err = a.keys.CreatorOf(ctx, f.CreatedBy)
	}
	return f, err
}

// transfers reads the filter of payments. Several states are separated by commas.
func (q parameters) transfers(ctx context.Context) (f ops.TransferFilter, err error) {
	f = ops.TransferFilter{
		Tenant: q.Get("tenant"), PayeeTenant: q.Get("payeeTenant"), AnyTenant: q.Get("anyTenant"), ClientRef: q.Get("clientRefId"),
		CorrelationID: q.Get("clientCorrelationId"), BatchID: q.Get("batchId"), Reference: q.Get("reference"),
		PayerID: q.Get("payer"), PayeeID: q.Get("payee"), PartyID: q.Get("party"), Amount: q.Get("amount"), Currency: q.Get("currency"), Error: q.Get("error"),
	}
	switch q.Get("requests") {
	case "", "false":
	case "true":
		f.Requests = true
	default:
		return f, wrong("requests must be true or false, not %q", action.Short(q.Get("requests")))
	}
	if states := q.Get("state"); states != "" {
		f.States = strings.Split(states, ",")
	}
	f.Flow, f.ByHolder = q.Get("flow"), !auth.Masked(ctx) // A hit would reveal a name that a viewer may not see.
	if text := q.Get("version"); text != "" {
		version, err := strconv.ParseInt(text, 10, 32)
		if err != nil || version < 1 || f.Flow == "" {
			return f, wrong("version must be the number of a version of the flow that the parameter flow names")
		}
		f.Version = int32(version)
	}
	f.Started, err = q.period("from", "to")
	return f, err
}

// period reads two times; without one of them it is open there.
func (q parameters) period(from, to string) (p ops.Period, err error) {
	if p.From, err = q.time(from); err == nil {
		p.To, err = q.time(to)
	}
	return p, err
}

// timeForms are how times may be written: with a zone, in UTC as Payment Hub EE does, or a day.
var timeForms = []string{time.RFC3339, time.DateTime, time.DateOnly}

// time reads a time in ms since the epoch; 0 without the parameter.
func (q parameters) time(name string) (int64, error) {
	text := q.Get(name)
	if text == "" {
		return 0, nil
	}
	for _, form := range timeForms {
		if t, err := time.ParseInLocation(form, text, cmp.Or(q.zone, time.UTC)); err == nil {
			return t.UnixMilli(), nil
		}
	}
	return 0, wrong("%s is %q: must be a time such as 2026-01-31T12:00:00Z or a date such as 2026-01-31", name, action.Short(text))
}
