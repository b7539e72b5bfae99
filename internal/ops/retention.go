package ops

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/payhub/payhub/internal/platform/periodic"
	"github.com/payhub/payhub/internal/platform/retry"
)

// Old instances are deleted in small steps: nobody waits long for one, and a disk that is busy is left alone in between.
const (
	retentionStep  = 200 // instances
	retentionPause = 100 * time.Millisecond
)

// retention returns the job that deletes what ended longer ago than is to be kept.
func (s *Store) retention() periodic.Func {
	inLog := false // SQLite's write-ahead log still has deleted rows
	return func(ctx context.Context, now time.Time) (err error) {
		before := now.Add(-s.options.retention).UnixMilli()
		forgetTexts := func(ctx context.Context, before int64) (int, error) { return s.forgetBookingTexts(ctx, before) }
		for _, forget := range []func(context.Context, int64) (int, error){s.forget, s.forgetEvaluations, NewEventLog(s).forget, forgetTexts} {
			for {
				count, failure := forget(ctx, before)
				inLog, err = inLog || count > 0, errors.Join(err, failure)
				if failure != nil || count < retentionStep {
					break
				}
				if !retry.Sleep(ctx, retentionPause) {
					return ctx.Err()
				}
			}
		}
		if inLog {
			inLog = !s.truncateLog(ctx)
		}
		return err
	}
}

// truncateLog empties SQLite's write-ahead log, which still has the deleted rows. It does not wait for a reader, because that would
// block the writer, and reports false if one was in the way.
func (s *Store) truncateLog(ctx context.Context) bool {
	s.lock.Lock()
	defer s.lock.Unlock()
	if s.server || s.writer == nil {
		return s.server
	}
	var busy, frames, copied int
	_, err := s.writer.ExecContext(ctx, "PRAGMA busy_timeout = 0")
	if err == nil {
		err = s.writer.QueryRowContext(ctx, "PRAGMA wal_checkpoint(TRUNCATE)").Scan(&busy, &frames, &copied)
	}
	_, restoreErr := s.writer.ExecContext(context.WithoutCancel(ctx), "PRAGMA "+busyTimeout)
	return err == nil && restoreErr == nil && busy == 0
}

// instanceTables have the rows that expire with an instance, apart from its payment's names and its batch's sums.
var instanceTables = []keyedTable{
	{"payments", "instance_key"},
	{"inbound", "instance_key"},
	{"settlements", "instance_key"},
	{"incidents", "instance_key"},
	{"histories", "instance_key"},
	{"actions", "instance_key"},
	{"action_targets", "instance_key"},
	{"batches", "instance_key"},
	{"decision_instances", "instance_key"},
	{"user_tasks", "instance_key"},
	{"user_task_candidates", "instance_key"},
	{"correlations", "instance_key"},
	{"history_parts", "instance_key"},
	{"payee_instances", "instance_key"},
	{"subjects", "instance_key"},
	{"instances", "key"},
}

// forget deletes some of the instances that ended before a time, and counts them. Their payments, incidents and messages from
// outside go with them, and so do messages that were delivered without an instance.
func (s *Store) forget(ctx context.Context, before int64) (int, error) {
	kept, err := s.keptOpen(ctx, before)
	if err != nil {
		return 0, err
	}
	var keys []int64
	err = s.updateAside(ctx, func(t *transaction) {
		if keys = claimExpired(t, before, kept); len(keys) == 0 {
			return
		}
		names := storedNames(t, keys)
		t.exec("DELETE FROM batch_sums WHERE batch_id IN (SELECT id FROM batches WHERE instance_key"+s.amongKeys()+")", t.encode(keys))
		deleteKeyed(t, instanceTables, keys)
		deleteNames(t, names)
		forgetSavepoints(t, before) // Their images may have copies of these rows.
		t.exec("DELETE FROM rates WHERE minute < ?", min(minuteOf(before), minuteOf(time.Now().Add(-24*time.Hour).UnixMilli())))
		for _, table := range []string{"volumes", "tenant_volumes"} {
			t.exec("DELETE FROM "+table+" WHERE minute < ?", min(minuteOf(before), minuteOf(time.Now().Add(-longestVolumePeriod).UnixMilli())))
		}
	})
	return len(keys), err
}

// claimExpired returns the oldest expired instances that no other node is deleting. A payment that is not final stays, and one that
// became final after its instance ended stays that much longer. kept is a JSON array of further instances that stay.
func claimExpired(t *transaction, before int64, kept string) []int64 {
	ended := `SELECT key FROM instances WHERE ended_at > 0 AND ended_at < ? AND NOT (key` + t.store.amongKeys() + `) AND NOT EXISTS
			(SELECT 1 FROM payments p WHERE p.instance_key = instances.key AND (p.state = 'IN_DOUBT' OR p.late <> '' AND p.changed_at >= ?
				OR p.kind = 'TRANSFER' AND (p.ended_at = 0 OR p.ended_at >= ?))` + eachRow + `)
		ORDER BY ended_at`
	const delivered = "SELECT instance_key FROM inbound WHERE outcome = 'correlated' AND since < ? AND changed_at < ? ORDER BY since"
	step := limitClause(retentionStep) + t.store.skipLocked()
	keys := slices.Concat(readKeys(t, ended+step, before, kept, before, before), readKeys(t, delivered+step, before, before))
	slices.Sort(keys)
	return slices.Compact(keys)
}

// storedNames returns the rows of payment_names that some payments have.
func storedNames(t *transaction, keys []int64) (pairs [][2]any) {
	t.keyed("SELECT instance_key, facts FROM payments WHERE instance_key", keys, func(r row) error {
		var key int64
		var known string
		err := r.Scan(&key, &known)
		f := readFacts([]byte(known))
		for _, name := range f.names() {
			pairs = append(pairs, [2]any{indexable(name, 1), key})
		}
		return err
	})
	return pairs
}

func deleteNames(t *transaction, pairs [][2]any) {
	if len(pairs) == 0 {
		return
	}
	text := "DELETE FROM payment_names WHERE (name, instance_key) IN (SELECT value ->> 0, value ->> 1 FROM json_each(?))"
	if t.store.server { // A join might read all rows of a frequent name.
		text = `DELETE FROM payment_names WHERE ctid = ANY (ARRAY(
			SELECT (SELECT ctid FROM payment_names WHERE name = pair ->> 0 AND instance_key = (pair ->> 1)::bigint)
			FROM jsonb_array_elements(?::jsonb) AS pair))`
	}
	t.exec(text, t.encode(pairs))
}
