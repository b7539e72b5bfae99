package ops

import (
	"context"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// OpenOnRail counts a tenant's payments on a rail that are not final, and those of them that are in doubt.
func OpenOnRail(ctx context.Context, s *Store, tenant, rail string) (open, inDoubt int, err error) {
	const query = `SELECT state, count(*) FROM payments WHERE kind = ? AND state IN (?, ?, ?)
		AND (tenant = ? AND payee_fsp = ? OR payee_tenant = ? AND payer_fsp = ?) GROUP BY state`
	args := []any{kindTransfer, string(contract.Received), string(contract.Reserved), string(contract.InDoubt), tenant, rail, tenant, rail}
	err = s.each(ctx, query, args, func(r row) error {
		var state contract.State
		var count int
		err := r.Scan(&state, &count)
		open += count
		if state == contract.InDoubt {
			inDoubt = count
		}
		return err
	})
	return open, inDoubt, err
}

// OpenByRail counts the payments with legs that are not final, by the rails that they are on.
func OpenByRail(ctx context.Context, s *Store) (map[payment.Place]int, error) {
	// The payments of a group are on the same rails, so one of them is read.
	const query = `SELECT max(facts), count(*) FROM payments WHERE kind = ? AND state IN (?, ?, ?) AND facts LIKE ?
		GROUP BY tenant, payee_tenant, payer_fsp, payee_fsp`
	args := []any{kindTransfer, string(contract.Received), string(contract.Reserved), string(contract.InDoubt), `{"$payment":%`}
	open := map[payment.Place]int{}
	err := s.each(ctx, query, args, func(r row) error {
		var facts string
		var count int
		if err := r.Scan(&facts, &count); err != nil {
			return err
		}
		for _, line := range readFacts([]byte(facts)).Payment.Statement() {
			if line.OnRail() && line.Role != payment.RoleCharge {
				open[line.Place] += count
			}
		}
		return nil
	})
	return open, err
}
