package ops

import (
	"context"
	"errors"
	"fmt"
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
		forgetTexts := func(ctx context.Context, before int64) (int, error) { return forgetBookingTexts(ctx, s, before) }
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

// forget deletes some of the instances that ended before a time, and counts them. Their payments, incidents and messages from
// outside go with them, and so do messages that were delivered without an instance. A payment that is not final stays, and one that became
// final after its instance ended stays that much longer.
func (s *Store) forget(ctx context.Context, before int64) (int, error) {
	var keys []int64
	kept, err := keptOpen(ctx, s, before)
	if err != nil {
		return 0, err
	}
	expired := `SELECT key FROM (SELECT key FROM instances WHERE ended_at > 0 AND ended_at < ? AND key NOT IN (` + kept + `) AND NOT EXISTS
			(SELECT 1 FROM payments p WHERE p.instance_key = instances.key AND (p.state = 'IN_DOUBT' OR p.late <> '' AND p.changed_at >= ?
				OR p.kind = 'TRANSFER' AND (p.ended_at = 0 OR p.ended_at >= ?)))
		ORDER BY ended_at LIMIT ?) AS ended UNION
		SELECT instance_key FROM (SELECT instance_key FROM inbound WHERE outcome = 'correlated' AND since < ? AND changed_at < ? ORDER BY since LIMIT ?) AS delivered`
	err = s.each(ctx, expired, []any{before, before, before, retentionStep, before, before, retentionStep}, func(r row) error {
		var key int64
		err := r.Scan(&key)
		keys = append(keys, key)
		return err
	})
	if err != nil || len(keys) == 0 {
		return 0, err
	}
	ctx, cancel := context.WithTimeout(ctx, writeTime)
	defer cancel()
	s.lock.Lock()
	defer s.lock.Unlock()
	t, err := s.begin(ctx)
	if err != nil {
		return 0, fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	names := map[int64][]string{}
	t.keyed("SELECT instance_key, facts FROM payments WHERE instance_key", keys, func(r row) error {
		var key int64
		var known string
		err := r.Scan(&key, &known)
		f := readFacts([]byte(known))
		names[key] = f.names()
		return err
	})
	for _, key := range keys { // keyed has put them in order
		for _, name := range names[key] {
			t.exec("DELETE FROM payment_names WHERE name = ? AND instance_key = ?", name, key)
		}
		t.exec("DELETE FROM batch_sums WHERE batch_id IN (SELECT id FROM batches WHERE instance_key = ?)", key)
		for _, table := range []string{
			"payments", "inbound", "settlements", "incidents", "histories", "actions", "action_targets", "batches",
			"decision_instances", "user_tasks", "user_task_candidates", "correlations",
		} {
			t.exec("DELETE FROM "+table+" WHERE instance_key = ?", key)
		}
		t.exec("DELETE FROM history_parts WHERE instance_key = ?", key)
		t.exec("DELETE FROM payee_instances WHERE instance_key = ?", key)
		t.exec("DELETE FROM instances WHERE key = ?", key)
	}
	forgetSavepoints(t, before) // Their images may have copies of these rows.
	t.exec("DELETE FROM rates WHERE minute < ?", min(minuteOf(before), minuteOf(time.Now().Add(-24*time.Hour).UnixMilli())))
	for _, table := range []string{"volumes", "tenant_volumes"} {
		t.exec("DELETE FROM "+table+" WHERE minute < ?", min(minuteOf(before), minuteOf(time.Now().Add(-longestVolumePeriod).UnixMilli())))
	}
	return len(keys), t.commit()
}
