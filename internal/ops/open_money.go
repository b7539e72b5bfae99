package ops

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// These columns of a payment's row select the candidates for open money, and the lineage then judges each. A payment writes only its
// own row, so the order of the partitions does not matter.
//
//	suspended, owed   the minor units that it has put into suspense or has left in escrow, and those of its receivables
//	cleared           those of the payment cleared_of that it settles
//	debts             the receivables that the hub still collects, as JSON
//	money_at          the changed_at for which they were written
const (
	maySuspend = "suspended > 0 AND " + isUncleared
	mayOwe     = "owed > 0 AND " + isUncleared
	// A payment that another one names may have been undone, and so clears nothing.
	isUncleared = `suspended + owed > (SELECT coalesce(sum(x.cleared), 0) FROM payments AS x
		WHERE x.instance_key IN (SELECT instance_key FROM payment_names WHERE name = payments.transaction_id)
		AND x.cleared_of = payments.transaction_id AND x.money_at = x.changed_at AND x.tenant || '' IN (payments.tenant, payments.payee_tenant)
		AND NOT EXISTS (SELECT 1 FROM payment_names AS n WHERE n.name = x.transaction_id AND n.instance_key <> x.instance_key))`
)

// moneyColumns are zero for most payments, which then cost no statement.
type moneyColumns struct {
	suspended, owed, cleared int64
	clearedOf, debts         string
}

// moneyColumnsOf returns the columns of a payment, which may be nil.
func moneyColumnsOf(p *payment.Payment) (c moneyColumns) {
	if p == nil {
		return c
	}
	for _, l := range slices.Concat(lineage.InSuspense(p), lineage.LeftInEscrow(p)) {
		c.suspended += l.Amount.Minor
	}
	var debts []Debt
	for _, l := range lineage.Receivables(p) {
		c.owed += l.Amount.Minor
		if l.Debtor != "" && !p.Remainder.CollectionEnded {
			debts = append(debts, Debt{Of: payment.SourceOf(p), Leg: l.ID, Tenant: l.Tenant, Account: l.Debtor})
		}
	}
	if len(debts) > 0 {
		text, _ := json.Marshal(debts) // Strings always have a JSON form.
		c.debts = string(text)
	}
	if c.cleared = lineage.Cleared(p); c.cleared > 0 {
		c.clearedOf = cmp.Or(p.Terms.RefundOf, p.Terms.StartedBy())
	}
	return c
}

// setMoneyColumns ends an UPDATE of one payment. Its parameters are [moneyColumns.values].
const setMoneyColumns = "suspended = ?, owed = ?, cleared = ?, cleared_of = ?, debts = ?, money_at = changed_at WHERE instance_key = ?"

func (c moneyColumns) values(key int64) []any {
	return []any{c.suspended, c.owed, c.cleared, c.clearedOf, c.debts, key}
}

// openMoney finds the open items of one kind.
type openMoney[T any] struct {
	store      *Store
	candidates string
	// items returns those of a payment that the context's tenants see.
	items func(ctx context.Context, t Transfer, l storedLineage) []T
}

func (o openMoney[T]) of(ctx context.Context, t Transfer) ([]T, error) {
	if t.Payment.CheckAdjustable() != nil { // It has no lineage, whatever its columns say.
		return nil, nil
	}
	l, err := o.store.loadLineage(ctx, t.Payment)
	if err != nil {
		return nil, err
	}
	return o.items(ctx, t, l), nil
}

// list returns the items of the payments of a period, oldest first. A page may be short before the last one.
func (o openMoney[T]) list(ctx context.Context, started Period, p Page) (List[T], error) {
	open := List[T]{Items: []T{}}
	for p.Ascending = true; ; p.After = open.Next {
		var c condition
		c.where(o.candidates)
		c.within("started_at", started)
		found, err := list(ctx, o.store, transferList, c, p)
		if err != nil {
			return open, err
		}
		for _, t := range found.Items {
			items, err := o.of(ctx, t)
			if err != nil {
				return open, err
			}
			open.Items = append(open.Items, items...)
		}
		if open.Next = found.Next; open.Next == "" || len(open.Items) > 0 {
			return open, nil
		}
	}
}

// rows returns a page of the list of work, with a row for each payment that has items. args are those of the candidates' condition.
func (o openMoney[T]) rows(ctx context.Context, p WorkPage, args ...any) (open []WorkRow[[]T], _ error) {
	for {
		found, err := oldest(ctx, o.store, transferList, "started_at", p, o.candidates, args...)
		if err != nil {
			return open, err
		}
		for _, t := range found {
			items, err := o.of(ctx, t.Row)
			if err != nil {
				return open, err
			}
			if len(items) > 0 {
				open = append(open, WorkRow[[]T]{Row: items, At: t.At, Seq: t.Seq})
			}
			if p.At, p.Seq = t.At, t.Seq; len(open) == p.Limit {
				return open, nil
			}
		}
		if len(found) < p.Limit {
			return open, nil
		}
	}
}

// keptOpen returns a JSON array of the instances that must outlive the retention: the open items from before a time, with their lineages.
func (s *Store) keptOpen(ctx context.Context, before int64) (string, error) {
	var keys []string
	for _, candidates := range []string{maySuspend, mayOwe} {
		for page := (Page{Limit: mostRows}); ; {
			open, err := openMoney[string]{s, candidates, keysIfOpen}.list(ctx, Period{To: before}, page)
			if err != nil {
				return "", err
			}
			if keys, page.After = append(keys, open.Items...), open.Next; open.Next == "" {
				break
			}
		}
	}
	return "[" + strings.Join(keys, ", ") + "]", nil
}

func keysIfOpen(ctx context.Context, t Transfer, l storedLineage) []string {
	if len(ifAwaitingOperator(ctx, t, l)) == 0 && len(receivablesOf(ctx, t, l)) == 0 {
		return nil
	}
	keys := []string{strconv.FormatInt(t.InstanceKey, 10)}
	for _, row := range l.rows {
		keys = append(keys, strconv.FormatInt(row.InstanceKey, 10))
	}
	return keys
}
