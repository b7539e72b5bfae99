package rest

import (
	"context"
	"net/http"
)

// optional adapts a query of an interface that Queries may implement as well.
func optional[Q, A, R any](query func(Q, context.Context, A) (R, error)) func(Queries, context.Context, A) (R, error) {
	return func(q Queries, ctx context.Context, argument A) (result R, err error) {
		extended, ok := any(q).(Q)
		if !ok {
			return result, &problem{Status: http.StatusNotImplemented, Title: "UNIMPLEMENTED", Detail: "this node's store does not have this query"}
		}
		return query(extended, ctx, argument)
	}
}

// byKey turns a search into the lookup of one item.
func byKey[K, T any](field string, find func(Queries, context.Context, Search) (Found[T], error)) func(Queries, context.Context, K) (T, error) {
	return func(q Queries, ctx context.Context, key K) (item T, err error) {
		found, err := find(q, ctx, Search{All: []Term{{Field: field, Operator: Equal, Values: []any{key}}}, Page: Page{Limit: 1}})
		switch {
		case err != nil:
			return item, err
		case len(found.Items) == 0:
			return item, &problem{Status: http.StatusNotFound, Title: "NOT_FOUND", Detail: "not found; a new entity may take a moment to appear"}
		}
		return found.Items[0], nil
	}
}
