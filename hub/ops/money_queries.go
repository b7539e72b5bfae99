package ops

import (
	"context"
	"encoding/json"

	"github.com/payhub/payhub/hub/internal/opsmoney"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

func init() {
	opsmoney.Of = func(store any) opsmoney.Queries { return moneyQueries{store.(*Store)} }
}

type moneyQueries struct{ store *Store }

// Lineage implements [opsmoney.Queries].
func (q moneyQueries) Lineage(ctx context.Context, p *payment.Payment) (*lineage.Lineage, error) {
	l, err := loadLineage(ctx, q.store, p)
	return l.Lineage, err
}

// Named implements [opsmoney.Queries].
func (q moneyQueries) Named(ctx context.Context, name string) (all []*payment.Payment, _ error) {
	rows, err := lineageSource{ctx: forAllTenants(ctx), store: q.store}.named(name)
	for _, t := range rows {
		all = append(all, t.Payment)
	}
	return all, err
}

// Corrected implements [opsmoney.Queries].
func (q moneyQueries) Corrected(ctx context.Context, ids []string) (map[string]bool, error) {
	found := map[string]bool{}
	if len(ids) == 0 {
		return found, nil
	}
	err := q.store.eachSequel(forAllTenants(ctx), ids, func(p *payment.Payment) {
		if p.Terms.PassesOn() {
			found[p.Terms.RefundOf] = true
		}
	})
	return found, err
}

// Debts implements [opsmoney.Queries].
func (q moneyQueries) Debts(ctx context.Context) (all []opsmoney.Debt, _ error) {
	if err := backfillMoney(ctx, q.store); err != nil {
		return nil, err
	}
	// Every node polls this. For <> '', PostgreSQL would read all payments until it has statistics of the column.
	const query = "SELECT debts FROM payments WHERE debts LIKE '[%' ORDER BY started_at"
	err := q.store.each(forAllTenants(ctx), query, nil, func(r row) error {
		var text []byte
		if err := r.Scan(&text); err != nil {
			return err
		}
		var debts []opsmoney.Debt
		err := json.Unmarshal(text, &debts)
		all = append(all, debts...)
		return err
	})
	return all, err
}

// EachWithRunningFlow implements [opsmoney.Queries].
func (q moneyQueries) EachWithRunningFlow(ctx context.Context, visit func(*payment.Payment, int64)) error {
	// The concatenation keeps the planner from reading all COMMITTED payments.
	const running = "instance_key IN (SELECT key FROM instances WHERE state = 0 AND key + 0 > ?) AND state || '' = 'COMMITTED' " +
		"ORDER BY instance_key + 0"
	for after := int64(0); ; {
		rows, err := q.store.transfersWhere(forAllTenants(ctx), running+limitClause(mostRows), []any{after})
		if err != nil {
			return err
		}
		for _, t := range rows {
			if after = t.InstanceKey; t.Payment != nil {
				visit(t.Payment, t.InstanceKey)
			}
		}
		if len(rows) < mostRows {
			return nil
		}
	}
}

// Disputed implements [opsmoney.Queries].
func (q moneyQueries) Disputed(ctx context.Context, tenant string) (map[string]bool, error) {
	const query = "SELECT transaction_id FROM break_cases WHERE state = 'OPEN' AND tenant = ? AND source = 'statement' AND kind = ?"
	return q.store.setOf(ctx, query, tenant, string(BreakDifferentState))
}
