package enginequery

import (
	"context"

	"github.com/payhub/payhub/engine/gateway/rest"
	"github.com/payhub/payhub/internal/ops"
)

var _ rest.BatchQueries = (*Queries)(nil)

// BatchOperations implements rest.BatchQueries.
func (q *Queries) BatchOperations(ctx context.Context, s rest.Search) (rest.Found[rest.BatchOperation], error) {
	return search(ctx, s, "startDate", q.find.BatchOperations, func(b *ops.BatchOperation) rest.BatchOperation {
		counts := map[string]int{}
		for _, item := range b.Items {
			counts[item.State]++
		}
		return rest.BatchOperation{
			Key: b.ID, Type: b.Type, State: b.State, StartDate: rest.Time(b.StartedAt), EndDate: rest.Time(b.EndedAt),
			Total: len(b.Items), Completed: counts["COMPLETED"], Failed: counts["FAILED"], Errors: []struct{}{},
		}
	})
}

// BatchOperationItems implements rest.BatchQueries.
func (q *Queries) BatchOperationItems(ctx context.Context, s rest.Search) (rest.Found[rest.BatchOperationItem], error) {
	var b ops.BatchOperation
	find := func(ctx context.Context, t ops.Terms, p ops.Page) (items ops.List[ops.BatchOperationItem], err error) {
		b, items, err = q.find.BatchOperationItems(ctx, t, p)
		return items, err
	}
	return search(ctx, s, "", find, func(i *ops.BatchOperationItem) rest.BatchOperationItem {
		return rest.BatchOperationItem{
			BatchKey: b.ID, Type: b.Type, Key: i.Key, InstanceKey: i.InstanceKey, State: i.State, ProcessedDate: rest.Time(b.EndedAt), ErrorMessage: i.Error,
		}
	})
}
