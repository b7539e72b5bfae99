package ops

import (
	"context"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// OpenCount is the number of payments that are not final, and of those among them that are in doubt.
type OpenCount struct{ Open, InDoubt int }

// OpenByRail counts the payments with legs that are not final, by the rails that they are on.
func (s *Store) OpenByRail(ctx context.Context) (map[payment.Place]OpenCount, error) {
	// The payments of a group are on the same rails, so one of them is read.
	const query = `SELECT max(facts), state, count(*) FROM payments WHERE kind = ? AND state IN (?, ?, ?) AND facts LIKE ?
		GROUP BY tenant, payee_tenant, payer_fsp, payee_fsp, state`
	args := []any{kindTransfer, string(contract.Received), string(contract.Reserved), string(contract.InDoubt), `{"$payment":%`}
	open := map[payment.Place]OpenCount{}
	err := s.each(ctx, query, args, func(r row) error {
		var facts string
		var state contract.State
		var count int
		if err := r.Scan(&facts, &state, &count); err != nil {
			return err
		}
		for _, line := range readFacts([]byte(facts)).Payment.Statement() {
			if !line.OnRail() || line.Role == payment.RoleCharge {
				continue
			}
			sum := open[line.Place]
			sum.Open += count
			if state == contract.InDoubt {
				sum.InDoubt += count
			}
			open[line.Place] = sum
		}
		return nil
	})
	return open, err
}
