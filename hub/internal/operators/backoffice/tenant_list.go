package backoffice

import (
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/ops"
)

// tenantLine is a tenant in a list. Ledger reports that this node has its built-in ledger.
type tenantLine struct {
	ID     string `json:"id"`
	Ledger bool   `json:"ledger"`
}

// listTenants serves GET /api/v1/tenants: those that the caller may read.
func (a *API) listTenants(r *request) (any, error) {
	if err := r.plain(); err != nil {
		return nil, err
	}
	page := ops.List[tenantLine]{Items: []tenantLine{}}
	for _, id := range a.tenants {
		if action.CheckTenant(r.Context(), id) == nil {
			page.Items = append(page.Items, tenantLine{id, a.kinds.places.Ledgers[id] != nil})
		}
	}
	return page, nil
}
