package backoffice

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"slices"
	"time"

	"github.com/payhub/payhub/hub/internal/books/dayclose"
	"github.com/payhub/payhub/hub/internal/operators/work"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
)

// WorkList is a page of the list of work.
type WorkList struct {
	Items []WorkItem `json:"items"`
	Next  string     `json:"next,omitempty"`
	// Unreadable are the kinds whose items may be missing.
	Unreadable []string `json:"unreadable"`
}

// WorkItem is an item with what its caller can do about it now.
type WorkItem struct {
	work.Item
	Offers []Offer `json:"offers"`
	// Unchecked are the requests that may be possible too.
	Unchecked []UncheckedOffer `json:"unchecked,omitempty"`
}

// maxWorkPage is lower than the limit of other lists, because each offer costs calls to the engine.
const maxWorkPage = 200

func (a *API) newBoard(overdue time.Duration) *work.Board {
	payroll, places := a.subjects().payroll, a.kinds.places
	return work.NewBoard(work.Dependencies{
		Batches: a.engine, Now: a.now, Keys: a.kinds.admin.ClientKeys, Webhooks: a.kinds.admin.Webhooks,
		Store: a.store, Log: a.log, Exceptions: a.kinds.breaks.Exceptions, Overdue: overdue,
		Places: places.Directory.All, Rails: places.Rails, Submissions: places.Submissions, Engine: a.kinds.admin.Client,
		HeldBatches: func(ctx context.Context, page ops.Page) (ops.List[batch.Summary], error) {
			return payroll.held(ctx, "", page)
		},
	})
}

// dismissFailedRows serves POST /api/v1/batches/{batchId}/dismiss-failed-rows.
func (a *API) dismissFailedRows(r *request) (any, error) {
	if err := r.plain(); err != nil {
		return nil, err
	}
	s, err := a.subjects().payroll.find(r)
	if err != nil {
		return nil, err
	}
	if s.Status != batch.Completed {
		return nil, refuse(http.StatusConflict, "wait until all its rows have ended", "the batch is %s", s.Status)
	}
	if err := work.DismissFailedRows(r.Context(), a.engine, s.PayerFSP, s.BatchID, r.actor); err != nil {
		return nil, err
	}
	auth.NoteEffect(r.Context(), "the failed rows of batch %s are dismissed", s.BatchID)
	return s, nil
}

// Work returns the list of work. It needs an operations store.
func (a *API) Work() *work.Board { return a.work }

// countWork serves GET /api/v1/work.
func (a *API) countWork(r *request) (any, error) {
	q, err := r.query("tenant")
	if err != nil {
		return nil, err
	}
	if _, err := forTenant(r.Context(), q.Get("tenant")); err != nil {
		return nil, err
	}
	return ops.List[work.Count]{Items: a.work.Counts(r.Context(), q.Get("tenant"))}, nil
}

// listWork serves GET /api/v1/work/items.
func (a *API) listWork(r *request) (any, error) {
	q, err := r.query("tenant", "kind", "id", "limit", "after")
	if err != nil {
		return nil, err
	}
	filter := work.Filter{Tenant: q.Get("tenant"), Kind: q.Get("kind"), ID: q.Get("id"), After: q.Get("after")}
	filter.OnePerCause = filter.Kind == "" && filter.ID == ""
	if filter.Limit, err = q.number("limit", 50, maxWorkPage); err != nil {
		return nil, err
	}
	if _, err := forTenant(r.Context(), filter.Tenant); err != nil {
		return nil, err
	}
	page, err := a.work.List(r.Context(), filter)
	if err != nil {
		return nil, err
	}
	list := WorkList{Items: a.withOffers(r, page.Items), Next: page.Next, Unreadable: page.Unreadable}
	// It is sent unmasked. Each item is masked already, and a key in a path or a cursor may look like a card number.
	return document{"application/json", func(w io.Writer) error { return json.NewEncoder(w).Encode(list) }}, nil
}

// workToSign returns the open items that the signature of a tenant's day names.
func (a *API) workToSign(ctx context.Context, tenant string) dayclose.OpenWork {
	page, _ := a.work.List(ctx, work.Filter{Tenant: tenant, Limit: dayclose.MaxOpenWork}) // It fails only for a kind or a cursor.
	open := dayclose.OpenWork{Count: int64(len(page.Items)), Items: []dayclose.WorkItem{}, Unreadable: page.Unreadable}
	for _, item := range page.Items {
		open.Items = append(open.Items, dayclose.WorkItem{ID: item.ID, TransactionID: item.About.TransactionID, Since: item.Since})
	}
	if page.Next == "" {
		return open
	}
	open.Count = 0
	for _, c := range a.work.Counts(ctx, tenant) {
		open.Count += c.Count
		if c.Unknown && !slices.Contains(open.Unreadable, c.Kind) {
			open.Unreadable = append(open.Unreadable, c.Kind)
		}
	}
	return open
}
