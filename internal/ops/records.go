package ops

import (
	"context"
	"strings"
)

// TransfersByID returns the payments and requests that have one of some transaction ids, oldest first and without their steps.
func (s *Store) TransfersByID(ctx context.Context, ids ...string) ([]Transfer, error) {
	if len(ids) == 0 {
		return nil, nil
	}
	if lacks, err := s.lacksNames(ctx, ids); lacks || err != nil {
		return nil, err
	}
	var args []any
	for _, id := range ids {
		args = append(args, id)
	}
	among := "IN (?" + strings.Repeat(", ?", len(ids)-1) + ")"
	condition := "instance_key IN (SELECT instance_key FROM payment_names WHERE name " + among + ") AND transaction_id " + among
	return s.transfersWhere(ctx, condition+" ORDER BY started_at, instance_key", append(args, args...))
}

// RefundsOf returns the payments with legs that refund a payment, oldest first and without their steps.
func (s *Store) RefundsOf(ctx context.Context, transactionID string) (refunds []Transfer, err error) {
	const condition = "instance_key IN (SELECT instance_key FROM payment_names WHERE name = ?) ORDER BY started_at, instance_key"
	named, err := s.transfersWhere(ctx, condition, []any{transactionID})
	for _, t := range named {
		if drawsOnPayment(&t, transactionID) {
			refunds = append(refunds, t)
		}
	}
	return refunds, err
}

// TransfersChangedAfter returns the next payments and requests in the order of their last change, without their steps. changedAt and
// instance are those of the last row of the previous page.
func (s *Store) TransfersChangedAfter(ctx context.Context, changedAt, instance int64, limit int) ([]Transfer, error) {
	const condition = "changed_at >= ? AND (changed_at > ? OR instance_key > ?) ORDER BY changed_at, instance_key LIMIT ?"
	return s.transfersWhere(ctx, condition, []any{changedAt, changedAt, instance, limit})
}

func (s *Store) transfersWhere(ctx context.Context, condition string, args []any) (found []Transfer, err error) {
	err = s.each(ctx, "SELECT "+transferList.columns+" FROM payments WHERE "+condition, args, func(r row) error {
		var t Transfer
		err := transferList.scan(r, &t)
		found = append(found, t)
		return err
	})
	if err != nil {
		return nil, err
	}
	return found, nil
}

func drawsOnPayment(t *Transfer, id string) bool {
	if t.Payment == nil {
		return false
	}
	_, hasFollowed := t.Payment.Terms.DrawOn(id)
	return hasFollowed || t.Payment.Terms.RefundOf == id
}
