package backoffice

import (
	"context"
	"net/http"

	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/ops"
)

// pheeAPI serves payments in the form of Payment Hub EE's operations-app.
type pheeAPI struct {
	maskers
	store   *ops.Store
	tenants *tenant.Directory // nil on a node without tenants
}

// pheeTransfers serves GET /api/v1/transfers in the form of Payment Hub EE's operations-app.
func (a *pheeAPI) pheeTransfers(r *request) (any, error) {
	q, err := r.pheeQuery(pheeStatuses)
	if err != nil {
		return nil, err
	}
	list, err := a.listPage(r, q)
	if err != nil {
		return nil, err
	}
	return pheePageOf(list, q.number, q.size, func(t *ops.Transfer) pheeTransfer { return r.pheeTransferOf(t, q.tenant) }), nil
}

// statusCheck is the body of POST /api/v1/transfers: callers' own ids of payments, or who was paid.
type statusCheck struct {
	RequestIDs []string `json:"requestIds"`
	PayeeIDs   []string `json:"payeePartyIds"`
}

// mostChecked bounds the ids of one request.
const mostChecked = 200

// checkTransfers serves POST /api/v1/transfers: the states of many payments at once, in the form of Payment Hub EE.
func (a *pheeAPI) checkTransfers(r *request) (any, error) {
	tenant, err := r.tenant()
	if err != nil {
		return nil, err
	}
	if _, err := r.query("page", "size"); err != nil {
		return nil, err
	}
	var body statusCheck
	if err := r.read(&body); err != nil {
		return nil, err
	}
	switch n := len(body.RequestIDs) + len(body.PayeeIDs); {
	case n == 0:
		return nil, wrong("set requestIds or payeePartyIds")
	case n > mostChecked:
		return nil, refuse(http.StatusUnprocessableEntity, "split the request", "the request has more than %d ids", mostChecked)
	}
	var filters []ops.TransferFilter
	for _, id := range body.RequestIDs { // Payment Hub EE stores an id with its quotes, so its callers send them.
		filters = append(filters, ops.TransferFilter{AnyTenant: tenant, Reference: textOf([]byte(id))})
	}
	for _, id := range body.PayeeIDs {
		filters = append(filters, ops.TransferFilter{AnyTenant: tenant, PayeeID: id})
	}
	all, _, err := a.unite(r, filters)
	if err != nil {
		return nil, err
	}
	list := ops.List[ops.Transfer]{Items: all, Total: int64(len(all))}
	return pheePageOf(list, 0, max(1, len(all)), func(t *ops.Transfer) pheeTransfer { return r.pheeTransferOf(t, tenant) }), nil
}

// mostUnited bounds the payments that one id or state finds.
const mostUnited = 1000

// unite gives what any of some filters finds, each payment once. isCut is true if a filter has more than mostUnited.
func (a *pheeAPI) unite(r *request, filters []ops.TransferFilter) (all []ops.Transfer, isCut bool, err error) {
	lag, cancel := context.WithTimeout(r.Context(), storeLag)
	defer cancel()
	seen := map[int64]bool{}
	for _, f := range filters {
		found, err := a.list(r, f, ops.Page{Limit: mostUnited}, lag.Done())
		if err != nil {
			return nil, false, err
		}
		isCut = isCut || found.Next != ""
		for _, t := range found.Items {
			if !seen[t.InstanceKey] {
				seen[t.InstanceKey] = true
				all = append(all, t)
			}
		}
	}
	return all, isCut, nil
}
