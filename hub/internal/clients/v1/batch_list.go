package v1

import (
	"errors"

	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/internal/ops"
)

var batchListParameters = []string{"state", "createdFrom", "createdBefore", "after", "limit"}

type batchList struct {
	Items []batchObject `json:"items"`
	Next  string        `json:"next,omitempty"`
}

// list finds the batches in the store, and reads each one as a single batch is read. So a page may be short.
func (h batches) list(r *rest.Request) (rest.Response, error) {
	if h.Store == nil {
		return rest.Response{}, rest.Errorf(rest.NotSupported, "lists need an operations store, and this node has none")
	}
	limit, err := r.Limit(defaultPage, maxPage)
	if err != nil {
		return rest.Response{}, err
	}
	filter, err := batchFilter(r)
	if err != nil {
		return rest.Response{}, err
	}
	query := r.URL.Query()
	rows, err := ops.NewBatches(h.Store).Submitted(r.Context(), filter, ops.Page{Limit: limit, After: query.Get("after")})
	if errors.Is(err, ops.ErrCursor) {
		return rest.Response{}, rest.Invalid("after", "must be the next of an earlier page")
	}
	if err != nil {
		return rest.Response{}, err
	}
	page := batchList{Items: []batchObject{}, Next: rows.Next}
	for _, row := range rows.Items {
		b, err := h.read(r, row.Order.ID)
		if problem, ok := errors.AsType[*rest.Problem](err); ok && problem.Code == rest.NotFound { // it has expired, or is another's
			continue
		}
		if err != nil {
			return rest.Response{}, err
		}
		if !query.Has("state") || query.Get("state") == b.State {
			page.Items = append(page.Items, b)
		}
	}
	return rest.OK(page), nil
}

func batchFilter(r *rest.Request) (f ops.SubmittedFilter, err error) {
	f.Tenant = r.Tenant.ID
	if len(r.Viewer.Accounts) > 0 {
		f.CreatedBy = r.Viewer.Caller
	}
	if err := r.CheckQuery(map[string]string{"state": "BatchState"}); err != nil {
		return f, err
	}
	if f.Started.From, err = boundOf(r, "createdFrom"); err != nil {
		return f, err
	}
	f.Started.To, err = boundOf(r, "createdBefore")
	return f, err
}
