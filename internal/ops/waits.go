package ops

import (
	"context"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// jobsForPeople are the types of the jobs that wait for a caller or a user, and not for a worker.
const jobsForPeople = "('" + contract.JobPaymentAsk + "', 'io.camunda.zeebe:userTask')"

// waitPoints has a row for each place at which a diagram plans to wait.
const waitPoints = `(SELECT instance_key, created_at AS since, 0 AS timed, 0 AS tasked FROM subscriptions
	UNION ALL SELECT instance_key, created_at, 0, 0 FROM jobs WHERE type IN ` + jobsForPeople + `
	UNION ALL SELECT instance_key, created_at, 0, 1 FROM user_tasks WHERE ` + isOpenTask + `
	UNION ALL SELECT instance_key, 0, 1, 0 FROM timers WHERE repetitions >= 0) AS points`

// WaitOf returns what the flow of a payment waits at, with the processes that it has called.
func (s *Store) WaitOf(ctx context.Context, p *payment.Payment, instance int64) (Wait, error) {
	ctx, w := forAllTenants(ctx), Wait{Payment: p, Instance: instance}
	for keys := []int64{instance}; len(keys) > 0; keys = keys[1:] {
		if err := s.addWaitPoints(ctx, &w, keys[0]); err != nil {
			return w, err
		}
		called, err := s.selectKeys(ctx, "SELECT key FROM instances WHERE parent_key = ? AND parent_key > 0 AND state + 0 = 0", keys[0])
		if err != nil {
			return w, err
		}
		keys = append(keys, called...)
	}
	return w, nil
}

func (s *Store) addWaitPoints(ctx context.Context, w *Wait, instance int64) error {
	const query = `SELECT coalesce(max(since), 0), coalesce(max(timed), 0), coalesce(max(tasked), 0),
		(SELECT coalesce(min(created_at + 0), 0) FROM jobs WHERE instance_key = ? AND type NOT IN ` + jobsForPeople + `)
		FROM ` + waitPoints + ` WHERE instance_key = ?`
	return s.one(ctx, query, []any{instance, instance}, func(r row) error {
		var since, timed, tasked, worksSince int64
		err := r.Scan(&since, &timed, &tasked, &worksSince)
		w.Since, w.Timed, w.AtUserTask = max(w.Since, since), w.Timed || timed > 0, w.AtUserTask || tasked > 0
		if worksSince != 0 && (w.WorksSince == 0 || worksSince < w.WorksSince) {
			w.WorksSince = worksSince
		}
		return err
	})
}

func (s *Store) selectKeys(ctx context.Context, query string, args ...any) (keys []int64, _ error) {
	err := s.each(ctx, query, args, func(r row) error {
		var key int64
		err := r.Scan(&key)
		keys = append(keys, key)
		return err
	})
	return keys, err
}

// plannedWaits lists the planned waits of the payments in some states whose points, taken together, satisfy a condition. It reads what
// waits, and nothing that has ended.
func (s *Store) plannedWaits(ctx context.Context, states, having string, args ...any) (waits []Wait, _ error) {
	ctx = forAllTenants(ctx)
	candidates := `WITH RECURSIVE callers (key, since, timed, tasked) AS (
		SELECT instance_key, since, timed, tasked FROM ` + waitPoints + `
		UNION ALL SELECT i.parent_key, since, timed, tasked FROM callers JOIN instances AS i ON i.key = callers.key WHERE i.parent_key > 0)
		SELECT key FROM callers GROUP BY key HAVING ` + having + `
		AND (SELECT state FROM payments WHERE instance_key = key AND kind = 'TRANSFER') IN (` + states + `)`
	keys, err := s.selectKeys(ctx, candidates, args...)
	if err != nil {
		return nil, err
	}
	for _, key := range keys {
		rows, err := s.transfersWhere(ctx, "instance_key = ?", []any{key})
		if err != nil {
			return waits, err
		}
		if len(rows) == 0 || !rows[0].HasJournal() {
			continue
		}
		w, err := s.WaitOf(ctx, rows[0].Payment, key)
		if err != nil {
			return waits, err
		}
		if w.IsPlanned() {
			waits = append(waits, w)
		}
	}
	return waits, nil
}

// OverdueWaits lists the planned waits since before a time that hold money, and that no timer will end and no user task stands for.
func (s *Store) OverdueWaits(ctx context.Context, before int64) ([]Wait, error) {
	waits, err := s.plannedWaits(ctx, "'RECEIVED', 'RESERVED', 'COMMITTED'", "max(timed) = 0 AND max(tasked) = 0 AND max(since) < ?", before)
	isDelivered := func(w Wait) bool {
		return w.Payment.History.Final != "" && len(lineage.InEscrow(w.Payment)) == 0
	}
	return slices.DeleteFunc(waits, isDelivered), err
}

// TimedHolds has the instance keys of the RESERVED payments whose planned wait a timer will end.
func (s *Store) TimedHolds(ctx context.Context) (map[int64]bool, error) {
	waits, err := s.plannedWaits(ctx, "'RESERVED'", "max(timed) = 1")
	instances := map[int64]bool{}
	for _, w := range waits {
		instances[w.Instance] = true
	}
	return instances, err
}
