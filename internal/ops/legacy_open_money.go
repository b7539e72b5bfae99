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

// backfillMoney fills the columns of those rows and of their draws. Each reader calls it first, so older nodes may write at any time.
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

// lineageOfID is for the released functions that take an id. Its lineage is nil if no payment with legs has the id.
func (s *Store) lineageOfID(ctx context.Context, id string) (storedLineage, error) {
	found, err := s.TransfersByID(ctx, id)
	for _, t := range found {
		if t.Payment != nil && len(t.Payment.Legs) > 0 {
			return s.loadLineage(ctx, t.Payment)
		}
	}
	return storedLineage{}, err
}

// Draws returns the payments that have drawn on one and are not ABORTED, and those that have drawn on its assignments and corrections.
func (s *Store) Draws(ctx context.Context, id string) (all []Transfer, _ error) {
	l, err := s.lineageOfID(ctx, id)
	if err != nil || l.Lineage == nil {
		return nil, err
	}
	for _, move := range l.Moves() {
		for _, d := range move.Select(isExit) {
			if t, isVisible := l.visibleRow(ctx, d.Lineage); isVisible && t.Payment.Terms.RefundOf == move.ID() {
				all = append(all, t)
			}
		}
	}
	return all, nil
}

// Corrected returns the minor units that corrections, and reversals that have followed their money, have taken from a payment's payee.
func (s *Store) Corrected(ctx context.Context, id string) (minor int64, err error) {
	l, err := s.lineageOfID(ctx, id)
	if err != nil || l.Lineage == nil {
		return 0, err
	}
	return l.Corrected(), nil
}
