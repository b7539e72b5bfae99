package api

import (
	"errors"
	"net/http"
	"strings"

	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/execution/receipts"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/platform/rejection"
)

// IncomingPath begins the path on which a rail's adapter reports money that has arrived. The tenant's id and the rail's follow.
const IncomingPath = "/rails/incoming/"

// RegisterIncoming adds the route for incoming payments to a mux. It needs one of a rail's keys. A client of the payment API has no
// such key, because a report credits an account without debiting one.
func (a *API) RegisterIncoming(mux *http.ServeMux, all places.Set) {
	mux.Handle(http.MethodPost+" "+IncomingPath+"{tenant}/{rail}", a.serve(func(r *http.Request) reply {
		on := all.Find(r.PathValue("tenant"), r.PathValue("rail"))
		scheme, key, _ := strings.Cut(r.Header.Get("Authorization"), " ")
		if on == nil || !strings.EqualFold(scheme, "Bearer") || !on.HasKey(key) {
			denied := refuse(problem(http.StatusUnauthorized, codeForbidden, "this needs one of the rail's incomingKeys as a bearer token"))
			denied.header = http.Header{"Www-Authenticate": {`Bearer realm="payhub"`}}
			return denied
		}
		rejection.Note(r.Context()).FromRail(on.Place.Tenant, on.Place.Rail)
		return a.receive(r, on)
	}, a.patience))
}

// receive serves an adapter's report.
func (a *API) receive(r *http.Request, on *places.Configured) reply {
	body, p := readBody(r)
	if p == nil {
		body, p = canonical(body)
	}
	if p != nil {
		return refuse(p)
	}
	var report intake.Report
	var v violations
	if decode(body, &report, &v); len(v) > 0 {
		return refuse(v.problem())
	}
	accepted, err := a.intake().Receive(r.Context(), on, report)
	switch {
	case errors.Is(err, receipts.ErrNoIssuer):
		return refuse(problem(http.StatusServiceUnavailable, codeNotThere, err.Error()+": add one, restart payhub, and repeat the report"))
	case errors.Is(err, intake.ErrNoCapabilities):
		return refuse(problem(http.StatusServiceUnavailable, codeUnreachable, err.Error()+"; repeat the report"))
	}
	return outcome{conflict: http.StatusConflict}.reply(r.Context(), accepted, err)
}
