package ops

import (
	"context"
	"errors"
)

// Skip moves a partition from one position to a later one without their records, and adds those that are lost to the count of
// [TopicProgress.Missing]. Its errors are those of [Store.Apply].
func (s *Store) Skip(ctx context.Context, partition int32, after int64, through Progress, missing int64) error {
	err := s.update(ctx, func(t *transaction) {
		t.claim(&Changes{Partition: partition, After: after, Progress: through})
		t.exec(`INSERT INTO chains (partition, sequence, missing) VALUES (?, 0, ?)
			ON CONFLICT (partition) DO UPDATE SET missing = chains.missing + excluded.missing`, partition, missing)
	})
	if errors.Is(err, errRepeated) {
		return nil
	}
	return err
}
