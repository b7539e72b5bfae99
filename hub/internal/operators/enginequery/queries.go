// Package enginequery answers the queries of the engine's REST API from the operations store.
package enginequery

import (
	"context"
	"errors"

	"github.com/payhub/payhub/engine/gateway/rest"
	"github.com/payhub/payhub/internal/ops"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// tenant is that of everything in the engine.
const tenant = "<default>"

// Queries implements rest.Queries.
type Queries struct {
	decisions
	histories
	store  *ops.Store
	find   ops.Finder
	models ops.Models
}

// New answers queries from a store.
func New(store *ops.Store) *Queries {
	find := ops.NewFinder(store)
	return &Queries{decisions{find}, histories{find}, store, find, ops.NewModels(store)}
}

// statusOf is an error of the store as callers of the API get it.
func statusOf(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, ops.ErrNotFound):
		return status.Error(codes.NotFound, "this key was not found; queries lag slightly behind the log, so retry if it is new")
	case errors.Is(err, ops.ErrFilter), errors.Is(err, ops.ErrCursor), errors.Is(err, ops.ErrTooMuch):
		return status.Error(codes.InvalidArgument, err.Error())
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		return status.FromContextError(err).Err()
	}
	return status.Errorf(codes.Unavailable, "the operations store is unavailable: %v", err)
}

// search runs a search and writes what it finds in the API's form. sorted is the field that it is sorted by when the caller
// names none.
func search[T, R any](ctx context.Context, s rest.Search, sorted string, find func(context.Context, ops.Terms, ops.Page) (ops.List[T], error), show func(*T) R) (found rest.Found[R], err error) {
	page := ops.Page{Limit: s.Limit, Offset: s.From, After: s.After, Before: s.Before, Sort: s.Sort, Ascending: !s.Descending, Total: true}
	if s.Sort == "" {
		page.Sort, page.Ascending = sorted, true
	}
	list, err := find(ops.PreferStandby(ctx), filterOf(s), page)
	if err != nil {
		return found, statusOf(err)
	}
	found.Page = rest.FoundPage{TotalItems: list.Total, HasMoreTotalItems: list.MoreThanTotal, StartCursor: list.First, EndCursor: list.Last}
	for i := range list.Items {
		found.Items = append(found.Items, show(&list.Items[i]))
	}
	return found, nil
}

// related reads the rows whose field has one of the keys. A page then needs no query for each of its items.
func related[T any](
	ctx context.Context, field string, keys []any, find func(context.Context, ops.Terms, ops.Page) (ops.List[T], error), visit func(*T),
) error {
	terms := ops.Terms{All: []ops.Term{{Field: field, Operator: ops.In, Values: keys}}}
	page := ops.Page{Limit: 1000, Sort: field, Ascending: true}
	for more := len(keys) > 0; more; more = page.After != "" {
		list, err := find(ctx, terms, page)
		if err != nil {
			return statusOf(err)
		}
		for i := range list.Items {
			visit(&list.Items[i])
		}
		page.After = list.Next
	}
	return nil
}

// filterOf is a search without its page.
func filterOf(s rest.Search) ops.Terms {
	terms := ops.Terms{All: termsOf(s.All), Mask: s.Mask}
	for _, group := range s.Any {
		terms.Any = append(terms.Any, termsOf(group))
	}
	for _, order := range s.Then {
		terms.Then = append(terms.Then, ops.Order(order))
	}
	return terms
}

// names reads names from models while a page is written, and keeps the first error.
type names struct {
	models ops.Models
	err    error
}

// of is the name of an element or process; empty if it has none.
func (n *names) of(ctx context.Context, definition int64, id string) (name string) {
	if n.err == nil {
		name, n.err = n.models.Name(ctx, definition, id)
	}
	return name
}

func termsOf(terms []rest.Term) (all []ops.Term) {
	for _, t := range terms {
		all = append(all, ops.Term{Field: t.Field, Operator: ops.Operator(t.Operator), Values: t.Values})
	}
	return all
}

// byKey is the search for one thing.
func byKey(field string, key int64) rest.Search {
	return rest.Search{All: []rest.Term{{Field: field, Operator: rest.Equal, Values: []any{key}}}, Page: rest.Page{Limit: 1}}
}

// one takes the only thing that a search by key finds.
func one[R any](found rest.Found[R], err error) (item R, _ error) {
	if err != nil {
		return item, err
	}
	if len(found.Items) == 0 {
		return item, statusOf(ops.ErrNotFound)
	}
	return found.Items[0], nil
}
