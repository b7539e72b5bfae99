package ops

import (
	"context"
	"maps"
	"slices"
	"time"
)

// WorkNotices remembers which open work has been announced to whom, so that all nodes together announce it once.
type WorkNotices struct{ store *Store }

// NewWorkNotices returns the notices of a store.
func NewWorkNotices(s *Store) WorkNotices { return WorkNotices{s} }

// noticeMemory is how long a subject is remembered after a node has last seen it open. Only some nodes may see a place as down.
const noticeMemory = time.Hour

// Claim takes all subjects that are open now. It leases to the caller those that were not announced on a channel, and that no other
// node has leased.
func (n WorkNotices) Claim(ctx context.Context, channel string, open []string, now, until time.Time) (leased []string, err error) {
	type state struct{ leaseUntil, seenAt int64 }
	known := map[string]state{}
	err = n.store.each(ctx, "SELECT subject, lease_until, seen_at FROM work_notices WHERE channel = ?", []any{channel}, func(r row) error {
		var subject string
		var s state
		err := r.Scan(&subject, &s.leaseUntil, &s.seenAt)
		known[subject] = s
		return err
	})
	if err != nil {
		return nil, err
	}
	due := map[string]bool{}
	for _, subject := range open {
		s, isKnown := known[subject]
		if !isKnown || s.leaseUntil != 0 || s.seenAt < now.Add(-noticeMemory/3).UnixMilli() {
			due[subject] = true
		}
	}
	if len(due) == 0 {
		return nil, nil
	}
	err = n.store.update(ctx, func(t *transaction) {
		for _, subject := range slices.Sorted(maps.Keys(due)) { // All nodes lock the rows in one order.
			t.exec("UPDATE work_notices SET seen_at = ? WHERE channel = ? AND subject = ?", now.UnixMilli(), channel, subject)
			const lease = `INSERT INTO work_notices (channel, subject, lease_until, seen_at) VALUES (?, ?, ?, ?)
				ON CONFLICT (channel, subject) DO UPDATE SET lease_until = excluded.lease_until
				WHERE work_notices.lease_until BETWEEN 1 AND excluded.seen_at RETURNING subject`
			t.each(lease, []any{channel, subject, until.UnixMilli(), now.UnixMilli()}, func(row) error {
				leased = append(leased, subject)
				return nil
			})
		}
	})
	if err != nil {
		return nil, err
	}
	return leased, nil
}

// Finish records that leased subjects were announced. Without that call, they can be leased again when their lease has ended.
func (n WorkNotices) Finish(ctx context.Context, channel string, leased []string) error {
	return n.store.update(ctx, func(t *transaction) {
		for _, subject := range leased {
			t.exec("UPDATE work_notices SET lease_until = 0 WHERE channel = ? AND subject = ?", channel, subject)
		}
	})
}

// Forget deletes the subjects that no node has seen open for an hour.
func (n WorkNotices) Forget(ctx context.Context, now time.Time) error {
	return n.store.update(ctx, func(t *transaction) {
		t.exec("DELETE FROM work_notices WHERE seen_at < ?", now.Add(-noticeMemory).UnixMilli())
	})
}
