package work

import (
	"context"

	"github.com/payhub/payhub/internal/ops"
)

// statements are those that count only with an approval. One goes when it is accepted, or when its acceptance is refused.
func statements(d Dependencies) source {
	return source{kind: kindStatements, list: fromAll(func(ctx context.Context, q query) (items []Item, err error) {
		held, err := ops.NewOpenWork(d.Store).HeldStatements(q.scope(ctx))
		for _, run := range held {
			item := Item{
				key: run.ID, Tenant: run.Tenant, Since: run.CreatedAt, Amounts: run.Held.Statement.Totals, About: Subject{Reconciliation: run.ID},
				Facts: Facts{Date: run.Date},
			}
			item.propose(post("accept-statement", "Accept the statement", nil, "/api/v1/reconciliations/{id}/accept", run.ID))
			item.favour("accept-statement")
			items = append(items, item)
		}
		return items, err
	})}
}
