package backoffice

import (
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

// Rail is the health of a rail, with its payments that are not final. A node without an operations store counts none.
type Rail struct {
	places.Health
	Open    int `json:"open"`
	InDoubt int `json:"inDoubt"`
}

// listRails serves GET /api/v1/rails.
func (a *placeAPI) listRails(r *request) (any, error) {
	if _, err := r.query("limit"); err != nil { // the list is short, and has one page
		return nil, err
	}
	var open map[payment.Place]ops.OpenCount
	if a.store != nil {
		var err error
		open, err = a.store.OpenByRail(r.Context())
		if err != nil {
			return nil, err
		}
	}
	list := ops.List[Rail]{Items: []Rail{}}
	for _, c := range a.kinds.Rails {
		if action.CheckTenant(r.Context(), c.Place.Tenant) != nil {
			continue
		}
		health, err := c.Health(r.Context())
		if err != nil {
			return nil, err
		}
		list.Items = append(list.Items, Rail{Health: health, Open: open[c.Place].Open, InDoubt: open[c.Place].InDoubt})
	}
	return list, nil
}
