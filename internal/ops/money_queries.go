package ops

import (
	"context"
	"encoding/json"

	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// The queries of this file read all tenants, whatever the context's scope. Compute first, and filter afterwards.

// Debt is the receivable Leg of the payment Of, which an account owes. The store keeps this form.
type Debt struct {
	Of      payment.Source `json:"of"`
	Leg     string         `json:"leg"`
	Tenant  string         `json:"tenantId"`
	Account string         `json:"account"`
}

// LineageOf loads what has followed from a payment with legs. It lags the engine, and lacks the draws that have not started.
func (s *Store) LineageOf(ctx context.Context, p *payment.Payment) (*lineage.Lineage, error) {
	l, err := s.loadLineage(ctx, p)
	return l.Lineage, err
}

// AllPaymentsNamed lists the payments with legs that are found by a name, oldest first, however many they are.
func (s *Store) AllPaymentsNamed(ctx context.Context, name string) (all []*payment.Payment, _ error) {
	rows, err := lineageSource{ctx: forAllTenants(ctx), store: s}.named(name)
	for _, t := range rows {
		all = append(all, t.Payment)
	}
	return all, err
}

// CorrectedAmong has those of some ids whose payments an assignment or a correction has drawn on.
func (s *Store) CorrectedAmong(ctx context.Context, ids []string) (map[string]bool, error) {
	found := map[string]bool{}
	if len(ids) == 0 {
		return found, nil
	}
	err := s.eachSequel(forAllTenants(ctx), ids, func(p *payment.Payment) {
		if p.Terms.PassesOn() {
			found[p.Terms.RefundOf] = true
		}
	})
	return found, err
}

// Debts lists the receivables that the hub still collects, oldest first.
func (s *Store) Debts(ctx context.Context) (all []Debt, _ error) {
	// Every node polls this. For <> '', PostgreSQL would read all payments until it has statistics of the column.
	const query = "SELECT debts FROM payments WHERE debts LIKE '[%' ORDER BY started_at"
	err := s.each(forAllTenants(ctx), query, nil, func(r row) error {
		var text []byte
		if err := r.Scan(&text); err != nil {
			return err
		}
		var debts []Debt
		err := json.Unmarshal(text, &debts)
		all = append(all, debts...)
		return err
	})
	return all, err
}

// EachWithRunningFlow visits the COMMITTED payments with legs whose flow has not ended, each with the key of its instance.
func (s *Store) EachWithRunningFlow(ctx context.Context, visit func(*payment.Payment, int64)) error {
	// The concatenation keeps the planner from reading all COMMITTED payments.
	const running = "instance_key IN (SELECT key FROM instances WHERE state = 0 AND key + 0 > ?) AND state || '' = 'COMMITTED' " +
		"ORDER BY instance_key + 0"
	for after := int64(0); ; {
		rows, err := s.transfersWhere(forAllTenants(ctx), running+limitClause(mostRows), []any{after})
		if err != nil {
			return err
		}
		for _, t := range rows {
			if after = t.InstanceKey; t.HasJournal() {
				visit(t.Payment, t.InstanceKey)
			}
		}
		if len(rows) < mostRows {
			return nil
		}
	}
}

// Disputed has the ids of a tenant's payments to which a statement gives another state, while that break is open.
func (s *Store) Disputed(ctx context.Context, tenant string) (map[string]bool, error) {
	const query = "SELECT transaction_id FROM break_cases WHERE state = 'OPEN' AND tenant = ? AND source = 'statement' AND kind = ?"
	return s.setOf(ctx, query, tenant, string(BreakDifferentState))
}
