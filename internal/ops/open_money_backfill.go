package ops

import (
	"cmp"
	"context"
	"slices"
)

const (
	// lacksMoneyColumns selects the rows with open money that a release before data format 7 has written or changed. Only their sentences
	// show it. This is the condition of the index payments_money_backfill, which is empty once they are filled.
	lacksMoneyColumns = `money_at <> changed_at
		AND (reason LIKE '%is in the suspense account%' OR reason LIKE '%is owed as a receivable%')`
	backfillStep = 200 // rows
)

// backfillMoney fills the columns of those rows and of their draws. Each reader calls it first, which costs one lookup in an empty index.
// A single run at the opening would miss rows: the old members of a cluster keep writing until the last one is replaced, and a rewind
// brings old rows back. On PostgreSQL it would also precede that index, and read the whole table.
func (s *Store) backfillMoney(ctx context.Context) error {
	ctx = forAllTenants(ctx)
	for {
		rows, err := s.transfersWhere(ctx, lacksMoneyColumns+" ORDER BY started_at"+limitClause(backfillStep), nil)
		if err != nil || len(rows) == 0 {
			return err
		}
		for _, t := range slices.Clone(rows) {
			draws, err := s.RefundsOf(ctx, t.TransactionID)
			if err != nil {
				return err
			}
			rows = append(rows, draws...)
		}
		// Several nodes may do this at once, so all lock the rows in one order.
		slices.SortFunc(rows, func(a, b Transfer) int { return cmp.Compare(a.InstanceKey, b.InstanceKey) })
		err = s.update(ctx, func(t *transaction) {
			for _, row := range rows {
				moneyColumnsOf(row.Payment).write(t, row.InstanceKey, row.ChangedAt)
			}
		})
		if err != nil {
			return err
		}
	}
}
