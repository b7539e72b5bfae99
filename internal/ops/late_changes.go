package ops

import "context"

// ReadLateChanges returns when the payments that changed after their end did so last, by instance key. It leaves out changes before
// since. Times are ms since the epoch.
func (s *Store) ReadLateChanges(ctx context.Context, since int64) (map[int64]int64, error) {
	changes := map[int64]int64{}
	const query = "SELECT instance_key, changed_at FROM payments WHERE late <> '' AND changed_at >= ?"
	err := s.each(ctx, query, []any{since}, func(r row) error {
		var key, at int64
		err := r.Scan(&key, &at)
		changes[key] = at
		return err
	})
	return changes, err
}
